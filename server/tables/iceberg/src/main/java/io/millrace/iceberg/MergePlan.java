package io.millrace.iceberg;

import io.millrace.iceberg.metadata.Manifests.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Chooses the small files to merge. A file of the present day is merged only when that doubles its
/// rows, so a row is rewritten a logarithmic number of times.
///
/// @param fileBytes the largest size of a file
/// @param closedBefore the days before this one get no more rows, as a rule
record MergePlan(long fileBytes, int closedBefore) {
  /// Beyond this, the oldest days share files.
  static final int MAX_SMALL_FILES = 256;

  boolean isSmall(Entry entry) {
    return entry.file().fileSizeInBytes() < fileBytes / 4 && !FileSink.isFull(entry.file());
  }

  List<List<Entry>> groups(List<Entry> entries) {
    SortedMap<Integer, List<Entry>> byDay = new TreeMap<>();
    for (Entry entry : entries) {
      if (isSmall(entry)) {
        byDay.computeIfAbsent(Rewriter.dayOf(entry.file()), _ -> new ArrayList<>()).add(entry);
      }
    }
    List<List<Entry>> groups = new ArrayList<>();
    List<Entry> left = new ArrayList<>();
    byDay.forEach(
        (day, files) -> {
          files.sort(Comparator.comparingLong(each -> each.file().recordCount()));
          int count = day < closedBefore ? files.size() : doubling(files);
          split(files.subList(0, count), groups, left);
          left.addAll(files.subList(count, files.size()));
        });
    if (left.size() > MAX_SMALL_FILES) {
      split(left.subList(0, left.size() - MAX_SMALL_FILES / 2), groups, new ArrayList<>());
    }
    return groups;
  }

  /// The most of the first files among which the largest has no more rows than the others.
  private static int doubling(List<Entry> ascending) {
    int count = 0;
    long rows = 0;
    for (int i = 0; i < ascending.size(); i++) {
      long next = ascending.get(i).file().recordCount();
      count = next <= rows ? i + 1 : count;
      rows += next;
    }
    return count;
  }

  /// Makes groups that fit into a file, with the rows in the order of their commits.
  private void split(List<Entry> files, List<List<Entry>> groups, List<Entry> left) {
    List<Entry> ordered = new ArrayList<>(files);
    ordered.sort(
        Comparator.<Entry>comparingInt(each -> Rewriter.dayOf(each.file()))
            .thenComparingLong(Entry::sequence));
    for (int from = 0, to = 0; from < ordered.size(); from = to) {
      for (long bytes = 0; to < ordered.size() && bytes < fileBytes / 2; to++) {
        bytes += ordered.get(to).file().fileSizeInBytes();
      }
      if (to - from > 1) {
        groups.add(List.copyOf(ordered.subList(from, to)));
      } else {
        left.add(ordered.get(from));
      }
    }
  }
}

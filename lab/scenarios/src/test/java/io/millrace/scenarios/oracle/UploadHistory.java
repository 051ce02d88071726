package io.millrace.scenarios.oracle;

import io.millrace.storage.file.OffsetRange;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The offsets of a partition that the metadata has shown as uploaded. A restore that drops them
/// cannot excuse itself by its own result.
final class UploadHistory {
  private final NavigableMap<Long, OffsetRange> ranges = new TreeMap<>();

  void note(long nanos, OffsetRange range) {
    if (ranges.isEmpty() || !ranges.lastEntry().getValue().equals(range)) {
      ranges.put(nanos, range);
    }
  }

  /// Whether the offset was in the store before that time, and ever since.
  boolean hasKept(long offset, long sinceNanos) {
    Long from = ranges.lowerKey(sinceNanos);
    return from != null
        && ranges.tailMap(from).values().stream()
            .allMatch(each -> each.from() <= offset && offset < each.to());
  }
}

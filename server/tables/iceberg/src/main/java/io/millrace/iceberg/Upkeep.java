package io.millrace.iceberg;

import io.millrace.host.Deadline;
import io.millrace.iceberg.metadata.Commits;
import io.millrace.iceberg.metadata.Folder;
import io.millrace.iceberg.metadata.Head;
import io.millrace.iceberg.metadata.Manifests;
import io.millrace.iceberg.metadata.Manifests.Entry;
import io.millrace.iceberg.metadata.Manifests.Kind;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.table.Tables;
import io.millrace.tables.column.KafkaColumns;
import io.millrace.tables.state.Warehouse.LostFile;
import io.millrace.tables.work.TableServices;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.ManifestFile;
import org.jspecify.annotations.Nullable;

/// One commit that merges small files and manifests, drops old days, and copies borrowed files. It
/// does a bounded part of that, and says if more is due. Each instance is used once.
final class Upkeep {
  /// New rows wait for the worker meanwhile.
  private static final Duration MAX_DURATION = Duration.ofSeconds(10);

  private static final int SETTLED_FILES = 500;
  private static final int MAX_OPEN_FILES = 4 * SETTLED_FILES;
  private static final long MS_PER_DAY = KafkaColumns.MICROS_PER_DAY / 1000;

  private final TableServices services;
  private final TableRecord began;
  private final Head head;
  private final Folder folder;
  private final Rewriter rewriter;
  private final MergePlan plan;
  private final Deadline deadline;

  /// Rows before this time are dropped. It is the beginning of a day.
  private final long cutoffMicros;

  private final List<ManifestFile> opened = new ArrayList<>();

  /// The files of these manifests and the new ones, by address.
  private final Map<String, Entry> entries = new LinkedHashMap<>();

  private boolean hasMore;
  private String damage = "";

  /// @param isThorough whether it also looks for old rows, and merges past days wholly
  Upkeep(TableServices services, TableRecord table, boolean isThorough)
      throws IOException, InterruptedException {
    this.services = services;
    this.began = table;
    head = Head.read(services.warehouse(), table.metadata());
    folder = Folder.of(services, table);
    rewriter = new Rewriter(services, folder, head.columns());
    deadline = services.clock().deadlineIn(MAX_DURATION);
    long nowMs = services.clock().wallMs();
    plan =
        new MergePlan(
            services.fileBytes(), isThorough ? (int) (nowMs / MS_PER_DAY) : FileSink.MIXED);
    long retentionMs = Commits.retentionMs(services, table);
    cutoffMicros =
        retentionMs < 0 || !isThorough
            ? 0
            : Math.max(0, nowMs - retentionMs) / MS_PER_DAY * KafkaColumns.MICROS_PER_DAY;
  }

  /// Returns a file that is missing or damaged; empty if none was met.
  String run() throws IOException, InterruptedException {
    open();
    for (Entry entry : List.copyOf(entries.values())) {
      if (isExpired(entry.file())) {
        replace(List.of(entry), List.of());
      } else if (hasExpiredRows(entry.file())) {
        attempt(List.of(entry), true);
      } else if (!folder.has(entry.file().location())) {
        attempt(List.of(entry), false);
      }
    }
    for (List<Entry> group : plan.groups(existingOwn())) {
      attempt(group, true);
    }
    var _ = new Commits(services, began).tryCommit(this::commit);
    return damage;
  }

  private void open() throws IOException, InterruptedException {
    for (ManifestFile manifest : Manifests.current(services.warehouse(), head)) {
      if (Kind.SETTLED.isOf(manifest) && cutoffMicros == 0) {
        continue;
      } else if (entries.size() >= MAX_OPEN_FILES) {
        hasMore = true;
        return;
      }
      List<Entry> files = Manifests.read(services.warehouse(), head, manifest);
      if (!Kind.SETTLED.isOf(manifest)
          || files.stream().anyMatch(each -> hasExpiredRows(each.file()))) {
        opened.add(manifest);
        files.forEach(each -> entries.put(each.file().location(), each));
      }
    }
  }

  private boolean hasExpiredRows(DataFile file) {
    return Rewriter.bound(file.lowerBounds(), KafkaColumns.TIMESTAMP, Long.MAX_VALUE)
        < cutoffMicros;
  }

  private boolean isExpired(DataFile file) {
    return Rewriter.dayOf(file) != FileSink.MIXED && hasExpiredRows(file);
  }

  private boolean isKept(@Nullable Object[] row) {
    return !(KafkaColumns.get(row, KafkaColumns.TIMESTAMP) instanceof Long micros)
        || micros >= cutoffMicros;
  }

  private List<Entry> existingOwn() {
    return entries.values().stream()
        .filter(
            each -> each.status() == Entry.Status.EXISTING && folder.has(each.file().location()))
        .toList();
  }

  /// Replaces files, unless the time is over or one of them is lost.
  private void attempt(List<Entry> sources, boolean rewrites)
      throws IOException, InterruptedException {
    if (!changes().isEmpty() && services.clock().isPast(deadline)) {
      hasMore = true;
      return;
    }
    try {
      replace(
          sources,
          rewrites
              ? rewriter.merge(sources, this::isKept)
              : List.of(rewriter.copy(sources.getFirst())));
    } catch (LostFile e) {
      damage = String.valueOf(e.getMessage());
      List<Entry> others =
          sources.stream().filter(each -> !e.location().equals(each.file().location())).toList();
      if (others.size() > 1) {
        attempt(others, true);
      }
    }
  }

  private void replace(List<Entry> sources, List<Entry> results) {
    sources.forEach(each -> entries.put(each.file().location(), each.deleted()));
    results.forEach(each -> entries.put(each.file().location(), each));
  }

  private List<Entry> changes() {
    return entries.values().stream()
        .filter(each -> each.status() != Entry.Status.EXISTING)
        .toList();
  }

  private Optional<TableRecord.Builder> commit(TableRecord table, Head now)
      throws IOException, InterruptedException {
    List<ManifestFile> manifests = new ArrayList<>(Manifests.current(services.warehouse(), now));
    if (!manifests.containsAll(opened)) {
      return Optional.empty();
    }
    List<Entry> changes = changes();
    boolean rewrites =
        !changes.isEmpty()
            || (table.isCopying() && damage.isEmpty())
            || (began.appends() > 0 && opened.size() > 2);
    // Without progress nothing is due, or lost files would keep the upkeep running.
    boolean isDue = hasMore && rewrites;
    String problem = damage.isEmpty() ? table.damage() : damage;
    if (rewrites) {
      manifests.removeAll(opened);
      manifests.addAll(layOut(now));
      Manifests.addSnapshot(folder, now, manifests, changes, services.clock().wallMs());
    } else if (!Commits.expire(services, table, now)
        && !table.isDue()
        && table.appends() == 0
        && problem.equals(table.damage())) {
      return Optional.empty();
    }
    return Optional.of(
        Tables.next(table)
            .appends(Math.max(0, table.appends() - began.appends()))
            .isDue(isDue)
            .isCopying(manifests.stream().anyMatch(Kind.BORROWED::isOf))
            .damage(problem));
  }

  private List<ManifestFile> layOut(Head now) throws IOException, InterruptedException {
    List<Entry> borrowed = new ArrayList<>();
    List<Entry> large = new ArrayList<>();
    List<Entry> loose = new ArrayList<>();
    for (Entry entry : entries.values()) {
      boolean isLive = entry.status() != Entry.Status.DELETED;
      (isLive && !folder.has(entry.file().location())
              ? borrowed
              : isLive && !plan.isSmall(entry) ? large : loose)
          .add(entry);
    }
    List<ManifestFile> manifests = new ArrayList<>();
    for (; large.size() >= SETTLED_FILES; large.subList(0, SETTLED_FILES).clear()) {
      manifests.addAll(Manifests.write(folder, now, Kind.SETTLED, large.subList(0, SETTLED_FILES)));
    }
    loose.addAll(large);
    manifests.addAll(Manifests.write(folder, now, Kind.BORROWED, borrowed));
    manifests.addAll(Manifests.write(folder, now, Kind.LOOSE, loose));
    return manifests;
  }
}

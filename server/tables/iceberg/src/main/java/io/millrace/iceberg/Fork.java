package io.millrace.iceberg;

import io.millrace.iceberg.metadata.Commits;
import io.millrace.iceberg.metadata.Folder;
import io.millrace.iceberg.metadata.Head;
import io.millrace.iceberg.metadata.Manifests;
import io.millrace.iceberg.metadata.Manifests.Entry;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.table.Position;
import io.millrace.metadata.table.Tables;
import io.millrace.tables.column.KafkaColumns;
import io.millrace.tables.state.Warehouse;
import io.millrace.tables.state.Warehouse.LostFile;
import io.millrace.tables.work.TableServices;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import org.apache.iceberg.ManifestFile;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Continues another cluster's table in a folder of this one, and leaves the original as it is:
/// that cluster may still run. The copy has exactly the rows within its positions. It borrows the
/// files that have no others, and the upkeep copies those later.
record Fork(TableServices services, TableRecord original) {
  private static final Logger LOG = LoggerFactory.getLogger(Fork.class);

  /// @param empty the new table, without metadata
  void run(TableRecord empty) throws IOException, InterruptedException {
    Head head = copyOrLeaveNothing(empty);
    boolean hasFiles = head.sequence() > 0;
    TableRecord table =
        Commits.store(
            services,
            empty,
            head,
            empty.toBuilder()
                .partitions(original.partitions())
                .badRecords(original.badRecords())
                .missedOffsets(original.missedOffsets())
                .lostOffsets(original.lostOffsets())
                .isDue(hasFiles)
                .isCopying(hasFiles));
    if (services.state().tryWrite(Tables.next(original).isRemoved(true).build(), table)) {
      Commits.writeHint(services, table);
      LOG.info(
          "Table {} continues at {}, and copies its files from {}",
          table.topic(),
          table.location(),
          original.location());
    }
  }

  /// No sweep runs before the fork is committed, and a fork that lacks a file is tried again for
  /// ever. Another keeper may be at work in the folder, so an attempt deletes only its own files.
  private Head copyOrLeaveNothing(TableRecord empty) throws IOException, InterruptedException {
    List<String> uploads = new ArrayList<>();
    try {
      return copy(empty, Folder.of(services, empty, uploads::add));
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      try {
        services.warehouse().delete(uploads);
      } catch (IOException second) {
        e.addSuppressed(second);
      }
      throw e;
    }
  }

  private Head copy(TableRecord empty, Folder folder) throws IOException, InterruptedException {
    Head source = source();
    Head head = Head.create(empty.id(), empty.location(), source.columns());
    Rewriter rewriter = new Rewriter(services, folder, source.columns());
    SortedMap<Integer, Position> positions = Position.allOf(original);
    List<ManifestFile> manifests = new ArrayList<>();
    List<Entry> all = new ArrayList<>();
    for (ManifestFile manifest : Manifests.current(services.warehouse(), source)) {
      List<Entry> files = new ArrayList<>();
      for (Entry entry : Manifests.read(services.warehouse(), source, manifest)) {
        for (Entry kept :
            mayHaveLaterRows(entry)
                ? rewriter.merge(List.of(entry), row -> isWithin(positions, row))
                : List.of(entry)) {
          files.add(Entry.added(kept.file()));
          all.add(Entry.added(kept.file().copyWithoutStats()));
        }
      }
      manifests.addAll(Manifests.write(folder, head, Manifests.Kind.BORROWED, files));
    }
    if (!all.isEmpty()) {
      Manifests.addSnapshot(folder, head, manifests, all, services.clock().wallMs());
    }
    return head;
  }

  /// The other cluster may have swept the version that this one knows. A later one has its rows.
  private Head source() throws IOException, InterruptedException {
    if (!Tables.hasBegun(original)) {
      return Head.create(original.id(), original.location(), KafkaColumns.ROW);
    }
    try {
      return Head.read(services.warehouse(), original.metadata());
    } catch (LostFile e) {
      Head later = laterVersion();
      if (later.sequence() < original.sequence()) {
        throw e;
      }
      return later;
    }
  }

  /// A delayed write can set the hint back to a swept version. The newest file may not be
  /// committed, but it continues a version that is.
  private Head laterVersion() throws IOException, InterruptedException {
    Warehouse warehouse = services.warehouse();
    try {
      return Head.read(warehouse, Commits.readHint(services, original));
    } catch (LostFile e) {
      List<String> files = new ArrayList<>();
      if (warehouse.has(original.location())) {
        warehouse.list(original.location() + "/metadata", files::add);
      }
      return Head.read(
          warehouse,
          files.stream()
              .filter(
                  file ->
                      file.endsWith(Head.ENDING) && Warehouse.versionOf(file) >= original.version())
              .max(Comparator.comparingLong(Warehouse::versionOf))
              .orElseThrow(() -> e));
    }
  }

  private boolean mayHaveLaterRows(Entry entry) {
    return entry.sequence() > original.sequence()
        || (original.cutOffset() >= 0
            && Rewriter.bound(entry.file().upperBounds(), KafkaColumns.OFFSET, Long.MAX_VALUE)
                >= original.cutOffset());
  }

  private static boolean isWithin(SortedMap<Integer, Position> positions, @Nullable Object[] row) {
    return positions
        .getOrDefault((int) KafkaColumns.number(row, KafkaColumns.PARTITION), Position.START)
        .contains(
            (int) KafkaColumns.number(row, KafkaColumns.LEADER_EPOCH),
            KafkaColumns.number(row, KafkaColumns.OFFSET));
  }
}

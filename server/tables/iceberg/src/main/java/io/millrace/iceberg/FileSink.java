package io.millrace.iceberg;

import io.millrace.iceberg.metadata.Folder;
import io.millrace.iceberg.metadata.Head;
import io.millrace.iceberg.parquet.RowWriter;
import io.millrace.tables.column.Column;
import io.millrace.tables.column.KafkaColumns;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.PartitionData;
import org.apache.iceberg.PartitionSpec;
import org.jspecify.annotations.Nullable;

/// Sorts rows into files by day, within a bound on the heap. Rows for which there is no room for
/// another open file share one.
final class FileSink {
  /// Stands for the day of a file with the rows of any days.
  static final int MIXED = Integer.MIN_VALUE;

  /// The ending of a file that has filled the heap for open files. If its rows compress well it is
  /// small in the store, but merging such files would only write as many again.
  private static final String FULL = "full.parquet";

  private static final int MAX_OPEN_DAYS = 8;
  private static final int MAX_OPEN_COLUMNS = 2_000;

  private final Folder folder;
  private final long maxBytes;
  private final SortedMap<Integer, RowWriter> open = new TreeMap<>();
  private final List<DataFile> stored = new ArrayList<>();
  private Column columns;
  private int maxOpen;
  private long openBytes;
  private long storedBytes;

  FileSink(Folder folder, Column columns, long maxBytes) {
    this.folder = folder;
    this.maxBytes = maxBytes;
    this.columns = columns;
    this.maxOpen = maxOpen(columns);
  }

  private static int maxOpen(Column columns) {
    return Math.clamp(MAX_OPEN_COLUMNS / columns.lastId(), 1, MAX_OPEN_DAYS);
  }

  static int dayOf(@Nullable Object[] row) {
    return KafkaColumns.get(row, KafkaColumns.TIMESTAMP) instanceof Long micros
        ? (int) (micros / KafkaColumns.MICROS_PER_DAY)
        : MIXED;
  }

  static boolean isFull(DataFile file) {
    return file.location().endsWith(FULL);
  }

  static String ending(boolean isFull) {
    return isFull ? FULL : "parquet";
  }

  Column columns() {
    return columns;
  }

  /// Continues in new files, if the columns differ.
  void setColumns(Column next) throws IOException, InterruptedException {
    if (!next.equals(columns)) {
      var _ = finish();
      columns = next;
      maxOpen = maxOpen(next);
    }
  }

  /// Adds a row to a file of its day, or to a mixed one.
  void add(int day, @Nullable Object[] row) throws IOException, InterruptedException {
    RowWriter writer = open.get(day);
    if (writer == null && open.size() >= maxOpen && day != MIXED) {
      Map.Entry<Integer, RowWriter> largest = largest();
      if (largest.getValue().bytes() < maxBytes / 32) {
        add(MIXED, row);
        return;
      }
      store(largest.getKey());
    }
    if (writer == null) {
      writer = new RowWriter(columns, maxBytes);
      open.put(day, writer);
    }
    openBytes -= writer.bytes();
    writer.add(row);
    openBytes += writer.bytes();
    while (openBytes >= maxBytes) {
      store(largest().getKey());
    }
  }

  private Map.Entry<Integer, RowWriter> largest() {
    return open.entrySet().stream()
        .max(Comparator.comparingLong(each -> each.getValue().bytes()))
        .orElseThrow();
  }

  /// The files that are stored already.
  int storedFiles() {
    return stored.size();
  }

  long storedBytes() {
    return storedBytes;
  }

  private void store(int day) throws IOException, InterruptedException {
    RowWriter writer = Objects.requireNonNull(open.remove(day));
    openBytes -= writer.bytes();
    String ending = ending(writer.bytes() >= maxBytes / 2);
    RowWriter.File file = writer.finish();
    PartitionSpec spec = day == MIXED ? Head.MIXED : Head.BY_DAY;
    var builder = DataFiles.builder(spec);
    if (day != MIXED) {
      PartitionData partition = new PartitionData(spec.partitionType());
      partition.set(0, day);
      builder.withPartition(partition);
    }
    stored.add(
        builder
            .withPath(folder.add("data", ending, file.content()))
            .withFormat(FileFormat.PARQUET)
            .withFileSizeInBytes(file.content().length)
            .withMetrics(file.metrics())
            .build());
    storedBytes += file.content().length;
  }

  /// Stores the open files, and returns all so far.
  List<DataFile> finish() throws IOException, InterruptedException {
    while (!open.isEmpty()) {
      store(open.firstKey());
    }
    return List.copyOf(stored);
  }
}

package io.millrace.iceberg;

import io.millrace.iceberg.metadata.Folder;
import io.millrace.iceberg.metadata.Head;
import io.millrace.iceberg.metadata.Manifests.Entry;
import io.millrace.iceberg.parquet.RowReader;
import io.millrace.tables.column.Column;
import io.millrace.tables.column.KafkaColumns;
import io.millrace.tables.work.Pace;
import io.millrace.tables.work.TableServices;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.jspecify.annotations.Nullable;

/// Makes new data files of old ones.
record Rewriter(TableServices services, Folder folder, Column columns) {
  static int dayOf(DataFile file) {
    return file.specId() == Head.BY_DAY.specId()
        ? file.partition().get(0, Integer.class)
        : FileSink.MIXED;
  }

  /// A file's bound for one of the [KafkaColumns] of type long.
  static long bound(Map<Integer, ByteBuffer> bounds, int column, long otherwise) {
    ByteBuffer bound = bounds.get(KafkaColumns.idOf(column));
    return bound == null ? otherwise : bound.duplicate().order(ByteOrder.LITTLE_ENDIAN).getLong();
  }

  /// Writes some rows of files to new ones, which are mixed unless all are of one day.
  List<Entry> merge(List<Entry> sources, Predicate<@Nullable Object[]> keeps)
      throws IOException, InterruptedException {
    int first = dayOf(sources.getFirst().file());
    int day =
        sources.stream().allMatch(each -> dayOf(each.file()) == first) ? first : FileSink.MIXED;
    FileSink sink = new FileSink(folder, columns, services.fileBytes());
    Pace.Slices slices = services.pace().begin();
    for (Entry source : sources) {
      RowReader rows = new RowReader(download(source.file()), columns);
      slices.skip();
      while (rows.hasNext()) {
        @Nullable Object[] row = rows.next();
        if (keeps.test(row)) {
          sink.add(day, row);
        }
        slices.step();
      }
    }
    long sequence = sources.stream().mapToLong(Entry::sequence).max().orElseThrow();
    return sink.finish().stream()
        .map(file -> new Entry(file, Entry.Status.ADDED, sequence))
        .toList();
  }

  /// Copies a file into this folder.
  Entry copy(Entry source) throws IOException, InterruptedException {
    DataFile file = source.file();
    DataFile copy =
        DataFiles.builder(dayOf(file) == FileSink.MIXED ? Head.MIXED : Head.BY_DAY)
            .copy(file)
            .withPath(folder.add("data", FileSink.ending(FileSink.isFull(file)), download(file)))
            .build();
    return new Entry(copy, Entry.Status.ADDED, source.sequence());
  }

  private byte[] download(DataFile file) throws IOException, InterruptedException {
    return services.warehouse().get(file.location());
  }
}

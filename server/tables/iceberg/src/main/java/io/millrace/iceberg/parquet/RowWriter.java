package io.millrace.iceberg.parquet;

import com.github.luben.zstd.Zstd;
import io.millrace.protocol.record.NativeCodecs;
import io.millrace.tables.column.Column;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.iceberg.Metrics;
import org.apache.iceberg.SchemaParser;
import org.apache.parquet.bytes.BytesInput;
import org.apache.parquet.column.ColumnWriteStore;
import org.apache.parquet.column.ParquetProperties;
import org.apache.parquet.compression.CompressionCodecFactory.BytesInputCompressor;
import org.apache.parquet.hadoop.ColumnChunkPageWriteStore;
import org.apache.parquet.hadoop.ParquetFileWriter;
import org.apache.parquet.hadoop.metadata.CompressionCodecName;
import org.apache.parquet.io.ColumnIOFactory;
import org.apache.parquet.io.OutputFile;
import org.apache.parquet.io.PositionOutputStream;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.io.api.RecordConsumer;
import org.apache.parquet.schema.MessageType;
import org.jspecify.annotations.Nullable;

/// Builds one Parquet file with one row group. `ParquetWriter` would need Hadoop.
public final class RowWriter {
  private static final int MIN_PAGE_BYTES = 4 << 10;
  private static final int MAX_PAGE_BYTES = 256 << 10;
  private static final int STATISTICS_BYTES = 64;
  private static final int ZSTD_LEVEL = 1;

  /// The heap is measured after this much input, because that visits every column.
  private static final int MEASURING_BYTES = 16 << 10;

  private final Column row;
  private final MessageType schema;
  private final ParquetProperties properties;
  private final ColumnChunkPageWriteStore pages;
  private final ColumnWriteStore columns;
  private final RecordConsumer consumer;
  private final Set<Integer> withNan = new HashSet<>();
  private long rows;
  private long measuredBytes;
  private long bytesSince;

  /// A finished file.
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record File(byte[] content, Metrics metrics) {}

  /// @param maxBytes the heap that the file may take
  public RowWriter(Column row, long maxBytes) throws IOException {
    String missing = NativeCodecs.load().orElse("");
    if (missing.contains("zstd")) {
      throw new IOException(missing);
    }
    this.row = row;
    schema = Schemas.parquet(row);
    // Open pages and dictionaries are not compressed, so they get only a part of the heap.
    int pageBytes =
        Math.clamp(maxBytes / 8 / schema.getColumns().size(), MIN_PAGE_BYTES, MAX_PAGE_BYTES);
    properties =
        ParquetProperties.builder()
            .withPageSize(pageBytes)
            .withMinRowCountForPageSizeCheck(10)
            .withDictionaryPageSize(pageBytes / 2)
            .withDictionaryEncoding("kafka.offset", false)
            .withStatisticsTruncateLength(STATISTICS_BYTES)
            .withSizeStatisticsEnabled(false)
            .build();
    pages =
        new ColumnChunkPageWriteStore(
            new Compressor(), schema, properties.getAllocator(), STATISTICS_BYTES, true);
    columns = properties.newColumnWriteStore(schema, pages);
    consumer = new ColumnIOFactory(false).getColumnIO(schema).getRecordWriter(columns);
  }

  /// Adds a row, whose values are as `FieldType.Kind` says. Numbers may be of a narrower type.
  public void add(@Nullable Object[] values) {
    consumer.startMessage();
    fields(row, values);
    consumer.endMessage();
    rows++;
    if (bytesSince >= MEASURING_BYTES) {
      measuredBytes = columns.getAllocatedSize();
      bytesSince = 0;
    }
  }

  /// About the heap that the rows take.
  public long bytes() {
    return measuredBytes + bytesSince;
  }

  private void fields(Column struct, @Nullable Object[] values) {
    bytesSince += struct.children().size();
    for (int i = 0; i < values.length; i++) {
      field(struct.children().get(i), i, values[i]);
    }
  }

  private void field(Column column, int index, @Nullable Object value) {
    if (value == null) {
      return;
    }
    consumer.startField(column.name(), index);
    if (column.children().isEmpty()) {
      primitive(column, value);
    } else {
      consumer.startGroup();
      switch (value) {
        case List<?> items -> list(column.children().getFirst(), items);
        case Map<?, ?> entries -> map(column, entries);
        default -> fields(column, (Object[]) value);
      }
      consumer.endGroup();
    }
    consumer.endField(column.name(), index);
  }

  private void list(Column element, List<?> items) {
    if (!items.isEmpty()) {
      bytesSince += items.size();
      consumer.startField("list", 0);
      for (Object item : items) {
        consumer.startGroup();
        field(element, 0, item);
        consumer.endGroup();
      }
      consumer.endField("list", 0);
    }
  }

  private void map(Column map, Map<?, ?> entries) {
    if (!entries.isEmpty()) {
      consumer.startField("key_value", 0);
      for (Map.Entry<?, ?> entry : entries.entrySet()) {
        consumer.startGroup();
        field(map.children().getFirst(), 0, entry.getKey());
        field(map.children().getLast(), 1, entry.getValue());
        consumer.endGroup();
      }
      consumer.endField("key_value", 0);
    }
  }

  private void primitive(Column column, Object value) {
    bytesSince += Long.BYTES;
    Object plain = value instanceof BigDecimal decimal ? decimal.unscaledValue() : value;
    switch (Schemas.physical(column)) {
      case BOOLEAN -> consumer.addBoolean((Boolean) plain);
      case INT32 -> consumer.addInteger(((Number) plain).intValue());
      case INT64 -> consumer.addLong(((Number) plain).longValue());
      case FLOAT -> consumer.addFloat((float) counted(column, (Number) plain));
      case DOUBLE -> consumer.addDouble(counted(column, (Number) plain));
      case FIXED_LEN_BYTE_ARRAY -> binary(padded((BigDecimal) value, Schemas.decimalBytes(column)));
      default ->
          binary(
              plain instanceof String text
                  ? text.getBytes(StandardCharsets.UTF_8)
                  : (byte[]) plain);
    }
  }

  private double counted(Column column, Number number) {
    if (Double.isNaN(number.doubleValue())) {
      withNan.add(column.id());
    }
    return number.doubleValue();
  }

  private void binary(byte[] bytes) {
    bytesSince += bytes.length;
    consumer.addBinary(Binary.fromConstantByteArray(bytes));
  }

  private static byte[] padded(BigDecimal number, int length) {
    byte[] digits = number.unscaledValue().toByteArray();
    byte[] padded = new byte[length];
    Arrays.fill(padded, (byte) (number.signum() < 0 ? -1 : 0));
    System.arraycopy(digits, 0, padded, length - digits.length, digits.length);
    return padded;
  }

  /// Ends the file, which must have a row.
  public File finish() throws IOException {
    consumer.flush();
    columns.flush();
    Output output = new Output(columns.getBufferedSize() + 512L * schema.getColumns().size());
    ParquetFileWriter file =
        new ParquetFileWriter(
            output, schema, ParquetFileWriter.Mode.CREATE, Long.MAX_VALUE, 0, null, properties);
    file.start();
    file.startBlock(rows);
    pages.flushToFileWriter(file);
    file.endBlock();
    file.end(Map.of("iceberg.schema", SchemaParser.toJson(Schemas.iceberg(0, row))));
    return new File(
        output.bytes.toByteArray(),
        FileMetrics.of(row, schema, file.getFooter().getBlocks().getFirst(), withNan));
  }

  private static final class Compressor implements BytesInputCompressor {
    @Override
    public BytesInput compress(BytesInput page) throws IOException {
      ByteArrayOutputStream plain = new ByteArrayOutputStream((int) page.size());
      page.writeAllTo(plain);
      return BytesInput.from(Zstd.compress(plain.toByteArray(), ZSTD_LEVEL));
    }

    @Override
    public CompressionCodecName getCodecName() {
      return CompressionCodecName.ZSTD;
    }

    @Override
    public void release() {}
  }

  private static final class Output extends PositionOutputStream implements OutputFile {
    final ByteArrayOutputStream bytes;

    Output(long expectedBytes) {
      bytes = new ByteArrayOutputStream(Math.toIntExact(expectedBytes + expectedBytes / 64));
    }

    @Override
    public long getPos() {
      return bytes.size();
    }

    @Override
    public void write(int value) {
      bytes.write(value);
    }

    @Override
    public void write(byte[] values, int offset, int length) {
      bytes.write(values, offset, length);
    }

    @Override
    public PositionOutputStream create(long blockSizeHint) {
      return this;
    }

    @Override
    public PositionOutputStream createOrOverwrite(long blockSizeHint) {
      return this;
    }

    @Override
    public boolean supportsBlockSize() {
      return false;
    }

    @Override
    public long defaultBlockSize() {
      return 0;
    }
  }
}

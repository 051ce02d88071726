package io.millrace.iceberg.parquet;

import com.github.luben.zstd.Zstd;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.parquet.bytes.BytesInput;
import org.apache.parquet.column.ColumnDescriptor;
import org.apache.parquet.column.page.DataPage;
import org.apache.parquet.column.page.DataPageV1;
import org.apache.parquet.column.page.DictionaryPage;
import org.apache.parquet.column.page.PageReadStore;
import org.apache.parquet.column.page.PageReader;
import org.apache.parquet.format.DataPageHeader;
import org.apache.parquet.format.PageHeader;
import org.apache.parquet.format.Util;
import org.apache.parquet.format.converter.ParquetMetadataConverter;
import org.apache.parquet.hadoop.metadata.BlockMetaData;
import org.apache.parquet.hadoop.metadata.ColumnChunkMetaData;
import org.apache.parquet.hadoop.metadata.ColumnPath;
import org.apache.parquet.hadoop.metadata.ParquetMetadata;
import org.apache.parquet.schema.MessageType;
import org.jspecify.annotations.Nullable;

/// The pages of a file that [RowWriter] has written, and whose checksum is verified.
/// `ParquetFileReader` would need Hadoop.
final class Pages implements PageReadStore {
  /// The length of the footer, and the magic.
  private static final int TAIL_BYTES = 8;

  private final ParquetMetadataConverter converter = new ParquetMetadataConverter();
  private final byte[] file;
  private final MessageType schema;
  private final BlockMetaData group;
  private final Map<ColumnPath, ColumnChunkMetaData> chunks = new HashMap<>();

  Pages(byte[] file) throws IOException {
    this.file = file;
    int end = file.length - TAIL_BYTES;
    int length = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN).getInt(end);
    ParquetMetadata footer =
        converter.readParquetMetadata(
            new ByteArrayInputStream(file, end - length, length),
            ParquetMetadataConverter.NO_FILTER);
    schema = footer.getFileMetaData().getSchema();
    group = footer.getBlocks().getFirst();
    group.getColumns().forEach(chunk -> chunks.put(chunk.getPath(), chunk));
  }

  MessageType schema() {
    return schema;
  }

  @Override
  public long getRowCount() {
    return group.getRowCount();
  }

  @Override
  public PageReader getPageReader(ColumnDescriptor column) {
    return new Chunk(Objects.requireNonNull(chunks.get(ColumnPath.get(column.getPath()))));
  }

  private final class Chunk implements PageReader {
    private final ColumnChunkMetaData chunk;
    private final ByteArrayInputStream in;

    Chunk(ColumnChunkMetaData chunk) {
      this.chunk = chunk;
      in = new ByteArrayInputStream(file, (int) chunk.getStartingPos(), (int) chunk.getTotalSize());
    }

    @Override
    public long getTotalValueCount() {
      return chunk.getValueCount();
    }

    @Override
    public @Nullable DictionaryPage readDictionaryPage() {
      if (!chunk.hasDictionaryPage()) {
        return null;
      }
      PageHeader header = header();
      return new DictionaryPage(
          content(header),
          header.getDictionary_page_header().getNum_values(),
          converter.getEncoding(header.getDictionary_page_header().getEncoding()));
    }

    @Override
    public DataPage readPage() {
      PageHeader header = header();
      DataPageHeader data = header.getData_page_header();
      return new DataPageV1(
          content(header),
          data.getNum_values(),
          header.getUncompressed_page_size(),
          null,
          converter.getEncoding(data.getRepetition_level_encoding()),
          converter.getEncoding(data.getDefinition_level_encoding()),
          converter.getEncoding(data.getEncoding()));
    }

    private PageHeader header() {
      try {
        return Util.readPageHeader(in);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private BytesInput content(PageHeader header) {
      byte[] packed = new byte[header.getCompressed_page_size()];
      var _ = in.read(packed, 0, packed.length);
      return BytesInput.from(Zstd.decompress(packed, header.getUncompressed_page_size()));
    }
  }
}

package io.millrace.protocol.record;

import static io.millrace.protocol.record.RecordBatches.HEADER_SIZE;

import java.nio.ByteBuffer;

/// Stores the records of a batch with another compression (topic setting `compression.type`).
///
/// Records are streamed from one codec to the other, so only the result takes memory, however large
/// the records are.
public final class Recompression {
  private static final int PIECE_BYTES = 32 << 10;

  private Recompression() {}

  /// A copy of `batch` with another compression. Size and checksum change, but records, offsets,
  /// timestamps, producer state and flags stay the same. The caller owns the buffer.
  ///
  /// @param maxBatchBytes the limit for the copy, because consumers may be unable to read a larger
  ///   one
  /// @throws InvalidBatchException `MESSAGE_TOO_LARGE` if the copy would be larger, other errors if
  ///   the records cannot be decompressed within `limit`
  public static ByteBuffer recompress(
      BatchCursor batch,
      Compression target,
      int level,
      DecompressionLimit limit,
      int maxBatchBytes) {
    int initialBytes = Math.min(batch.sizeInBytes(), Math.max(HEADER_SIZE, maxBatchBytes));
    CompressedOutput output = new CompressedOutput(initialBytes, maxBatchBytes);
    output.room(HEADER_SIZE).put(batch.slice().limit(HEADER_SIZE));
    ByteBuffer records = batch.recordBytes();
    if (records.hasRemaining()) {
      try (Decompressor source = batch.compression().decompressor(records, limit);
          Compressor compressor = target.compressor(output, level)) {
        ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
        while (source.read(piece.clear()) >= 0) {
          compressor.write(piece.flip());
        }
        compressor.end();
      }
    }
    ByteBuffer copy = output.end();
    int attributes = batch.attributes() & ~RecordBatches.COMPRESSION_MASK;
    copy.putInt(RecordBatches.LENGTH, copy.remaining() - RecordBatches.LOG_OVERHEAD);
    copy.putShort(RecordBatches.ATTRIBUTES, (short) (attributes | target.id()));
    BatchCursor written = RecordBatches.over(copy);
    written.moveTo(0);
    written.rewriteCrc();
    return copy;
  }
}

package io.millrace.bench.raw;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.protocol.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;

/// Builds the batches that [Producers] send.
final class Batches {
  private static final List<String> STATES = List.of("running", "stopped", "starting", "unknown");

  private Batches() {}

  /// The values are random bytes, or text if the batch is compressed.
  static ByteBuffer of(Producers shape, long producerId, short epoch, SplittableRandom random) {
    var batch =
        new RecordBatchBuilder().compression(shape.compression()).producer(producerId, epoch, 0);
    byte[] value = new byte[shape.recordBytes()];
    for (int i = 0; i < shape.recordsPerBatch(); i++) {
      if (shape.isCompressed()) {
        fillWithText(value, random);
      } else {
        random.nextBytes(value);
      }
      batch.append(0, null, value);
    }
    return batch.build();
  }

  /// Repeats names with changing numbers, so that a codec has as much work as with real events.
  private static void fillWithText(byte[] value, SplittableRandom random) {
    var text = new StringBuilder();
    while (text.length() < value.length) {
      text.append("{\"device\":")
          .append(random.nextInt(1_000_000))
          .append(",\"state\":\"")
          .append(STATES.get(random.nextInt(STATES.size())))
          .append("\",\"temperature\":")
          .append(random.nextInt(10_000))
          .append('}');
    }
    System.arraycopy(text.toString().getBytes(UTF_8), 0, value, 0, value.length);
  }
}

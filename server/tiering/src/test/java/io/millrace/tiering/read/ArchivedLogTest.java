package io.millrace.tiering.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ArchivedLogTest {
  /// A restored log refuses a batch that begins below its end.
  @Test
  void theBatchForLostRecordsBeginsAfterThoseThatItsBlockHasSaved() throws IOException {
    ByteBuffer saved = BatchHeader.empty(0, 9, 0);
    int second = saved.remaining();
    ByteBuffer block = ByteBuffer.allocate(2 * second).put(saved).put(BatchHeader.empty(0, 99, 0));

    try (LogSlice slice = LogSlice.inMemory(block.flip(), 100, true)) {
      ByteBuffer batches = ArchivedLog.committedOf(slice, 0, List.of());

      assertThat(BatchHeader.baseOffset(batches, second)).isEqualTo(10);
      assertThat(BatchHeader.lastOffset(batches, second)).isEqualTo(99);
    }
  }
}

package io.millrace.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.message.ProbeMirrorResponse.ProbedPartition;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.segment.EndMarker;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

final class TransactionCutTest {
  private final TransactionCut cut = new TransactionCut(100);
  private long offset;

  private void add(ByteBuffer bytes) {
    BatchCursor batch = RecordBatches.over(bytes);
    batch.next();
    batch.setBaseOffset(offset++);
    cut.add(batch);
  }

  private void write(long producer) {
    add(
        new RecordBatchBuilder()
            .producer(producer, (short) 0, 0)
            .transactional(true)
            .append(1, null, new byte[1])
            .build());
  }

  private void end(long producer, boolean isCommit, long decidedMs) {
    add(new EndMarker(producer, (short) 0, 0, isCommit).toBatch(decidedMs));
  }

  private ProbedPartition result() {
    return cut.addTo(ProbedPartition.builder().endOffset(offset).build());
  }

  @Test
  void aLateAbortCutsNothing() {
    write(1);
    end(1, true, 100);
    write(1);
    end(1, false, 200);

    assertThat(result().cut()).isEqualTo(4);
  }

  @Test
  void aSettledCommitBehindALateOneIsWrittenAgain() {
    write(1);
    write(2);
    end(2, true, 101);
    end(1, true, 99);

    assertThat(result().cut()).isEqualTo(2);
    assertThat(result().commits()).containsExactly(1L);
    assertThat(result().wholeMs()).isEqualTo(100);
  }

  @Test
  void settledRecordsBehindTheCutNeedAnEarlierTime() {
    write(2);
    end(2, true, 101);
    write(1);
    end(1, true, 90);

    assertThat(result().wholeMs()).isEqualTo(89);
  }
}

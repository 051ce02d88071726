package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.BatchFilter;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.file.Durability;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.AppendOrigin;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A partition that ends with batches without records, beside one that has a record.
@Timeout(300)
final class EmptyBatchFetchTest {
  private final SimulatedLogs logs = new SimulatedLogs(3);
  private final Partitions partitions = new Partitions();
  private final FetchSessions sessions =
      new FetchSessions(logs.host, 10, partitions, _ -> ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);

  @BeforeEach
  void write() {
    logs.run(
        () -> {
          for (int index = 0; index < 2; index++) {
            PartitionLog log = logs.log(index, Durability.REPLICATED);
            for (int offset = 0; offset < 3; offset++) {
              BatchCursor batch = RecordBatches.over(logs.batch(1, 100));
              batch.next();
              batch.setBaseOffset(offset);
              batch.setPartitionLeaderEpoch(0);
              log.append(
                  index == 1 && offset == 2 ? batch.slice() : BatchFilter.withoutRecords(batch),
                  0,
                  AppendOrigin.REPLICATION);
            }
            partitions.add(logs.lead(index, Durability.REPLICATED));
          }
        });
  }

  @AfterEach
  void close() {
    logs.close();
  }

  /// The base offsets of the batches of each partition; nothing if the fetch has to wait.
  private List<List<Long>> fetch(int partitionCount, int minBytes, boolean takesEmptyBatch) {
    List<List<Long>> found = new ArrayList<>();
    logs.run(
        () -> {
          FetchSession session = sessions.temporary(false, FetchReader.CONSUMER);
          for (int index = 0; index < partitionCount; index++) {
            session.update(
                Map.of(
                    PartitionKey.byName(SimulatedLogs.TOPIC, index),
                    new FetchPosition(0, 1, -1, -1, -1)),
                List.of());
          }
          var limits =
              new FetchLimits(IsolationLevel.READ_COMMITTED, minBytes, 1, false, takesEmptyBatch);
          for (FetchedPartition each : session.poll(limits).orElse(List.of())) {
            found.add(SimulatedLogs.baseOffsets(each.records()));
            each.release();
          }
        });
    return found;
  }

  @Test
  void theLastBatchTellsTheEndAndStarvesNoOtherPartition() {
    assertThat(fetch(2, 1, true)).containsExactly(List.of(2L), List.of(2L));
  }

  @Test
  void oldClientsGetNoBatchWithoutRecords() {
    assertThat(fetch(2, 1, false)).containsExactly(List.of(), List.of(2L));
  }

  @Test
  void aBatchWithoutRecordsIsNoReasonToAnswerEarly() {
    assertThat(fetch(1, 1, true)).isEmpty();
    assertThat(fetch(1, 0, true)).containsExactly(List.of(2L));
  }
}

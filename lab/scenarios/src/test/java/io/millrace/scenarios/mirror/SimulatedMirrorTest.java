package io.millrace.scenarios.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.Series;
import io.millrace.broker.fixture.SimulatedSeeds;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.SettleTransactionsResponse;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.file.BatchHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Timeout(SimulatedSeeds.LIMIT_SECONDS)
class SimulatedMirrorTest {
  @Test
  void topicsChangeSitesUnderFaults() throws Exception {
    SimulatedSeeds.check(MirrorRun.class, Series.count(1, 20), MirrorRun::run);
  }

  private static void assertFound(String anomaly, Tap bug) {
    assertThat(
            LongStream.rangeClosed(1, 40)
                .mapToObj(seed -> catchThrowable(() -> MirrorRun.run(seed, List.of(bug))))
                .anyMatch(failure -> String.valueOf(failure).contains(anomaly)))
        .as("a seed finds '%s'", anomaly)
        .isTrue();
  }

  @Test
  @Tag("long")
  void aSettledTimeInTheFutureIsFound() {
    assertFound(
        "repeated or split in pairs",
        exchange -> {
          if (exchange.api() == ApiKey.SETTLE_TRANSACTIONS) {
            exchange.changeAnswer(
                SettleTransactionsResponse.class,
                right -> right.toBuilder().settledMs(right.settledMs() + 600_000).build());
          }
        });
  }

  @Test
  @Tag("long")
  void aSkippedBatchIsFound() {
    assertFound(
        "lost in",
        exchange -> {
          if (exchange.api() == ApiKey.FETCH) {
            exchange.changeAnswer(
                FetchResponse.class,
                right ->
                    right.toBuilder()
                        .responses(
                            right.responses().stream()
                                .map(
                                    topic ->
                                        topic.toBuilder()
                                            .partitions(
                                                topic.partitions().stream()
                                                    .map(SimulatedMirrorTest::withoutFirstBatch)
                                                    .toList())
                                            .build())
                                .toList())
                        .build());
          }
        });
  }

  private static FetchResponse.PartitionData withoutFirstBatch(FetchResponse.PartitionData data) {
    if (data.records() instanceof RecordData.Buffer(ByteBuffer bytes)) {
      BatchCursor batch = RecordBatches.over(bytes);
      if (batch.next() && !batch.isControl() && batch.next()) {
        return data.toBuilder()
            .records(
                new RecordData.Buffer(
                    bytes.slice(batch.position(), bytes.limit() - batch.position())))
            .build();
      }
    }
    return data;
  }

  @Test
  @Tag("long")
  void aForwardedBatchWithoutItsProducerIsFound() {
    assertFound(
        "repeated or split in plain",
        exchange -> {
          if (exchange.request() instanceof ProduceRequest produce) {
            produce
                .topicData()
                .forEach(
                    topic ->
                        topic
                            .partitionData()
                            .forEach(
                                each -> {
                                  if (each.records()
                                      instanceof RecordData.Buffer(ByteBuffer bytes)) {
                                    BatchHeader.forgetProducer(bytes, bytes.position());
                                  }
                                }));
            exchange.changeRequest(produce);
          }
        });
  }
}

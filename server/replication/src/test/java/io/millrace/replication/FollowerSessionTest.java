package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Clock;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.file.Durability;
import io.millrace.storage.log.DeferredFlushes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The window that a follower grants its leader after the first records of a stream.
final class FollowerSessionTest {
  private static final int RESPONSE_BYTES = 1_000;

  private final SimulatedLogs logs = new SimulatedLogs(1);
  private final Clock clock = logs.host.clock();

  @AfterEach
  void close() {
    logs.close();
  }

  @ParameterizedTest(name = "{0} partitions with the high watermark {1}")
  @CsvSource({"1, 0, 4", "16, 0, 4", "1, 100, 8", "16, 100, 2"})
  void partitionsThatAreBehindShareALargerWindow(int count, long highWatermark, long responses) {
    logs.run(
        () -> {
          var session =
              new FollowerSession(
                  new FetcherOptions(
                      new FetcherOptions.Identity(0, () -> 1, -1),
                      Duration.ofMillis(500),
                      1,
                      RESPONSE_BYTES,
                      RESPONSE_BYTES,
                      Duration.ofSeconds(1),
                      true),
                  new FollowerThrottles(
                      new ReplicationThrottle(clock), new ReplicationThrottle(clock)));
          for (int index = 0; index < count; index++) {
            var partition =
                new FollowedPartition(
                    new Replica(logs.log(index, Durability.REPLICATED)),
                    PartitionRegistration.alone(1, 4));
            session.add(new FollowerSlot(partition, clock.deadlineIn(Duration.ZERO)));
          }
          assertThat(session.poll(clock.nanos())).isNotNull();
          for (FollowerSession.Delivery each : session.accept(firstRecords(count, highWatermark))) {
            session.settle(
                each,
                each.slot().partition.take(each.data(), new DeferredFlushes()),
                clock.nanos());
          }

          FetchRequest report = Objects.requireNonNull(session.poll(clock.nanos()));
          assertThat(report.topics().getFirst().partitions().getLast().windowBytes())
              .isEqualTo(responses * RESPONSE_BYTES);
        });
  }

  private FetchResponse firstRecords(int count, long highWatermark) {
    List<FetchResponse.PartitionData> partitions = new ArrayList<>();
    for (int index = 0; index < count; index++) {
      ByteBuffer bytes = logs.batch(1, 10);
      BatchCursor batch = RecordBatches.over(bytes);
      batch.next();
      batch.setPartitionLeaderEpoch(4);
      partitions.add(
          FetchResponse.PartitionData.builder()
              .partitionIndex(index)
              .highWatermark(highWatermark)
              .logStartOffset(0)
              .records(new RecordData.Buffer(bytes))
              .build());
    }
    var topic =
        FetchResponse.FetchableTopicResponse.builder()
            .topicId(SimulatedLogs.TOPIC_ID)
            .partitions(partitions)
            .build();
    return FetchResponse.builder().sessionId(1).appliedEpoch(0).responses(List.of(topic)).build();
  }
}

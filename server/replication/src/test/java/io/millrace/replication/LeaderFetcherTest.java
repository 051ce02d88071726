package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Clock;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.storage.file.Durability;
import io.millrace.storage.log.DeferredFlushes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// A fetcher against a leader without records, which holds each fetch for as long as it may.
final class LeaderFetcherTest {
  @AutoClose private final SimulatedLogs logs = new SimulatedLogs(1);
  private final List<FetchRequest> requests = new ArrayList<>();
  private int sessionId = FetchSession.NO_SESSION;

  /// Does not know the epoch of partition 0 at the first fetch.
  private final class LateLeader extends EarlierLeader {
    @Override
    FetchResponse fetch(FetchRequest request) throws InterruptedException {
      requests.add(request);
      if (requests.size() > 1) {
        logs.host.clock().sleep(Duration.ofMillis(request.maxWaitMs()));
        return FetchResponse.builder().sessionId(sessionId).build();
      }
      var refused =
          FetchResponse.PartitionData.builder()
              .errorCode(ErrorCode.UNKNOWN_LEADER_EPOCH.code())
              .build();
      var topic =
          FetchResponse.FetchableTopicResponse.builder()
              .topicId(SimulatedLogs.TOPIC_ID)
              .partitions(List.of(refused))
              .build();
      return FetchResponse.builder().sessionId(sessionId).responses(List.of(topic)).build();
    }
  }

  /// Sends the same response to every fetch, after a millisecond.
  private final class HastyLeader extends EarlierLeader {
    private final ErrorCode error;

    HastyLeader(ErrorCode error) {
      this.error = error;
    }

    @Override
    FetchResponse fetch(FetchRequest request) throws InterruptedException {
      requests.add(request);
      logs.host.clock().sleep(Duration.ofMillis(1));
      return FetchResponse.builder().errorCode(error.code()).build();
    }
  }

  @Test
  void aRefusedFetchIsRetriedLessAndLessOften() {
    fetch(_ -> new HastyLeader(ErrorCode.CLUSTER_AUTHORIZATION_FAILED), Duration.ofSeconds(5));

    assertThat(requests).hasSizeBetween(5, 20);
  }

  @Test
  void anIdleFollowerWithoutASessionPauses() {
    fetch(_ -> new HastyLeader(ErrorCode.NONE), Duration.ofSeconds(1));

    assertThat(requests).hasSizeBetween(10, 51);
  }

  private void fetchForAWhile() {
    fetch(_ -> new LateLeader(), Duration.ofMillis(100));
  }

  /// Fetches two partitions that are not in sync. The second one is throttled.
  private void fetch(LeaderConnections leader, Duration time) {
    var options =
        new FetcherOptions(
            new FetcherOptions.Identity(0, () -> 1, -1),
            Duration.ofMillis(500),
            1,
            1 << 20,
            1 << 20,
            Duration.ofSeconds(1),
            true);
    var registration =
        new PartitionRegistration(1, 4, 0, List.of(0, 1), List.of(1), PartitionRegistration.NEVER);
    logs.run(
        () -> {
          Clock clock = logs.host.clock();
          var throttles =
              new FollowerThrottles(new ReplicationThrottle(clock), new ReplicationThrottle(clock));
          var fetcher = new LeaderFetcher(1, clock, leader, options, throttles);
          throttles.balancing().limitTo(1);
          for (int i = 0; i < 2; i++) {
            var replica = new Replica(logs.log(i, Durability.FSYNC));
            replica.setBalancing(i == 1);
            fetcher.add(new FollowedPartition(replica, registration));
          }
          logs.host.tasks().start("fetcher", fetcher::run);
          clock.sleep(time);
        });
  }

  @Test
  void aThrottledPartitionGetsSmallPiecesBesideOthersAndLargeOnesAlone() {
    fetchForAWhile();

    assertThat(requests)
        .extracting(
            each ->
                each.topics().getFirst().partitions().stream()
                    .map(FetchRequest.FetchPartition::partitionMaxBytes)
                    .toList())
        .startsWith(List.of(1 << 20, 32 << 10), List.of(1 << 20));
  }

  @Test
  void aLongPollEndsWhenAPartitionThatItLeavesOutIsDue() {
    sessionId = 7;
    fetchForAWhile();

    assertThat(requests).extracting(FetchRequest::maxWaitMs).containsExactly(500, 2, 500);
    assertThat(requests.get(1).forgottenTopicsData().getFirst().partitions()).containsExactly(0);
    assertThat(requests.get(2).topics().getFirst().partitions())
        .extracting(FetchRequest.FetchPartition::partition)
        .containsExactly(0);
  }

  @Test
  void thePiecesGrowWhileTheLagDoesNotShrink() {
    logs.run(
        () -> {
          var partition =
              new FollowedPartition(
                  new Replica(logs.log(0, Durability.FSYNC)), PartitionRegistration.alone(1, 4));
          List<Integer> kilobytes = new ArrayList<>();
          for (long leaderEnd : List.of(100, 100, 120, 90)) {
            var _ =
                partition.take(
                    FetchResponse.PartitionData.builder().highWatermark(leaderEnd).build(),
                    new DeferredFlushes());
            kilobytes.add(partition.nextCatchUpBytes() >> 10);
          }
          assertThat(kilobytes).containsExactly(32, 64, 128, 128);
        });
  }
}

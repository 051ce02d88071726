package io.millrace.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Deadline;
import io.millrace.host.Tasks;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ApiVersionsRequest;
import io.millrace.protocol.message.ApiVersionsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(300)
class ConnectionPoolTest {
  private static final FakeNode.Behaviour SLOW =
      (request, clock) -> {
        clock.sleep(Duration.ofSeconds(1));
        return request.answer(MetadataResponse.builder().build());
      };

  private static ApiMessage call(ConnectionPool pool) throws IOException {
    return pool.call(
        FakeNode.ADDRESS,
        ApiKey.METADATA,
        (short) 12,
        MetadataRequest.builder().build(),
        Deadline.NEVER);
  }

  @Test
  void anAnswerIsLimitedByItsSizeAndNotByItsElements() {
    MetadataResponse large =
        MetadataResponse.builder()
            .topics(
                List.of(
                    MetadataResponse.MetadataResponseTopic.builder()
                        .partitions(
                            List.of(
                                MetadataResponse.MetadataResponsePartition.builder()
                                    .replicaNodes(Collections.nCopies(1_000_001, 1))
                                    .build()))
                        .build()))
            .build();
    FakeNode.simulate(
        1,
        (request, _) -> request.answer(large),
        (_, pool, _) -> assertThat(call(pool)).isEqualTo(large));
  }

  @Test
  void requestsAtTheSameTimeDoNotWaitForEachOther() {
    FakeNode.simulate(
        1,
        SLOW,
        (host, pool, node) -> {
          for (int round = 0; round < 3; round++) {
            Deadline soon = host.clock().deadlineIn(Duration.ofMillis(1_500));
            List<Tasks.Task> tasks = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
              tasks.add(host.tasks().start("request", () -> call(pool)));
            }
            for (Tasks.Task task : tasks) {
              task.join();
            }
            assertThat(host.clock().isPast(soon)).isFalse();
          }
          assertThat(node.connections()).isEqualTo(5);
        });
  }

  @Test
  void aConnectionThatWasIdleForLongIsNotUsedAgain() {
    FakeNode.simulate(
        1,
        SLOW,
        (host, pool, node) -> {
          call(pool);
          host.clock().sleep(Duration.ofSeconds(29));
          call(pool);
          assertThat(node.connections()).isEqualTo(1);
          host.clock().sleep(Duration.ofSeconds(31));
          assertThat(node.open()).isZero();
          call(pool);
          assertThat(node.connections()).isEqualTo(2);
        });
  }

  /// The caller can try other nodes in the meantime.
  @Test
  void aHostThatIsGoneIsNotWaitedForLikeASlowNode() {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("client");
      simulation.network().cut(host.name(), simulation.host(FakeNode.ADDRESS.host()).name());
      simulation.run(
          host,
          "client",
          () -> {
            try (ConnectionPool pool = new ConnectionPool(host, "test", FakeNode.MAX_RESPONSE)) {
              Deadline soon = host.clock().deadlineIn(Duration.ofSeconds(11));
              assertThatIOException().isThrownBy(() -> call(pool));
              assertThat(host.clock().isPast(soon)).isFalse();
            }
          });
    }
  }

  /// A node that is too old to check its identity responds with `UNSUPPORTED_VERSION`.
  @ParameterizedTest
  @CsvSource({
    "NONE,",
    "UNSUPPORTED_VERSION,",
    "REBOOTSTRAP_REQUIRED, leads to another node than node 7",
    "UNKNOWN_SERVER_ERROR, did not confirm that it is node 7"
  })
  void anAddressIsUsedOnlyIfItLeadsToTheExpectedNode(ErrorCode error, @Nullable String refusal) {
    FakeNode.simulate(
        1,
        (request, _) ->
            request.message() instanceof ApiVersionsRequest asked && asked.nodeId() == 7
                ? request.answer(
                    request.correlationId(),
                    ApiVersionsResponse.builder().errorCode(error.code()).build(),
                    error == ErrorCode.UNSUPPORTED_VERSION ? 0 : request.version())
                : request.answer(MetadataResponse.builder().build()),
        (host, pool, _) -> {
          call(pool); // leaves an idle connection that has not been checked
          host.clock().sleep(Duration.ofSeconds(1));
          pool.expect(FakeNode.ADDRESS, new ExpectedNode("cluster", 7));
          if (refusal == null) {
            assertThat(call(pool)).isInstanceOf(MetadataResponse.class);
          } else {
            assertThatIOException().isThrownBy(() -> call(pool)).withMessageContaining(refusal);
          }
        });
  }

  @Test
  void aClosedPoolEndsItsConnectionsAndOpensNone() {
    FakeNode.simulate(
        1,
        SLOW,
        (host, pool, node) -> {
          Tasks.Task waiter =
              host.tasks()
                  .start("waiter", () -> assertThatIOException().isThrownBy(() -> call(pool)));
          host.clock().sleep(Duration.ofMillis(500));
          pool.close();
          waiter.join();
          assertThatIOException()
              .isThrownBy(() -> call(pool))
              .withMessage("no more connections are opened: the pool is closed");
        });
  }

  @Test
  void aDownloadOutlastsItsDeadlineOnlyWhileBytesArrive() {
    FakeNode.simulate(
        1,
        SLOW,
        (host, pool, node) -> {
          node.trickle(Duration.ofSeconds(3));
          assertThat(download(pool, host.clock().deadlineIn(Duration.ofSeconds(2))))
              .isInstanceOf(MetadataResponse.class);

          node.trickle(Duration.ofMinutes(1));
          assertThatThrownBy(() -> download(pool, host.clock().deadlineIn(Duration.ofSeconds(2))))
              .isInstanceOf(NoResponseException.class);
        });
  }

  private static ApiMessage download(ConnectionPool pool, Deadline deadline) throws IOException {
    return pool.download(
        FakeNode.ADDRESS, ApiKey.METADATA, (short) 12, MetadataRequest.builder().build(), deadline);
  }
}

package io.millrace.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Tasks;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.FindCoordinatorRequest;
import io.millrace.protocol.message.FindCoordinatorResponse;
import io.millrace.protocol.message.ProduceRequest;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests connections against a scripted node, in simulated time.
@Timeout(300)
class ApiConnectionTest {
  private static final short VERSION = 3;

  /// A request that [#echo] answers with the same text.
  private static ApiMessage ask(String text) {
    return FindCoordinatorRequest.builder().key(text).build();
  }

  private static ByteBuffer echo(FakeNode.Request request, Clock clock) {
    String text = ((FindCoordinatorRequest) request.message()).key();
    return request.answer(FindCoordinatorResponse.builder().host(text).build());
  }

  private static String text(ApiMessage response) {
    return ((FindCoordinatorResponse) response).host();
  }

  private static String call(ApiConnection connection, String text, Deadline deadline)
      throws IOException {
    return text(connection.call(ApiKey.FIND_COORDINATOR, VERSION, ask(text), deadline));
  }

  @Test
  void manyTasksShareAConnection() {
    for (long seed = 0; seed < 50; seed++) {
      FakeNode.simulate(
          seed,
          ApiConnectionTest::echo,
          (host, pool, node) -> {
            ApiConnection connection = pool.connect(FakeNode.ADDRESS, Deadline.NEVER);
            List<Tasks.Task> tasks = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
              String name = "task " + i;
              tasks.add(
                  host.tasks()
                      .start(
                          name,
                          () -> {
                            for (int j = 0; j < 10; j++) {
                              String text = name + ", request " + j;
                              assertThat(call(connection, text, Deadline.NEVER)).isEqualTo(text);
                            }
                          }));
            }
            for (Tasks.Task task : tasks) {
              task.join();
            }
            assertThat(node.connections()).isEqualTo(1);
          });
    }
  }

  @Test
  void responsesMayBeWaitedForInAnyOrder() {
    FakeNode.simulate(
        1,
        ApiConnectionTest::echo,
        (host, pool, node) -> {
          ApiConnection connection = pool.connect(FakeNode.ADDRESS, Deadline.NEVER);
          List<PendingResponse> responses = new ArrayList<>();
          for (int i = 0; i < 5; i++) {
            responses.add(
                connection.send(ApiKey.FIND_COORDINATOR, VERSION, ask("" + i), Deadline.NEVER));
          }
          for (int i : new int[] {3, 4, 0, 2, 1}) {
            assertThat(text(responses.get(i).await())).isEqualTo("" + i);
          }
        });
  }

  @Test
  void aLateResponseEndsTheConnectionForAll() {
    FakeNode.simulate(
        1,
        (request, clock) -> {
          clock.sleep(Duration.ofDays(1));
          return null;
        },
        (host, pool, node) -> {
          ApiConnection connection = pool.connect(FakeNode.ADDRESS, Deadline.NEVER);
          PendingResponse patient =
              connection.send(ApiKey.FIND_COORDINATOR, VERSION, ask("a"), Deadline.NEVER);
          Deadline soon = host.clock().deadlineIn(Duration.ofMillis(700));
          assertThatExceptionOfType(SocketTimeoutException.class)
              .isThrownBy(() -> call(connection, "b", soon))
              .withMessage("no response from node:9092 to FIND_COORDINATOR in time");
          assertThat(host.clock().nanos() - soon.atNanos()).isLessThan(1_000_000);
          assertThatExceptionOfType(SocketTimeoutException.class).isThrownBy(patient::await);
          assertThatIOException().isThrownBy(() -> call(connection, "c", Deadline.NEVER));
        });
  }

  @Test
  void aWriteWithoutAResponseTimesOutIfTheNodeDoesNotRead() {
    FakeNode.simulate(
        1,
        (request, clock) -> {
          clock.sleep(Duration.ofDays(1));
          return null;
        },
        (host, pool, node) -> {
          ApiConnection connection = pool.connect(FakeNode.ADDRESS, Deadline.NEVER);
          var request = ProduceRequest.builder().transactionalId("x".repeat(30_000)).build();
          Deadline soon = host.clock().deadlineIn(Duration.ofSeconds(5));
          assertThatExceptionOfType(SocketTimeoutException.class)
              .isThrownBy(
                  () -> {
                    for (int i = 0; i < 1_000; i++) {
                      connection.sendUnacknowledged((short) 9, request, soon);
                    }
                  })
              .withMessage("node:9092 does not read its requests");
        });
  }

  @Test
  void anInterruptedTaskLeavesItsResponseToTheOthers() {
    FakeNode.simulate(
        1,
        (request, clock) -> {
          clock.sleep(Duration.ofMillis(100));
          return echo(request, clock);
        },
        (host, pool, node) -> {
          ApiConnection connection = pool.connect(FakeNode.ADDRESS, Deadline.NEVER);
          PendingResponse first =
              connection.send(ApiKey.FIND_COORDINATOR, VERSION, ask("first"), Deadline.NEVER);
          PendingResponse second =
              connection.send(ApiKey.FIND_COORDINATOR, VERSION, ask("second"), Deadline.NEVER);
          host.tasks().start("reader", first::await);
          host.clock().sleep(Duration.ofMillis(1));
          Tasks.Task waiter =
              host.tasks()
                  .start(
                      "waiter",
                      () ->
                          assertThatExceptionOfType(InterruptedIOException.class)
                              .isThrownBy(second::await));
          host.clock().sleep(Duration.ofMillis(50));
          waiter.cancel();
          waiter.join();
          assertThat(call(connection, "third", Deadline.NEVER)).isEqualTo("third");
        });
  }

  /// Checks that a request that gets this response fails, and that the next request fails too.
  private static void assertFails(FakeNode.Behaviour behaviour, String message) {
    FakeNode.simulate(
        1,
        behaviour,
        (host, pool, node) -> {
          ApiConnection connection = pool.connect(FakeNode.ADDRESS, Deadline.NEVER);
          assertThatIOException()
              .isThrownBy(() -> call(connection, "a", Deadline.NEVER))
              .withMessage(message);
          assertThatIOException()
              .isThrownBy(() -> call(connection, "b", Deadline.NEVER))
              .withMessage(message);
        });
  }

  @Test
  void aNodeThatClosesTheConnectionEndsIt() {
    assertFails(
        (request, clock) -> null,
        "node:9092 closed the connection without a response; it may expect TLS or SASL authentication");
  }

  @Test
  void aResponseToAnotherRequestEndsTheConnection() {
    assertFails(
        (request, clock) ->
            request.answer(7, FindCoordinatorResponse.builder().build(), request.version()),
        "node:9092 responded with correlation id 7 instead of 1");
  }

  @Test
  void aMalformedResponseEndsTheConnection() {
    assertFails(
        (request, clock) ->
            ByteBuffer.allocate(10).putInt(6).putInt(request.correlationId()).rewind(),
        "the response of node:9092 to FIND_COORDINATOR is malformed");
  }

  @Test
  void aResponseOfImpossibleSizeEndsTheConnection() {
    assertFails(
        (request, clock) -> ByteBuffer.allocate(4).putInt(FakeNode.MAX_RESPONSE + 1).rewind(),
        "node:9092 announces a response of " + (FakeNode.MAX_RESPONSE + 1) + " bytes");
    assertFails(
        (request, clock) -> ByteBuffer.allocate(4).putInt(3).rewind(),
        "node:9092 announces a response of 3 bytes");
  }

  @Test
  void closingLetsWaitersGo() {
    FakeNode.simulate(
        1,
        (request, clock) -> {
          clock.sleep(Duration.ofDays(1));
          return null;
        },
        (host, pool, node) -> {
          ApiConnection connection = pool.connect(FakeNode.ADDRESS, Deadline.NEVER);
          List<Tasks.Task> tasks = new ArrayList<>();
          for (int i = 0; i < 3; i++) {
            tasks.add(
                host.tasks()
                    .start(
                        "waiter",
                        () ->
                            assertThatIOException()
                                .isThrownBy(() -> call(connection, "a", Deadline.NEVER))
                                .withMessage("the connection to node:9092 was closed")));
          }
          host.clock().sleep(Duration.ofSeconds(1));
          connection.close();
          for (Tasks.Task task : tasks) {
            task.join();
          }
        });
  }

  @Test
  void aSharedBufferGrowsAndShrinksAroundHugeResponses() {
    FakeNode.simulate(
        0,
        (request, clock) -> {
          int size = Integer.parseInt(((FindCoordinatorRequest) request.message()).key());
          ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + size);
          return frame.putInt(0, size).put(frame.limit() - 1, (byte) 7);
        },
        (host, pool, node) -> {
          Frames frames =
              new Frames(
                  host.net().connect(FakeNode.ADDRESS, Deadline.NEVER), "test", 1 << 30, true);
          List<Integer> sizes = List.of(10, 17 << 20, 10, 17 << 20, 18 << 20, 10);
          for (int size : sizes) {
            frames.write(frames.encode(ApiKey.FIND_COORDINATOR, VERSION, 1, ask("" + size)));
          }
          for (int size : sizes) {
            ByteBuffer response = frames.read();
            assertThat(response.remaining()).isEqualTo(size);
            assertThat(response.get(size - 1)).isEqualTo((byte) 7);
          }
        });
  }
}

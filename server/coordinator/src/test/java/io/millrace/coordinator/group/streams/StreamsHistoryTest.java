package io.millrace.coordinator.group.streams;

import static io.millrace.coordinator.group.streams.StreamsShard.COUNT;
import static io.millrace.coordinator.group.streams.StreamsShard.assigned;
import static io.millrace.coordinator.group.streams.StreamsShard.beat;
import static io.millrace.coordinator.group.streams.StreamsShard.error;
import static io.millrace.coordinator.group.streams.StreamsShard.join;
import static io.millrace.coordinator.group.streams.StreamsShard.owning;
import static io.millrace.coordinator.group.streams.StreamsShard.reading;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.group.streams.task.TaskAssignment;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.Subtopology;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Random histories of members that join, leave, crash and lose responses, while the coordinator
/// moves. No task ever runs twice, and in the end all run.
final class StreamsHistoryTest {
  private static final int SEEDS = 30 * Integer.getInteger("millrace.rounds", 1);
  private static final int STEPS = 250;
  private static final Subtopology STATELESS = reading("1", "u").build();

  private final StreamsShard streams = new StreamsShard();
  private final List<Client> clients = new ArrayList<>();
  private int ids;
  private int standbys;

  /// A member as Kafka's client behaves: it reports its tasks only when they have changed, or after
  /// an error.
  private final class Client {
    final String id = "m" + ++ids;
    final String process;
    final @Nullable String instanceId;
    int epoch;
    TaskAssignment running = TaskAssignment.EMPTY;
    TaskAssignment told = TaskAssignment.EMPTY;
    @Nullable TaskAssignment sent;

    Client(String process, @Nullable String instanceId) {
      this.process = process;
      this.instanceId = instanceId;
    }

    void heartbeat(boolean losesResponse) {
      var request =
          epoch == 0
              ? join(id, COUNT, STATELESS).processId(process)
              : running.equals(sent) ? beat(id, epoch) : owning(id, epoch, running);
      StreamsGroupHeartbeatResponse response = streams.heartbeat(request.instanceId(instanceId));
      sent = losesResponse ? null : running;
      if (losesResponse) {
        return;
      }
      assertThat(error(response))
          .isIn(ErrorCode.NONE, ErrorCode.FENCED_MEMBER_EPOCH, ErrorCode.UNKNOWN_MEMBER_ID);
      epoch = response.memberEpoch();
      if (error(response) != ErrorCode.NONE) {
        running = TaskAssignment.EMPTY;
        told = TaskAssignment.EMPTY;
      } else if (assigned(response) != null) {
        told = Objects.requireNonNull(assigned(response));
        // It starts new tasks at once, and takes its time to stop the others.
        if (told.containsAll(running)) {
          running = told;
        }
      }
    }
  }

  @Test
  void noTaskRunsTwiceAndAllRunInTheEnd() {
    for (long seed = 0; seed < SEEDS; seed++) {
      try {
        new StreamsHistoryTest().run(new SplittableRandom(seed));
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  private void run(SplittableRandom random) {
    streams.cluster.createTopic("u", 3);
    streams.cluster.maxCommandSteps = random.nextBoolean() ? 0 : 100_000;
    streams.set("streams.initial.rebalance.delay.ms", random.nextInt(2) * 3_000);
    streams.set("streams.assignment.interval.ms", random.nextInt(2) * 1_000);
    for (int step = 0; step < STEPS; step++) {
      step(random);
      assertNoTaskRunsTwice();
    }
    assertThat(streams.shard.replay().hardState()).isEqualTo(streams.shard.machine().hardState());
    for (int round = 0; round < 20; round++) {
      for (Client client : clients) {
        client.heartbeat(false);
        client.running = client.told;
        assertNoTaskRunsTwice();
      }
      streams.shard.advance(Duration.ofSeconds(4));
    }
    if (!clients.isEmpty()) {
      long processes = clients.stream().map(client -> client.process).distinct().count();
      assertThat(streams.group().state()).isEqualTo("Stable");
      assertThat(clients.stream().mapToInt(client -> client.running.active().size()).sum())
          .isEqualTo(4 + streams.cluster.image().topic("u").orElseThrow().partitionCount());
      assertThat(clients.stream().mapToLong(client -> client.running.standby().size()).sum())
          .isEqualTo(4 * Math.min(standbys, processes - 1));
    }
  }

  private void step(SplittableRandom random) {
    int choice = random.nextInt(100);
    if (clients.isEmpty() || (choice < 7 && clients.size() < 7)) {
      clients.add(new Client("p" + random.nextInt(4), random.nextBoolean() ? null : "i" + ids));
      return;
    }
    Client client = clients.get(random.nextInt(clients.size()));
    if (choice < 60) {
      client.heartbeat(random.nextInt(8) == 0);
    } else if (choice < 80) {
      client.running = client.told;
    } else if (choice < 85) {
      stop(client, random);
    } else if (choice < 87) {
      streams.shard.reload();
    } else if (choice < 89) {
      standbys = random.nextInt(3);
      streams.set("streams.num.standby.replicas", standbys);
    } else if (choice < 90) {
      streams.cluster.growTopic(
          "u", streams.cluster.image().topic("u").orElseThrow().partitionCount() + 1);
    } else {
      streams.shard.advance(Duration.ofMillis(random.nextInt(4_000)));
    }
  }

  private void stop(Client client, SplittableRandom random) {
    clients.remove(client);
    if (client.instanceId != null && random.nextBoolean()) {
      streams.heartbeat(beat(client.id, -2).instanceId(client.instanceId));
      clients.add(new Client(client.process, client.instanceId));
    } else if (random.nextInt(3) > 0) {
      streams.heartbeat(beat(client.id, -1).instanceId(client.instanceId));
    }
  }

  /// A member that was removed may still run tasks, but can no longer commit.
  private void assertNoTaskRunsTwice() {
    Set<Object> seen = new HashSet<>();
    for (Client client : clients) {
      if (client.epoch > 0 && streams.group().member(client.id) != null) {
        client
            .running
            .active()
            .forEach(task -> assertThat(seen.add(task)).as("%s is active once", task).isTrue());
        client
            .running
            .all()
            .forEach(
                task ->
                    assertThat(seen.add(client.process + task))
                        .as("%s is in its process once", task)
                        .isTrue());
      }
    }
  }
}

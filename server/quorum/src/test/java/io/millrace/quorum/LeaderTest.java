package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Tasks;
import io.millrace.metadata.log.MetadataLog.NotLeaderException;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftClientReply;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A leader on an engine that accepts entries and never reports their outcome, in simulated time.
class LeaderTest {
  private static final Duration MORE_THAN_THE_LIMIT = Leader.COMMIT_LIMIT.plusMillis(1);

  private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("node");
  private final Recorder recorder = new Recorder();
  private final FollowerDelivery handOver = new FollowerDelivery(recorder);
  private final SilentEngine engine = new SilentEngine();
  private final Leader leader = new Leader(host, handOver, engine);

  private static final class SilentEngine implements Leader.Engine {
    final List<ByteBuffer> entries = new ArrayList<>();
    final List<Integer> resignedFrom = new ArrayList<>();

    @Override
    public CompletableFuture<RaftClientReply> submit(ByteBuffer entry) {
      entries.add(entry);
      return new CompletableFuture<>();
    }

    @Override
    public void resign(int epoch) {
      resignedFrom.add(epoch);
    }
  }

  @BeforeEach
  void start() {
    handOver.start(host.tasks());
  }

  @AfterEach
  void close() {
    simulation.close();
  }

  private void append(int epoch, int count) {
    simulation.run(
        host,
        "append",
        () -> {
          try {
            for (int i = 0; i < count; i++) {
              leader.append(epoch, List.of(Recorder.record("r" + i)));
            }
          } catch (NotLeaderException e) {
            throw new AssertionError(e);
          }
        });
  }

  @Test
  void anEntryThatIsNotCommittedInTimeEndsTheLeadership() {
    leader.begin(3, 0, 0);
    simulation.runFor(MORE_THAN_THE_LIMIT.multipliedBy(3));
    assertThat(recorder.leadingEpoch()).isEqualTo(3);
    append(3, 1);
    simulation.runFor(Leader.COMMIT_LIMIT.minusMillis(1));
    assertThat(recorder.leadingEpoch()).isEqualTo(3);
    simulation.runFor(Duration.ofMillis(2));
    assertThat(recorder.leadingEpoch()).isEqualTo(-1);
    assertThat(engine.resignedFrom).containsExactly(3);
    assertThatThrownBy(() -> leader.append(3, List.of(Recorder.record("late"))))
        .isInstanceOf(NotLeaderException.class);
  }

  @Test
  void whoWaitsToAppendIsAnsweredAndTheNextEpochBeginsWithRoom() {
    leader.begin(3, 0, 0);
    List<String> answers = new ArrayList<>();
    Tasks.Task appending =
        host.tasks()
            .start(
                "append",
                () -> {
                  try {
                    while (true) {
                      leader.append(3, List.of(Recorder.record("r")));
                    }
                  } catch (NotLeaderException e) {
                    answers.add(String.valueOf(e.getMessage()));
                  }
                });
    simulation.runFor(Duration.ofSeconds(1));
    int room = engine.entries.size();
    assertThat(appending.isDone()).isFalse();
    simulation.runFor(MORE_THAN_THE_LIMIT);
    assertThat(answers).hasSize(1);

    leader.begin(4, 0, 0);
    append(4, room);
    simulation.runFor(Duration.ofSeconds(1));
    assertThat(engine.entries).hasSize(2 * room);
    assertThat(recorder.leadingEpoch()).isEqualTo(4);
    assertThat(recorder.violations()).isEmpty();
  }

  @Test
  void anEndMayBeNoticedBeforeItsBeginning() {
    leader.end(3);
    leader.begin(3, 0, 0);
    simulation.runFor(Duration.ofSeconds(1));
    assertThat(recorder.leadingEpoch()).isEqualTo(-1);
    assertThat(leader.endOffset()).isEqualTo(-1);
    leader.begin(4, 7, 0);
    simulation.runFor(Duration.ofSeconds(1));
    assertThat(recorder.leadingEpoch()).isEqualTo(4);
    assertThat(leader.endOffset()).isEqualTo(7);
  }
}

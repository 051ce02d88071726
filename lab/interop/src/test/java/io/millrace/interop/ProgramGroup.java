package io.millrace.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.checker.Guarantee;
import io.millrace.nodes.NodeProcess;
import java.util.ArrayList;
import java.util.List;

/// A group of external programs: members join, leave and are killed while records are written, and
/// the broker is killed too if the program tolerates that. Every record must be delivered, and no
/// partition may have two owners.
public final class ProgramGroup {
  static final int PARTITIONS = 6;

  /// Starts a member that subscribes to the topic in the group of the same name, and reports its
  /// partitions and records to the recorder.
  public interface Program {
    LineProcess start(String name, String topic, ClientRecorder recorder) throws Exception;
  }

  private record Member(String name, LineProcess process) {}

  private final NodeProcess broker;
  private final ClientRecorder recorder;
  private final Program program;
  private final String topic;
  private final List<Member> members = new ArrayList<>();

  public ProgramGroup(NodeProcess broker, ClientRecorder recorder, Program program, String topic) {
    this.broker = broker;
    this.recorder = recorder;
    this.program = program;
    this.topic = topic;
  }

  /// Runs the group, and checks what its members have read.
  ///
  /// @param killBroker whether the broker is killed too
  /// @param droppedByLeaving how many records a member may commit without processing them when it
  ///   leaves
  public void run(boolean killBroker, int droppedByLeaving) throws Exception {
    var clients = new KafkaClients(broker.bootstrap());
    clients.createTopic(topic, PARTITIONS);
    try (var numbers = new NumberStream(clients, topic, PARTITIONS, recorder)) {
      join("a");
      join("b");
      awaitShared();
      join("c");
      awaitShared();
      awaitDeliveries();
      if (killBroker) {
        broker.kill();
        broker.launch();
        broker.awaitReady();
        awaitDeliveries();
      }
      Member leaving = members.removeFirst();
      leaving.process().terminate();
      ended(leaving);
      awaitShared();
      Member killed = members.removeFirst();
      killed.process().kill();
      ended(killed);
      join("d");
      awaitShared();
      numbers.finish();
      await("every record came", () -> recorder.undeliveredCount() <= droppedByLeaving);
    } finally {
      members.forEach(member -> member.process().close());
    }
    assertThat(recorder.checkGroup(Guarantee.AT_LEAST_ONCE, droppedByLeaving)).isEmpty();
  }

  private void ended(Member member) {
    recorder.endedAll(member.name(), ClientRecorder.End.DIED, System.nanoTime());
  }

  private void join(String name) throws Exception {
    members.add(new Member(name, program.start(name, topic, recorder)));
  }

  private void awaitShared() throws Exception {
    List<String> names = members.stream().map(Member::name).toList();
    await(topic + " is shared by " + names, () -> recorder.isShared(topic, PARTITIONS, names));
  }

  private void awaitDeliveries() throws Exception {
    long before = recorder.deliveredCount();
    await("records come", () -> recorder.deliveredCount() > before + 1000);
  }

  private void await(String what, java.util.concurrent.Callable<Boolean> condition)
      throws Exception {
    try {
      KafkaClients.await(what, condition);
    } catch (AssertionError e) {
      var said = new StringBuilder(e.getMessage());
      said.append("; so far: ").append(recorder.checkGroup(Guarantee.AT_LEAST_ONCE));
      for (Member member : members) {
        said.append("\n").append(member.name()).append(" owns ");
        said.append(recorder.ownedBy(member.name())).append(" and said:\n");
        said.append(member.process().tail());
      }
      throw new AssertionError(said.toString(), e);
    }
  }
}

package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.host.jdk.JdkHost;
import io.millrace.metadata.Broker;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.node.RegisterBroker;
import io.millrace.metadata.controller.node.UnfenceBroker;
import io.millrace.metadata.controller.topic.CreateTopics;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three controllers over one log: commands are decided by the leader, and all hold the same image.
@Timeout(300)
@Tag("slow")
class ControllersTest {
  private final List<Throwable> failures = Collections.synchronizedList(new ArrayList<>());
  private final Host host = new JdkHost((task, failure) -> failures.add(failure));
  private final CuttableNetwork network = new CuttableNetwork(host.clock());
  private final Map<Integer, ControllerRuntime> runtimes = new TreeMap<>();

  @TempDir Path directory;

  private ControllerRuntime open(int id) throws Exception {
    QuorumSettings settings =
        new QuorumSettings(
            TestQuorum.voter(id),
            "cluster",
            directory.resolve("node" + id).resolve("quorum"),
            TestQuorum.voters(1, 2, 3),
            Duration.ofMillis(300),
            Duration.ofMillis(600),
            10);
    if (!RatisMetadataLog.isFormatted(host, settings)) {
      Files.createDirectories(directory.resolve("node" + id));
      RatisMetadataLog.format(host, settings);
    }
    RatisMetadataLog log = RatisMetadataLog.open(host, settings, network.from(id));
    network.attach(id, log);
    ControllerRuntime runtime = new ControllerRuntime(host, log, BrokerConfigs.read(Map.of()));
    runtimes.put(id, runtime);
    return runtime;
  }

  private ControllerRuntime runtime(int id) {
    return Objects.requireNonNull(runtimes.get(id));
  }

  private int leader() throws Exception {
    while (true) {
      for (Map.Entry<Integer, ControllerRuntime> each : runtimes.entrySet()) {
        if (each.getValue().isLeading()) {
          return each.getKey();
        }
      }
      assertThat(failures).isEmpty();
      host.clock().sleep(Duration.ofMillis(1));
    }
  }

  private void submit(Command<?> command) throws Exception {
    while (true) {
      try {
        runtime(leader()).submit(command, Deadline.NEVER);
        return;
      } catch (CommandFailedException e) {
        assertThat(e.error()).isEqualTo(ErrorCode.NOT_CONTROLLER);
      }
    }
  }

  private static Command<?> create(String topic) {
    return new CreateTopics(
        List.of(new CreateTopics.NewTopic(topic, 3, 1, List.of(), List.of())), false);
  }

  @Test
  void controllersAgreeOverAFailureOfTheLeader() throws Exception {
    List<Tasks.Task> starting = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      starting.add(host.tasks().startDedicated("start", open(id)::start));
    }
    for (Tasks.Task task : starting) {
      task.join();
    }
    submit(
        new RegisterBroker(
            1,
            new Uuid(7, 1),
            List.of(new Broker.Endpoint("PLAINTEXT", "host1", 9092, (short) 0)),
            Optional.empty(),
            List.of(new Uuid(9, 1))));
    long brokerEpoch = runtime(leader()).image().broker(1).orElseThrow().epoch();
    submit(new UnfenceBroker(1, brokerEpoch));
    for (int i = 0; i < 20; i++) {
      submit(create("before-" + i));
    }
    int first = leader();
    network.detach(first);
    runtime(first).close();
    runtimes.remove(first);
    for (int i = 0; i < 20; i++) {
      submit(create("after-" + i));
    }
    open(first).start();
    long offset = runtime(leader()).image().offset();
    for (ControllerRuntime runtime : runtimes.values()) {
      while (runtime.image().offset() < offset) {
        host.clock().sleep(Duration.ofMillis(1));
      }
    }
    for (ControllerRuntime runtime : runtimes.values()) {
      assertThat(runtime.image().topics().names()).hasSize(40);
      assertThat(runtime.image()).isEqualTo(runtime(leader()).image());
    }
    for (ControllerRuntime runtime : runtimes.values()) {
      runtime.close();
    }
    assertThat(failures).isEmpty();
  }
}

package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.BrokerServer;
import io.millrace.config.BrokerConfig;
import io.millrace.config.Machine;
import io.millrace.config.ServerProperties;
import io.millrace.host.jdk.JdkHost;
import io.millrace.main.AllFeatures;
import io.millrace.nodes.FreePorts;
import io.millrace.test.TestBroker;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// `millrace cluster check` against brokers in this process.
@Timeout(300)
final class ClusterCheckTest {
  private static final String AUTHORIZER =
      "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

  private record Result(int exitCode, String out, String err) {
    /// The line of a check in JSON.
    String of(String check) {
      return out.lines()
          .filter(line -> line.contains("\"check\":\"" + check + "\""))
          .findFirst()
          .orElseThrow(() -> new AssertionError(check + " is not in " + this));
    }

    void assertStatus(String status, String... checks) {
      for (String check : checks) {
        assertThat(of(check)).contains("\"status\":\"" + status + "\"");
      }
    }
  }

  private static Result run(TestBroker broker, String line) {
    return run(broker.bootstrap(), line);
  }

  private static Result run(String bootstrap, String line) {
    String[] words = (line + " -b " + bootstrap).split(" ", -1);
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    CommandLine command = Millrace.commandLine(List.of(words));
    command.setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
    ClientCommands.redirect(
        command, InputStream.nullInputStream(), OutputStream.nullOutputStream());
    return new Result(command.execute(words), out.toString(), err.toString());
  }

  private static void prepare(TestBroker broker, String line) {
    Result result = run(broker, line);
    assertThat(result.exitCode()).as(result.err()).isZero();
  }

  @Test
  void aSingleNodeIsToldWhatToChange() {
    try (TestBroker broker = TestBroker.start(Map.of("max.partitions.per.broker", "10"))) {
      prepare(broker, "topic create a -p 9 -c durability=replicated");
      Result text = run(broker, "cluster check");
      assertThat(text.exitCode()).as(text.err()).isOne();
      assertThat(text.out())
          .containsPattern("CRITICAL +replicas +replication factor 1: a\n.*replicate --factor 3")
          .containsPattern("WARNING +heap +broker 1 holds 9 of at most 10 replicas")
          .containsPattern("not checked +alerts")
          .contains("docs/production.md#replicas");
      Result json = run(broker, "cluster check --json");
      assertThat(json.out()).startsWith("[{").endsWith("}]\n");
      json.assertStatus(
          "failed", "brokers", "voters", "min-isr", "durability", "acls", "object-store");
      json.assertStatus("passed", "in-sync", "unclean-election", "tls", "log-directories");
      assertThat(json.of("open-files")).doesNotContain("not-checked");
      assertThat(run(broker, "cluster check --json -o yaml").err()).contains("cannot be combined");
    }
  }

  /// A `TestBroker` has one voter, so this test starts its nodes itself.
  @Test
  @Tag("slow")
  void threeVotersWithAclsPass(@TempDir Path folder) throws Exception {
    List<BrokerServer> nodes = threeVoters(folder);
    try (ExecutorService starting = Executors.newCachedThreadPool()) {
      // The first start needs all voters.
      List<Callable<Boolean>> starts = new ArrayList<>();
      for (BrokerServer node : nodes) {
        starts.add(
            () -> {
              node.start();
              return true;
            });
      }
      for (Future<Boolean> start : starting.invokeAll(starts)) {
        assertThat(start.get()).isTrue();
      }
      String bootstrap = nodes.getFirst().endpoints().getFirst().toString();
      // A broker learns a little later that the others serve, and a busy machine may fence one.
      Result ready = run(bootstrap, "cluster check -o jsonl");
      while (ready.exitCode() != 0
          && (ready.out().isEmpty()
              || ready.of("brokers").contains("failed")
              || ready.of("voters").contains("not-checked"))) {
        Thread.sleep(50);
        ready = run(bootstrap, "cluster check -o jsonl");
      }
      assertThat(ready.exitCode()).as(ready.out()).isZero();
      ready.assertStatus("passed", "voters", "topic-defaults", "racks", "tls", "acls", "heap");
      ready.assertStatus("failed", "object-store");
      assertThat(run(bootstrap, "cluster check --strict").exitCode()).isOne();
    } finally {
      for (BrokerServer node : nodes) {
        node.stop();
      }
    }
  }

  private static List<BrokerServer> threeVoters(Path folder) throws IOException {
    List<Integer> ports = List.of(FreePorts.next(), FreePorts.next(), FreePorts.next());
    List<BrokerServer> nodes = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      ServerProperties.Builder properties = ServerProperties.builder();
      Map.of(
              "node.id",
              "" + id,
              "broker.rack",
              "rack" + id,
              "log.dirs",
              folder.resolve("node" + id).toString(),
              "listeners",
              "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:" + ports.get(id - 1),
              "controller.quorum.voters",
              "1@127.0.0.1:%d,2@127.0.0.1:%d,3@127.0.0.1:%d"
                  .formatted(ports.get(0), ports.get(1), ports.get(2)),
              "controlled.shutdown.enable",
              "false",
              "authorizer.class.name",
              AUTHORIZER,
              "super.users",
              "User:ANONYMOUS",
              "default.replication.factor",
              "3",
              "min.insync.replicas",
              "2")
          .forEach((name, value) -> properties.put(name, value, "test"));
      Machine machine = new Machine(() -> "127.0.0.1", _ -> true, 64L << 20);
      nodes.add(
          new BrokerServer(
              new JdkHost((_, failure) -> failure.printStackTrace()),
              BrokerConfig.of(properties.build(), machine),
              AllFeatures.LIST));
    }
    return nodes;
  }

  @Test
  void nothingPassesForABrokerThatHasDied() {
    try (TestBroker broker = TestBroker.start(3, Map.of("min.insync.replicas", "2"))) {
      prepare(broker, "topic create a -p 3");
      run(broker, "cluster check -o jsonl").assertStatus("passed", "replicas", "min-isr", "tls");

      // The broker is fenced, or does not answer: its settings are unknown either way.
      broker.kill(3);
      run(broker, "cluster check -o jsonl").assertStatus("not-checked", "tls", "log-directories");
    }
  }

  @Test
  void whatAclsHideIsNotChecked(@TempDir Path store) {
    Map<String, String> settings =
        Map.of(
            "authorizer.class.name",
            AUTHORIZER,
            "allow.everyone.if.no.acl.found",
            "true",
            "remote.storage.url",
            "file:" + store);
    try (TestBroker broker = TestBroker.start(settings)) {
      prepare(broker, "topic create secret");
      prepare(broker, "acl add other read topic:secret");
      Result hidden = run(broker, "cluster check -o jsonl");
      hidden.assertStatus("not-checked", "replicas", "min-isr", "restore-rehearsal");
      hidden.assertStatus("failed", "acls");
      hidden.assertStatus("passed", "object-store");
      assertThat(hidden.of("replicas")).contains("topics that you may not describe: 1");
      assertThat(run(broker, "topic describe secret").err())
          .contains("docs/troubleshooting.md#authorization-fails");

      prepare(broker, "acl add other describe cluster");
      Result denied = run(broker, "cluster check -o jsonl");
      assertThat(denied.out()).doesNotContain("\"passed\"");
      assertThat(denied.of("tls")).contains("CLUSTER_AUTHORIZATION_FAILED");
    }
  }
}

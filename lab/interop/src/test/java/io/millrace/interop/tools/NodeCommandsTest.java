package io.millrace.interop.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.Shell;
import io.millrace.interop.TestCluster;
import io.millrace.nodes.FreePorts;
import io.millrace.nodes.NodeAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.DuplicateVoterException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands that add and remove nodes, when they are repeated and when a person runs them.
@Tag("interop")
final class NodeCommandsTest {
  @TempDir private Path folder;

  @Test
  void addVoterCanBeRepeatedButConflictsAreRefused() throws Exception {
    try (TestCluster cluster = TestCluster.millrace().create(folder)) {
      cluster.start();
      Shell shell = new Shell(folder, cluster.node(1).bootstrap());
      String add = "millrace cluster add-voter --voter ";
      // One of them is the leader.
      for (int id = 1; id <= 3; id++) {
        assertDone(
            shell.run(add + id + "@" + cluster.controllerAddress(id)),
            "node " + id + " keeps the metadata now");
      }
      assertRefused(
          shell.run(add + "2@" + cluster.controllerAddress(3)),
          "node 2 is a voter already, at " + cluster.controllerAddress(2));
      NodeAddress second = cluster.node(2).address();
      var endpoints =
          Set.of(new RaftVoterEndpoint("CONTROLLER", second.host(), second.controllerPort()));
      assertThatThrownBy(
              () -> cluster.admin().addRaftVoter(2, Uuid.randomUuid(), endpoints).all().get())
          .hasCauseInstanceOf(DuplicateVoterException.class);

      cluster.node(3).kill();
      BrokerProcessExtension.deleteRecursively(cluster.node(3).dataDirectory());
      cluster.node(3).launch();
      cluster.node(3).awaitEnd();
      assertRefused(
          shell.run(add + "3@" + cluster.controllerAddress(3)),
          "If its directory was lost, run 'millrace cluster remove-voter 3' first");

      assertDone(shell.run("millrace cluster remove-voter 3"), "voters left: 2");
      assertRefused(shell.run("millrace cluster remove-voter 3"), "node 3 is not a voter");
      assertRefused(shell.run("millrace cluster remove-voter 9"), "node 9 is not a voter");
    }
  }

  @Test
  void drainAndRemoveAskOnlyAtATerminal() throws Exception {
    try (TestCluster cluster = TestCluster.millrace().create(folder)) {
      cluster.start();
      cluster.createTopic("orders", List.of(List.of(3)), Map.of());
      Shell shell = new Shell(folder, cluster.node(1).bootstrap());
      String drain = "drain broker 3, moving 1 replica to other brokers";

      Shell.Result declined = atTerminal(shell, "drain 3", "yum update");
      assertThat(declined.exitCode()).isOne();
      assertThat(declined.out()).contains("This will " + drain + ". Continue? [y/N]");
      declined = atTerminal(shell, "remove 3", "");
      assertThat(declined.exitCode()).isOne();
      assertThat(declined.out())
          .contains("remove node 3 for good", drain, "voters left: 2", "[y/N]");
      assertThat(shell.run("millrace cluster status").out())
          .contains("3 voters, 3 brokers")
          .doesNotContain("draining");
      assertThat(atTerminal(shell, "drain 9", "y").out())
          .contains("there is no broker 9")
          .doesNotContain("[y/N]");

      assertDone(atTerminal(shell, "drain 3", "Yes"), "broker 3 holds nothing");
      assertDone(atTerminal(shell, "drain 3 --cancel", "n"), "takes replicas again");
      assertDone(shell.run("millrace cluster maintenance 3"), "3");
      assertDone(shell.run("millrace cluster drain 3 --cancel"), "its maintenance has ended");
      assertDone(atTerminal(shell, "drain 3 --yes", "n"), "broker 3 holds nothing");
      assertThat(shell.run("echo n | millrace cluster drain 3").out())
          .startsWith("broker 3 holds nothing")
          .hasLineCount(1);
      // The shell runs two commands, as a script does.
      assertDone(atTerminal(shell, "drain 3 && true", "n"), "broker 3 holds nothing");
      assertDone(atTerminal(shell, "remove 3", "y"), "node 3 is removed");
      assertDone(shell.run("millrace topic delete orders --yes"), "orders");
      assertDone(shell.run("millrace cluster remove-voter 2"), "voters left: 1");
      String add = "millrace cluster add-voter --voter 2@" + cluster.controllerAddress(2);
      Shell.Result removed =
          Question.confirmAfter(shell, "cluster remove 2", () -> shell.run(add).good());
      assertDone(removed, "node 2 is removed");
      assertThat(removed.out()).contains("voters left: 1");
      assertThat(removed.out()).contains("has their only replicas: orders");
    }
  }

  @Test
  void removeAndDrainNoticeWhatChangesWhileTheyAsk() throws Exception {
    try (TestCluster cluster = TestCluster.millrace().create(folder)) {
      cluster.start();
      cluster.node(3).stop();
      cluster.admin().unregisterBroker(3).all().get();
      Shell shell = new Shell(folder, cluster.node(1).bootstrap());

      Shell.Result refused =
          Question.confirmAfter(
              shell,
              "cluster remove 3",
              () -> {
                cluster.start(3);
                cluster.createTopic("orders", List.of(List.of(3)), Map.of());
                return shell.run("echo 'the only copy' | millrace produce orders");
              });

      assertThat(refused.exitCode()).as("%s", refused).isOne();
      assertThat(refused.out()).contains("node 3 has registered as a broker");
      assertDone(shell.run("millrace cluster status"), "3 voters, 3 brokers");
      assertDone(shell.run("millrace consume orders"), "the only copy");

      cluster.node(3).stop();
      refused =
          Question.confirmAfter(
              shell,
              "cluster remove 3",
              () -> {
                cluster.start(3);
                cluster.awaitWhole("orders");
                return true;
              });
      assertThat(refused.exitCode()).as("%s", refused).isOne();
      assertThat(refused.out()).contains("node 3 has started");

      Shell.Result askedAgain =
          Question.confirmAfter(
              shell, "cluster remove 3", () -> shell.run("millrace topic delete orders --yes"));
      assertThat(askedAgain.exitCode()).as("%s", askedAgain).isOne();
      assertThat(askedAgain.out()).containsSubsequence("[y/N]", "only replicas: orders", "[y/N]");
      assertDone(shell.run("millrace topic undelete orders"), "orders");

      Shell.Result drained =
          Question.confirmAfter(
              shell,
              "cluster drain 3",
              () -> {
                cluster.node(1).stop();
                cluster.start(1);
                cluster.awaitWhole("orders");
                return true;
              });
      assertDone(drained, "broker 3 holds nothing");

      askedAgain =
          Question.confirmAfter(
              shell, "cluster remove 3", () -> shell.run("millrace cluster remove-voter 2").good());
      assertThat(askedAgain.exitCode()).as("%s", askedAgain).isOne();
      assertThat(askedAgain.out()).containsSubsequence("voters left: 2", "voters left: 1", "[y/N]");
    }
  }

  @Test
  void removeSparesAControllerThatStartsWhileItAsks() throws Exception {
    TestCluster.Builder plan =
        TestCluster.millrace()
            .settingsByNode(
                node ->
                    node.id() == 3
                        ? Map.of(
                            "process.roles", "controller",
                            "listeners", "CONTROLLER://" + node.controller(),
                            "advertised.listeners", "CONTROLLER://" + node.controller())
                        : Map.of());
    try (TestCluster cluster = plan.create(folder)) {
      cluster.start();
      Shell shell = new Shell(folder, cluster.node(1).bootstrap());
      cluster.node(3).stop();
      awaitVoter(cluster, 3, silenceMs -> silenceMs > 5_000);

      Shell.Result refused =
          Question.confirmAfter(
              shell,
              "cluster remove 3",
              () -> {
                cluster.start(3);
                awaitVoter(cluster, 3, silenceMs -> silenceMs < 1_000);
                return true;
              });

      assertThat(refused.exitCode()).as("%s", refused).isOne();
      assertThat(refused.out()).contains("node 3 has started");
    }
  }

  /// Waits until the time since the leader has heard from a voter meets a condition.
  private static void awaitVoter(TestCluster cluster, int id, LongPredicate condition)
      throws Exception {
    while (true) {
      var voters = cluster.admin().describeMetadataQuorum().quorumInfo().get().voters();
      long newestMs =
          voters.stream().mapToLong(each -> each.lastFetchTimestamp().orElse(0)).max().orElse(0);
      if (voters.stream()
          .filter(each -> each.replicaId() == id)
          .anyMatch(each -> condition.test(newestMs - each.lastFetchTimestamp().orElse(0)))) {
        return;
      }
      Thread.sleep(200);
    }
  }

  @Test
  void removeDrainsABrokerThatLacksTheListenerOfTheCommand() throws Exception {
    String external = "127.0.0.1:" + FreePorts.next();
    TestCluster.Builder plan =
        TestCluster.millrace()
            .settingsByNode(node -> node.id() == 1 ? withListener(node, external) : Map.of());
    try (TestCluster cluster = plan.create(folder)) {
      cluster.start();
      cluster.createTopic("orders", List.of(List.of(3)), Map.of());
      Shell inside = new Shell(folder, cluster.node(1).bootstrap());
      Shell outside = new Shell(folder, external);
      assertDone(inside.run("echo 'the only copy' | millrace produce orders"), "");

      assertDone(outside.run("millrace cluster status"), "node 3 does not say whether");
      assertThat(atTerminal(outside, "remove 3", "n").out()).contains("moving 1 replica");
      assertDone(atTerminal(outside, "remove 3 --yes", "n"), "node 3 is removed");

      assertDone(inside.run("millrace consume orders"), "the only copy");
    }
  }

  private static Map<String, String> withListener(NodeAddress node, String address) {
    String forClients =
        "PLAINTEXT://%s:%d,EXTERNAL://%s".formatted(node.host(), node.port(), address);
    return Map.of(
        "listeners",
        forClients + ",CONTROLLER://" + node.controller(),
        "advertised.listeners",
        forClients,
        "inter.broker.listener.name",
        "PLAINTEXT",
        "listener.security.protocol.map",
        "PLAINTEXT:PLAINTEXT,EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT");
  }

  /// Runs a command at a pseudo-terminal, and types one line.
  private static Shell.Result atTerminal(Shell shell, String command, String typed)
      throws Exception {
    return shell.run(
        "SHELL=/bin/bash script -qec '\"$LAUNCHER\" cluster %s' /dev/null <<< '%s'"
            .formatted(command, typed));
  }

  private static void assertDone(Shell.Result result, String output) {
    assertThat(result.exitCode()).as("%s", result).isZero();
    assertThat(result.out()).contains(output);
  }

  private static void assertRefused(Shell.Result result, String error) {
    assertThat(result.exitCode()).as("%s", result).isOne();
    assertThat(result.err()).contains(error);
  }
}

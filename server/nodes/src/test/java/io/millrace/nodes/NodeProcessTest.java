package io.millrace.nodes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Uses shell scripts that behave like nodes.
@Timeout(300)
class NodeProcessTest {
  private static final String SERVES =
      "trap 'echo stopping; exit 3' TERM; echo \"$WORD\" ready; while :; do sleep 0.01; done";

  @TempDir Path folder;

  private NodeProcess node(int id, String script) {
    NodeProgram program =
        new NodeProgram(
            folder.resolve("data"),
            List.of("sh", "-c", "mkdir data"),
            List.of("sh", "-c", script),
            Map.of("WORD", "is"),
            line -> line.endsWith("ready"));
    return new NodeProcess(
        new NodeAddress(id, "127.0.0.1", 1, 2), program, folder, new NodeLog(log()));
  }

  private Path log() {
    return folder.resolve("node.log");
  }

  private String printed() throws IOException {
    return Files.readString(log()).replaceAll("(?m)^===.*\n", "");
  }

  /// Scripts find a node of `bin/millrace cluster up` this way.
  @Test
  void aNodeIsFoundByItsIdInAListOfProcesses() {
    List<NodeAddress> cluster = NodeAddress.free(3);
    for (NodeAddress address : cluster) {
      NodeProgram program =
          NodeProgram.millrace(Path.of("millrace"), folder, address.settings(cluster));
      assertThat(String.join(" ", program.command())).contains(" node.id=" + address.id() + " ");
    }
  }

  @Test
  void startsStopsAndStartsAgain() throws Exception {
    try (NodeProcess node = node(1, SERVES)) {
      assertThat(node.isReady()).isFalse();
      node.start();
      assertThat(node.isReady()).isTrue();
      assertThat(node.readyLine()).isEqualTo("is ready");
      assertThat(node.stop()).isEqualTo(3);
      assertThat(node.isRunning()).isFalse();
      node.launch(Map.of("WORD", "was"));
      node.awaitReady();
      node.kill();
      assertThat(printed()).isEqualTo("is ready\nstopping\nwas ready\n");
    }
  }

  @Test
  void nodeThatEndsEarlySaysWhy() throws Exception {
    try (NodeProcess node = node(2, "echo no disk >&2; exit 1")) {
      assertThatIOException()
          .isThrownBy(node::start)
          .withMessage("node 2 exited; its last lines:\nno disk");
    }
  }

  @Test
  void nodeThatEndedByItselfCannotBeKilled() throws Exception {
    try (NodeProcess node = node(1, "echo ready")) {
      node.launch();
      node.awaitEnd();
      assertThatIllegalStateException().isThrownBy(node::kill);
      node.killIfRunning();
    }
  }

  @Test
  @Tag("slow")
  void nodeThatTakesTooLongIsGivenUp() throws Exception {
    try (NodeProcess node = node(1, "trap '' QUIT; sleep 100")) {
      node.launch();
      assertThatIOException()
          .isThrownBy(() -> node.awaitReady(Duration.ofMillis(10)))
          .withMessageStartingWith("node 1 is not ready");
    }
  }

  @Test
  @Tag("slow")
  void pausedNodeIsStoppedUntilItIsResumed() throws Exception {
    try (NodeProcess node = node(1, SERVES)) {
      node.start();
      node.pause();
      awaitState(node, "T.*");
      node.resume();
      awaitState(node, "[^T].*");
      node.pause();
      node.kill();
    }
  }

  private static void awaitState(NodeProcess node, String pattern) throws Exception {
    String state;
    do {
      Process ps =
          new ProcessBuilder("ps", "-o", "stat=", "-p", Long.toString(node.handle().pid())).start();
      state = new String(ps.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
    } while (!state.matches(pattern));
  }

  @Test
  void clusterStopsAllNodesAtOnce() throws Exception {
    try (LocalCluster cluster = new LocalCluster(List.of(node(1, SERVES), node(2, SERVES)))) {
      cluster.launch();
      for (NodeProcess node : cluster.nodes()) {
        node.awaitReady();
      }
      assertThat(cluster.stop()).containsExactly(3, 3);
    }
  }

  @Test
  void addressesMakeTheSettingsOfACluster() {
    List<NodeAddress> three =
        List.of(
            new NodeAddress(1, "a", 10, 11),
            new NodeAddress(2, "b", 20, 21),
            new NodeAddress(3, "c", 30, 31));
    assertThat(NodeAddress.bootstrap(three)).isEqualTo("a:10,b:20,c:30");
    assertThat(three.get(1).settings(three))
        .containsOnly(
            Map.entry("node.id", "2"),
            Map.entry("controller.quorum.voters", "1@a:11,2@b:21,3@c:31"),
            Map.entry("listeners", "PLAINTEXT://b:20,CONTROLLER://b:21"),
            Map.entry("default.replication.factor", "3"),
            Map.entry("min.insync.replicas", "2"));
  }
}

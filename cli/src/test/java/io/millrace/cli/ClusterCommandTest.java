package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.test.TestBroker;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// `millrace cluster` in this process.
final class ClusterCommandTest {
  @TempDir private Path folder;

  private record Result(int exitCode, String out, String err) {}

  private static Result run(String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    CommandLine command = Millrace.commandLine(List.of(arguments));
    command.setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
    return new Result(command.execute(arguments), out.toString(), err.toString());
  }

  private static ServerSocket listener() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  }

  /// A cluster's data fixes its ports, so a failed first start must leave none behind.
  @Test
  void aPortInUseIsNamedBeforeAnythingIsWritten() throws Exception {
    Path data = folder.resolve("data");
    try (ServerSocket other = listener()) {
      int port = other.getLocalPort();
      Result result = run("cluster", "up", "--port", "" + port, "--data", data.toString());
      assertThat(result.exitCode()).isEqualTo(1);
      assertThat(result.err()).contains("port " + port + " cannot be used (");
    }
    assertThat(data).doesNotExist();
  }

  /// The metrics of the nodes have ports above those of the controllers.
  @Test
  void aPortThatLeavesTooFewIsRefused() {
    Path data = folder.resolve("data");
    for (int port : new int[] {0, 65_222}) {
      Result result =
          run("cluster", "up", "--brokers", "3", "--port", "" + port, "--data", data.toString());
      assertThat(result.exitCode()).isEqualTo(1);
      assertThat(result.err()).contains("from " + port + " on there are not enough ports");
    }
  }

  /// Operators often check the status because a node is down.
  @Test
  void statusAsksTheFirstNodeThatAnswers() throws Exception {
    int closed;
    try (ServerSocket gone = listener()) {
      closed = gone.getLocalPort();
    }
    try (TestBroker broker = TestBroker.start()) {
      Result result =
          run(
              "cluster",
              "status",
              "--bootstrap",
              "127.0.0.1:" + closed + ", " + broker.bootstrap() + ",");
      assertThat(result.exitCode()).as(result.err()).isZero();
      assertThat(result.out()).contains("1 brokers", broker.bootstrap());
    }
  }

  /// With `LANG=C`, that goes for every path with an umlaut.
  @Test
  void whatIsNoPathIsNamed() {
    Result result = run("cluster", "up", "--data", "a\0b");
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err()).contains("--data: ", "is not a path").hasLineCount(1);
  }

  @Test
  void anAddressIsNeeded() {
    assertThat(run("cluster", "status", "--bootstrap", ",").err())
        .contains("--bootstrap: no address was given");
  }
}

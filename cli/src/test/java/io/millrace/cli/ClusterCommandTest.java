package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Net;
import io.millrace.protocol.message.ApiKey;
import io.millrace.test.TestBroker;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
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

  @Test
  void addVoterAsksAnotherNodeIfOneDiesDuringTheRequest() throws Exception {
    try (TestBroker broker = TestBroker.start();
        ServerSocket dying = listener()) {
      int port = Net.Endpoint.parse(broker.bootstrap()).port();
      Thread.startVirtualThread(() -> relayUntilAddVoter(dying, port));
      String both = "127.0.0.1:" + dying.getLocalPort() + "," + broker.bootstrap();
      String voter = "--voter=1@" + broker.bootstrap();
      Result direct = run("cluster", "add-voter", voter, "--bootstrap", broker.bootstrap());

      Result result = run("cluster", "add-voter", voter, "--bootstrap", both);

      assertThat(result.exitCode()).isEqualTo(direct.exitCode());
      assertThat(result.err())
          .contains("closed the connection; trying again")
          .endsWith(direct.err().replace("millrace: ", ""));
    }
  }

  private static void relayUntilAddVoter(ServerSocket listener, int port) {
    try (Socket client = listener.accept();
        Socket broker = new Socket(listener.getInetAddress(), port)) {
      Thread.startVirtualThread(() -> relayUntilAddVoter(listener, port));
      for (byte[] request = readFrame(client);
          ByteBuffer.wrap(request).getShort(Integer.BYTES) != ApiKey.ADD_RAFT_VOTER.id();
          request = readFrame(client)) {
        broker.getOutputStream().write(request);
        client.getOutputStream().write(readFrame(broker));
      }
    } catch (IOException _) {
      // The client or the test has closed its end.
    }
  }

  private static byte[] readFrame(Socket from) throws IOException {
    DataInputStream in = new DataInputStream(from.getInputStream());
    int size = in.readInt();
    return ByteBuffer.allocate(Integer.BYTES + size).putInt(size).put(in.readNBytes(size)).array();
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

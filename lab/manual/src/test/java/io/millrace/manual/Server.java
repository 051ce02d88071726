package io.millrace.manual;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The server or local cluster that runs in the reader's other terminal.
final class Server {
  private static final Pattern COMMAND = Pattern.compile("bin/millrace (server|cluster up)\\b");

  /// The default ports of a server, and of a local cluster with its controllers.
  private static final List<Integer> PORTS =
      List.of(9092, 9093, 9094, 9192, 9193, 9194, 9404, 9405, 9406);

  private final Shell shell;
  private @Nullable Job job;

  Server(Shell shell) {
    this.shell = shell;
  }

  static boolean isStartedBy(String command) {
    return COMMAND.matcher(command).lookingAt();
  }

  /// Returns what the command has printed when it is ready.
  String start(String command) throws IOException, InterruptedException {
    if (job != null) {
      throw new AssertionError("needs the ports of the server that the page has started before");
    }
    requireFreePorts();
    job = shell.start(command, "");
    job.awaitOutput(command.contains("cluster up") ? "cluster is ready" : "millrace is ready");
    return job.output();
  }

  void stop() throws IOException, InterruptedException {
    if (job != null && job.isRunning()) {
      job.stop();
    }
    job = null;
  }

  /// The pages use the default addresses. With a developer's own broker there, their commands would
  /// change its topics.
  static void requireFreePorts() throws IOException {
    for (int port : PORTS) {
      requireFree(port);
    }
  }

  /// Binds the port, since connecting would already disturb its owner.
  static void requireFree(int port) throws IOException {
    // On macOS a listener at all addresses does not hinder one at a single address.
    for (String host : List.of("0.0.0.0", "127.0.0.1", "::1")) {
      InetAddress address = InetAddress.getAllByName(host)[0];
      if (canBind(address, 0) && !canBind(address, port)) {
        throw new BindException(
            "The manual's commands need port " + port + ", which is in use. Stop what uses it.");
      }
    }
  }

  private static boolean canBind(InetAddress address, int port) throws IOException {
    try (var socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(address, port));
      return true;
    } catch (SocketException _) {
      return false;
    }
  }
}

package io.millrace.cli;

import io.millrace.nodes.NodeAddress;
import io.millrace.nodes.NodeProcess;
import io.millrace.nodes.NodeProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Runs the most common commands to train their own AOT cache. The server's cache has five times as
/// many classes, and takes longer to load. Started by `bin/millrace aot-cache`.
final class CommandTraining {
  private CommandTraining() {}

  /// Arguments: a data directory that does not exist yet, and the command that starts Millrace.
  public static void main(String[] args) throws IOException, InterruptedException {
    NodeAddress address = NodeAddress.free(1).getFirst();
    List<String> server = new ArrayList<>(List.of(args).subList(1, args.length));
    server.addAll(List.of("server", "--data", args[0], "--set", "http.listeners="));
    server.addAll(List.of("--set", "listeners=PLAINTEXT://" + address.bootstrap()));
    NodeProgram program =
        new NodeProgram(
            Path.of(args[0]),
            List.of(),
            server,
            Map.of(),
            line -> line.startsWith("millrace is ready"));
    try (NodeProcess node = new NodeProcess(address, program, Path.of("."), _ -> {})) {
      node.start();
      run(node.bootstrap(), Path.of(args[0] + "-lines"));
    }
    System.exit(Millrace.OK);
  }

  private static void run(String bootstrap, Path lines) throws IOException {
    Files.write(lines, List.of("{\"key\": \"a\", \"value\": \"b\"}"));
    for (List<String> command :
        List.of(
            List.of("--version"),
            List.of("--help"),
            List.of("completion"),
            List.of("completion", "fish"),
            List.of("topic", "create", "commands"),
            List.of("topic", "list", "--sizes"),
            List.of("topic", "describe", "commands"),
            List.of("produce", "commands", "-i", "jsonl", lines.toString()),
            List.of("consume", "commands", "-o", "jsonl"),
            List.of("consume", "commands", "-g", "readers"),
            List.of("group", "list"),
            List.of("group", "lag", "readers"))) {
      List<String> full = new ArrayList<>(command);
      if (!command.getFirst().startsWith("-") && !command.getFirst().equals("completion")) {
        full.addAll(List.of("--bootstrap", bootstrap));
      }
      int exitCode = Millrace.run(full);
      if (exitCode != Millrace.OK) {
        System.err.println(command + " ended with " + exitCode);
      }
    }
  }
}

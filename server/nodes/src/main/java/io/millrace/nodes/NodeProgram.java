package io.millrace.nodes;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The program of a node, with everything that it needs to start.
///
/// @param data the data directory
/// @param formatCommand creates the data directory; empty if the node does that itself
/// @param environment additional environment variables
/// @param isReadyLine whether a line of output reports that the node is ready
public record NodeProgram(
    Path data,
    List<String> formatCommand,
    List<String> command,
    Map<String, String> environment,
    Predicate<String> isReadyLine) {
  private static final String WEB_ADDRESS = "http.listeners";

  /// Millrace, started the way users start it, but without the default metrics address, on which
  /// nodes on the same machine would collide.
  ///
  /// @param launcher `bin/millrace`
  /// @param settings names from `server.properties` with values
  public static NodeProgram millrace(Path launcher, Path data, Map<String, String> settings) {
    NodeProgram program = millraceWithDefaults(launcher, data, settings);
    return settings.containsKey(WEB_ADDRESS)
        ? program
        : program.with(List.of("--set", WEB_ADDRESS + "="));
  }

  /// Like [#millrace], with the default address for metrics.
  public static NodeProgram millraceWithDefaults(
      Path launcher, Path data, Map<String, String> settings) {
    List<String> command = new ArrayList<>(List.of(launcher.toString(), "server"));
    if (!settings.containsKey("log.dirs")) {
      command.addAll(List.of("--data", data.toString()));
    }
    settings.forEach((name, value) -> command.addAll(List.of("--set", name + "=" + value)));
    return new NodeProgram(
        data, List.of(), command, Map.of(), line -> line.startsWith("millrace is ready"));
  }

  /// This program with additional arguments.
  public NodeProgram with(List<String> arguments) {
    List<String> all = new ArrayList<>(command);
    all.addAll(arguments);
    return new NodeProgram(data, formatCommand, all, environment, isReadyLine);
  }

  /// This program, started through another command such as `nsenter`, and with additional
  /// environment variables.
  public NodeProgram within(List<String> prefix, Map<String, String> more) {
    List<String> all = new ArrayList<>(prefix);
    all.addAll(command);
    return new NodeProgram(data, formatCommand, all, more, isReadyLine);
  }
}

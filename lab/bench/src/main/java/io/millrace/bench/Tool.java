package io.millrace.bench;

import io.millrace.bench.peer.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A command-line program that has run in a process of its own.
///
/// @param exitCode the exit code of the program
/// @param output its standard output
/// @param errors its standard error
public record Tool(int exitCode, String output, String errors) {
  /// The time limit for a run. After that the program is killed.
  private static final long LIMIT_SECONDS = 600;

  /// Runs one of Apache Kafka's tools with Kafka's own libraries.
  public static Tool kafka(Repository repository, String mainClass, List<String> arguments)
      throws IOException, InterruptedException {
    return java(repository.kafkaClassPath(), mainClass, arguments, List.of("-Xmx512M"));
  }

  /// Runs a client of this module with the same libraries as Kafka's tools.
  static Tool client(Repository repository, Class<?> mainClass, List<String> arguments)
      throws IOException, InterruptedException {
    String classPath =
        repository.root().resolve("lab/bench/target/classes") + ":" + repository.kafkaClassPath();
    return java(classPath, mainClass.getName(), arguments, List.of("-Xmx512M"));
  }

  /// The command that runs a client of this module with the libraries of this JVM.
  static List<String> ownClientCommand(Class<?> mainClass, List<String> arguments) {
    return javaCommand(
        System.getProperty("java.class.path"),
        mainClass.getName(),
        arguments,
        List.of("-Xmx512M", "--enable-native-access=ALL-UNNAMED"));
  }

  private static Tool java(
      String classPath, String mainClass, List<String> arguments, List<String> flags)
      throws IOException, InterruptedException {
    return run(javaCommand(classPath, mainClass, arguments, flags));
  }

  private static List<String> javaCommand(
      String classPath, String mainClass, List<String> arguments, List<String> flags) {
    var allFlags = new ArrayList<>(flags);
    allFlags.add("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");
    var command = new ArrayList<>(Repository.javaCommand(classPath, allFlags, mainClass));
    command.addAll(arguments);
    return command;
  }

  /// Runs any program with empty standard input.
  public static Tool run(List<String> command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).start();
    process.getOutputStream().close();
    var errors = new StringBuilder();
    Thread errorReader = Thread.ofVirtual().start(() -> drain(process, errors));
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new IOException("did not end within " + LIMIT_SECONDS + " s: " + command);
    }
    errorReader.join();
    return new Tool(process.exitValue(), output, errors.toString());
  }

  private static void drain(Process process, StringBuilder into) {
    try {
      into.append(new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException e) {
      into.append("(").append(e.getMessage()).append(")");
    }
  }

  /// Returns this run, or throws if it failed.
  public Tool orFail() throws IOException {
    if (exitCode != 0) {
      throw new IOException("exit code " + exitCode + "\n" + output + "\n" + errors);
    }
    return this;
  }
}

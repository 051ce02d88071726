package io.millrace.broker;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// A simulator program in its own JVM, with logging off.
///
/// @param flags of the JVM; they override the defaults
/// @param classes override those on the class path; null if there are none
record SimulatedJvm(
    List<String> flags, @Nullable Path classes, Class<?> program, List<String> arguments)
    implements Callable<List<String>> {

  /// Runs as many at a time as there are processors. Returns the lines that each has printed.
  static List<List<String>> runAll(List<SimulatedJvm> programs) throws InterruptedException {
    int most = Math.max(2, Runtime.getRuntime().availableProcessors());
    try (ExecutorService pool = Executors.newFixedThreadPool(most)) {
      List<List<String>> printed = new ArrayList<>();
      for (Future<List<String>> each : pool.invokeAll(programs)) {
        printed.add(each.get());
      }
      return printed;
    } catch (ExecutionException e) {
      throw new AssertionError(e.getCause());
    }
  }

  /// The lines that it has printed when it ends.
  @Override
  public List<String> call() throws IOException, InterruptedException {
    // A test timeout can interrupt the wait when the output goes to a file, but not a read from a
    // pipe.
    Path output = Files.createTempFile(program.getSimpleName(), ".txt");
    Process process =
        new ProcessBuilder(command())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      process.waitFor();
      return Files.readAllLines(output);
    } finally {
      process.destroyForcibly();
      Files.delete(output);
    }
  }

  private List<String> command() {
    String classPath = System.getProperty("java.class.path");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("--add-opens", "java.base/java.lang=ALL-UNNAMED"));
    command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "-Djdk.trackAllThreads=false"));
    command.add("-Xmx1g");
    // Silences SLF4J's warning if there is no logger, and the logger if there is one.
    command.add("-Dslf4j.internal.verbosity=ERROR");
    command.add("-Dorg.slf4j.simpleLogger.defaultLogLevel=off");
    command.addAll(
        List.of("-cp", classes == null ? classPath : classes + File.pathSeparator + classPath));
    command.addAll(flags);
    command.add(program.getName());
    command.addAll(arguments);
    return command;
  }
}

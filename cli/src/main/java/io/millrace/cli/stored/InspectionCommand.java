package io.millrace.cli.stored;

import io.millrace.schema.text.Printable;
import io.millrace.storage.offline.LogInspection;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// A command that reads the log directory of a stopped broker and prints what it finds.
abstract class InspectionCommand implements Callable<Integer> {
  private final int unreadable;

  @SuppressWarnings("NullAway.Init") // set by picocli
  @Spec
  private CommandSpec spec;

  @SuppressWarnings("NullAway.Init") // set by picocli
  @Parameters(
      paramLabel = "DIR",
      description = "A directory of log.dirs, or the directory of one partition.")
  private String directory;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      description = "table (default), or jsonl: an object of JSON in each line.")
  Output output = Output.table;

  /// @param unreadable the exit code if the directory cannot be read
  InspectionCommand(int unreadable) {
    this.unreadable = unreadable;
  }

  /// Prints what is asked for, and returns the exit code.
  abstract int run(StoppedDirectory stopped, LogInspection inspection, PrintWriter out)
      throws IOException;

  @Override
  public final Integer call() {
    PrintWriter out = commandLine().getOut();
    try (StoppedDirectory stopped = StoppedDirectory.at(directory);
        LogInspection inspection = stopped.inspect()) {
      return run(stopped, inspection, out);
    } catch (IOException e) {
      out.flush();
      commandLine().getErr().println("millrace: " + Printable.text(reason(e)));
      return unreadable;
    }
  }

  final CommandLine commandLine() {
    return spec.commandLine();
  }

  static String reason(IOException e) {
    String message = e.getMessage();
    return message == null ? e.getClass().getSimpleName() : message;
  }
}

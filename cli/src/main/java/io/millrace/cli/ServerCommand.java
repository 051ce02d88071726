package io.millrace.cli;

import io.millrace.cli.text.Summary;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace server` as picocli sees it: the text of `--help`, and the error messages.
/// [ServerOptions] parses valid command lines; a test checks that the two agree.
@Command(
    name = "server",
    description = Summary.SERVER,
    mixinStandardHelpOptions = true,
    versionProvider = MillraceCommand.Version.class,
    exitCodeOnInvalidInput = Millrace.FAILED,
    exitCodeOnExecutionException = Millrace.BUG)
final class ServerCommand implements Callable<Integer> {
  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Settings, one name=value a line, with Kafka's names (server.properties).")
  private @Nullable String config;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Data directory; created if missing. Default: log.dirs, MILLRACE_DATA, ./millrace-data.")
  private @Nullable String data;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description = "One setting; overrides the file. May be repeated.")
  private List<String> settings = new ArrayList<>();

  @Option(
      names = "--heap",
      paramLabel = "SIZE",
      description =
          "Maximum heap, such as 512m or 2g (read by bin/millrace). Default: a quarter of the memory.")
  private @Nullable String heap;

  @Override
  public Integer call() {
    return ServerProcess.run(options());
  }

  ServerOptions options() {
    return new ServerOptions(config, data, settings, heap);
  }
}

package io.millrace.bench;

import io.millrace.bench.mirror.MirrorCommand;
import io.millrace.bench.store.StoreCommand;
import io.millrace.bench.tables.TablesCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/// The command line of the benchmarks.
@Command(
    name = "bench",
    description = "Measures Millrace.",
    subcommands = {
      CompareCommand.class,
      ChartCommand.class,
      StoreCommand.class,
      MirrorCommand.class,
      TablesCommand.class
    },
    mixinStandardHelpOptions = true)
public final class Bench {
  private Bench() {}

  public static void main(String[] args) {
    System.exit(
        new CommandLine(new Bench()).setCaseInsensitiveEnumValuesAllowed(true).execute(args));
  }
}

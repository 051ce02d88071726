package io.millrace.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Draws the [Chart] from the samples of earlier comparisons.
@Command(
    name = "chart",
    description = "Draws the records/s of the shapes from earlier results, as SVG.",
    mixinStandardHelpOptions = true)
final class ChartCommand implements Callable<Integer> {
  @Parameters(
      arity = "1..*",
      paramLabel = "RESULTS",
      description = "Files of JSON lines from compare. The chart has the medians over all of them.")
  private List<Path> files = List.of();

  @Option(
      names = "--chart",
      required = true,
      paramLabel = "FILE",
      description = "The SVG file to write.")
  private Path chart = Path.of("");

  @Override
  public Integer call() throws IOException {
    for (Path file : files) {
      if (!Files.isRegularFile(file)) {
        System.err.println(file + " is not a file. Results are in lab/bench/target/results.");
        return 2;
      }
    }
    Results results;
    try {
      results = Results.read(files);
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage());
      return 2;
    }
    if (!Chart.hasData(results)) {
      System.err.println("No shape was measured in " + files + ". Run compare --only shapes.");
      return 2;
    }
    Chart.write(results, chart);
    return 0;
  }
}

package io.millrace.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Draws a [Chart] from the samples of earlier comparisons.
@Command(
    name = "chart",
    description = "Draws the records/s or latencies of the shapes from earlier results, as SVG.",
    mixinStandardHelpOptions = true)
final class ChartCommand implements Callable<Integer> {
  @Parameters(
      arity = "1..*",
      paramLabel = "RESULTS",
      description = "Files of JSON lines from compare. The chart has the medians over all of them.")
  private List<Path> files = List.of();

  @Mixin private ChartOptions charts = new ChartOptions();

  @Override
  public Integer call() throws IOException {
    if (charts.files().isEmpty()) {
      System.err.println("No chart is named. Add --chart FILE or --latency-chart FILE.");
      return 2;
    }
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
    for (var chart : charts.files().entrySet()) {
      if (!chart.getKey().hasData(results)) {
        System.err.printf(
            "No shape for %s was measured in %s. Run compare --only shapes.%n",
            chart.getValue(), files);
        return 2;
      }
      chart.getKey().write(results, chart.getValue());
    }
    return 0;
  }
}

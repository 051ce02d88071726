package io.millrace.bench;

import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that ask for charts, which `compare` and `chart` share.
final class ChartOptions {
  @Option(
      names = "--chart",
      paramLabel = "FILE",
      description = "Writes the records/s of the shapes as an SVG bar chart.")
  private @Nullable Path throughput;

  @Option(
      names = "--latency-chart",
      paramLabel = "FILE",
      description = "Writes the latency percentiles of steady and pipeline as an SVG bar chart.")
  private @Nullable Path latency;

  /// The charts that are asked for, each with its file.
  Map<Chart, Path> files() {
    var files = new EnumMap<Chart, Path>(Chart.class);
    if (throughput != null) {
      files.put(Chart.THROUGHPUT, throughput);
    }
    if (latency != null) {
      files.put(Chart.LATENCY, latency);
    }
    return files;
  }

  /// Says why these shapes are not enough for the charts, before the time for measuring is spent.
  Optional<String> problemWith(List<Shape> shapes) {
    if (throughput != null && shapes.isEmpty()) {
      return Optional.of("--chart draws the shapes, and none is selected. Add --only shapes.");
    }
    if (latency != null && shapes.stream().noneMatch(Shape::isForLatency)) {
      return Optional.of("--latency-chart draws steady and pipeline. Add one of them to --only.");
    }
    return Optional.empty();
  }
}

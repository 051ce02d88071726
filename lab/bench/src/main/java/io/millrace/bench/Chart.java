package io.millrace.bench;

import io.millrace.bench.raw.Percentile;
import io.millrace.bench.svg.BarChart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The bar charts of the medians of each [Shape] and broker.
enum Chart {
  THROUGHPUT,
  LATENCY;

  /// Whether the results have anything that this chart shows.
  boolean hasData(Results results) {
    return !legend(results, measures()).isEmpty();
  }

  void write(Results results, Path file) throws IOException {
    Files.createDirectories(file.toAbsolutePath().getParent());
    Files.writeString(file, of(results));
  }

  String of(Results results) {
    List<BarChart.Series> legend = legend(results, measures());
    return switch (this) {
      case THROUGHPUT -> drawThroughput(results, legend);
      case LATENCY -> drawLatency(results, legend);
    };
  }

  private List<Measure> measures() {
    return switch (this) {
      case THROUGHPUT -> Arrays.stream(Shape.values()).map(Shape::throughput).toList();
      case LATENCY ->
          Arrays.stream(Shape.values()).flatMap(shape -> latencies(shape).stream()).toList();
    };
  }

  private static List<Measure> latencies(Shape shape) {
    return shape.isForLatency()
        ? Arrays.stream(Percentile.values()).map(shape::latency).toList()
        : List.of();
  }

  private static String drawThroughput(Results results, List<BarChart.Series> legend) {
    var chart =
        new BarChart(
            "Records per second, by shape of traffic",
            "Longer is better. Each shape has its own scale.",
            legend);
    for (Shape shape : Shape.values()) {
      chart.addGroup(
          shape.id() + (shape.hasRate() ? " (fixed rate)" : ""), bars(results, shape.throughput()));
    }
    return chart.toSvg();
  }

  private static String drawLatency(Results results, List<BarChart.Series> legend) {
    var chart =
        new BarChart(
            "Latency in milliseconds, from the scheduled send time",
            "Shorter is better. Each percentile has its own scale.",
            legend);
    for (Shape shape : Shape.values()) {
      if (legend(results, latencies(shape)).isEmpty()) {
        continue;
      }
      String end = shape.isEndToEnd() ? "read" : "acknowledged";
      long bytes = shape.producers().bytesPerSecond();
      String rate = bytes < 1_000_000 ? bytes / 1000 + " kB/s" : bytes / 1_000_000 + " MB/s";
      chart.addHeading(shape.id() + ": " + rate + ", until a record is " + end);
      for (Percentile percentile : Percentile.values()) {
        chart.addGroup(percentile.label(), bars(results, shape.latency(percentile)));
      }
    }
    return chart.toSvg();
  }

  private static List<BarChart.Bar> bars(Results results, Measure measure) {
    var bars = new ArrayList<BarChart.Bar>();
    for (BrokerKind broker : BrokerKind.values()) {
      results
          .median(broker, measure)
          .ifPresent(
              value -> bars.add(new BarChart.Bar(series(broker), value, measure.format(value))));
    }
    return bars;
  }

  /// The brokers that have any of these measures.
  private static List<BarChart.Series> legend(Results results, List<Measure> measures) {
    return Arrays.stream(BrokerKind.values())
        .filter(
            broker -> measures.stream().anyMatch(each -> results.median(broker, each).isPresent()))
        .map(Chart::series)
        .toList();
  }

  private static BarChart.Series series(BrokerKind broker) {
    return new BarChart.Series(broker.title().replace("`", ""), color(broker));
  }

  /// The colors of Okabe and Ito, which color-blind readers can tell apart.
  private static String color(BrokerKind broker) {
    return switch (broker) {
      case MILLRACE_FSYNC -> "#0072b2";
      case MILLRACE_REPLICATED -> "#56b4e9";
      case MILLRACE_NO_JOURNAL -> "#009e73";
      case MILLRACE_BEFORE -> "#cc79a7";
      case KAFKA -> "#e69f00";
      case KAFKA_FLUSH -> "#d55e00";
    };
  }
}

package io.millrace.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// The median throughput of each [Shape] and broker as an SVG bar chart.
///
/// Each shape has a scale of its own, because their throughputs differ by orders of magnitude. The
/// chart has an opaque background, so that it is readable on light and dark pages.
final class Chart {
  private static final int WIDTH = 720;
  private static final int MARGIN = 16;
  private static final int BAR_LEFT = 200;
  private static final int LONGEST_BAR = 410;
  private static final int ROW = 18;
  private static final int BAR_HEIGHT = 14;
  private static final int BASELINE = 12;
  private static final int GAP = 10;
  private static final String TITLE = "Records per second, by shape of traffic";

  private final Results results;
  private final StringBuilder body = new StringBuilder();
  private int top = MARGIN;

  private Chart(Results results) {
    this.results = results;
  }

  /// Whether the results have a throughput of any shape.
  static boolean hasData(Results results) {
    return !brokers(results, List.of(Shape.values())).isEmpty();
  }

  static void write(Results results, Path file) throws IOException {
    Files.createDirectories(file.toAbsolutePath().getParent());
    Files.writeString(file, of(results));
  }

  static String of(Results results) {
    return new Chart(results).draw();
  }

  private String draw() {
    add("<text x=\"%d\" y=\"%d\" font-weight=\"bold\">%s</text>", MARGIN, top + BASELINE, TITLE);
    top += ROW;
    text(MARGIN, "Longer is better. Each shape has its own scale.");
    top += ROW + GAP;
    for (BrokerKind broker : brokers(results, List.of(Shape.values()))) {
      bar(BAR_LEFT, BAR_HEIGHT, broker, name(broker));
    }
    for (Shape shape : Shape.values()) {
      drawShape(shape);
    }
    int height = top + MARGIN;
    return String.format(
        Locale.ROOT,
        """
        <svg xmlns="http://www.w3.org/2000/svg" role="img" width="%1$d" height="%2$d" \
        viewBox="0 0 %1$d %2$d" font-family="sans-serif" font-size="13" fill="#1f2328">
        <title>%3$s</title>
        <rect width="%1$d" height="%2$d" rx="6" fill="#ffffff"/>
        %4$s</svg>
        """,
        WIDTH,
        height,
        TITLE,
        body);
  }

  private void drawShape(Shape shape) {
    List<BrokerKind> brokers = brokers(results, List.of(shape));
    if (brokers.isEmpty()) {
      return;
    }
    top += GAP;
    text(MARGIN, shape.id() + (shape.hasRate() ? " (fixed rate)" : ""));
    double most = brokers.stream().mapToDouble(each -> throughput(each, shape)).max().orElseThrow();
    for (BrokerKind broker : brokers) {
      double value = throughput(broker, shape);
      int width = (int) Math.max(1, Math.round(LONGEST_BAR * value / most));
      bar(BAR_LEFT, width, broker, shape.throughput().format(value));
    }
  }

  private double throughput(BrokerKind broker, Shape shape) {
    return results.median(broker, shape.throughput()).orElseThrow();
  }

  /// Draws a bar with a label to its right, and moves to the next row.
  private void bar(int left, int width, BrokerKind broker, String label) {
    add(
        "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"%s\"><title>%s</title></rect>",
        left, top, width, BAR_HEIGHT, color(broker), name(broker));
    text(left + width + GAP / 2, label);
    top += ROW;
  }

  private void text(int left, String text) {
    add("<text x=\"%d\" y=\"%d\">%s</text>", left, top + BASELINE, text);
  }

  @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not a dependency
  private void add(String format, Object... arguments) {
    body.append(String.format(Locale.ROOT, format, arguments)).append('\n');
  }

  /// The brokers that have a throughput for any of these shapes.
  private static List<BrokerKind> brokers(Results results, List<Shape> shapes) {
    return Arrays.stream(BrokerKind.values())
        .filter(
            broker ->
                shapes.stream()
                    .anyMatch(shape -> results.median(broker, shape.throughput()).isPresent()))
        .toList();
  }

  private static String name(BrokerKind broker) {
    return broker.title().replace("`", "");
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

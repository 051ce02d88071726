package io.millrace.bench.svg;

import java.util.List;
import java.util.Locale;

/// Groups of horizontal bars, drawn from top to bottom.
///
/// Each group has a scale of its own, because groups differ by orders of magnitude. The chart has
/// an opaque background, so that it is readable on light and dark pages.
public final class BarChart {
  private static final int WIDTH = 720;
  private static final int MARGIN = 16;
  private static final int BAR_LEFT = 200;
  private static final int LONGEST_BAR = 410;
  private static final int ROW = 18;
  private static final int BAR_HEIGHT = 14;
  private static final int BASELINE = 12;
  private static final int GAP = 10;

  /// What the bars of one color stand for.
  public record Series(String name, String color) {}

  /// A value, and the label to the right of its bar.
  public record Bar(Series series, double value, String label) {}

  private final String title;
  private final StringBuilder body = new StringBuilder();
  private int top = MARGIN;

  public BarChart(String title, String subtitle, List<Series> legend) {
    this.title = title;
    boldRow(title);
    text(MARGIN, subtitle);
    top += ROW + GAP;
    legend.forEach(series -> bar(BAR_HEIGHT, series, series.name()));
  }

  /// Adds a heading for the groups that follow.
  public void addHeading(String heading) {
    top += ROW;
    boldRow(heading);
  }

  /// Adds a group, unless it has no bars.
  public void addGroup(String name, List<Bar> bars) {
    if (bars.isEmpty()) {
      return;
    }
    top += GAP;
    text(MARGIN, name);
    double most = bars.stream().mapToDouble(Bar::value).max().orElseThrow();
    for (Bar bar : bars) {
      int width = (int) Math.max(1, Math.round(LONGEST_BAR * bar.value() / most));
      bar(width, bar.series(), bar.label());
    }
  }

  public String toSvg() {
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
        title,
        body);
  }

  private void boldRow(String text) {
    add("<text x=\"%d\" y=\"%d\" font-weight=\"bold\">%s</text>", MARGIN, top + BASELINE, text);
    top += ROW;
  }

  /// Draws a bar with a label to its right, and moves to the next row.
  private void bar(int width, Series series, String label) {
    add(
        "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"%s\"><title>%s</title></rect>",
        BAR_LEFT, top, width, BAR_HEIGHT, series.color(), series.name());
    text(BAR_LEFT + width + GAP / 2, label);
    top += ROW;
  }

  private void text(int left, String text) {
    add("<text x=\"%d\" y=\"%d\">%s</text>", left, top + BASELINE, text);
  }

  @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not a dependency
  private void add(String format, Object... arguments) {
    body.append(String.format(Locale.ROOT, format, arguments)).append('\n');
  }
}

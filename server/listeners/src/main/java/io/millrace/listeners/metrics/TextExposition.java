package io.millrace.listeners.metrics;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/// A page of metrics in the text format of Prometheus, version 0.0.4.
public final class TextExposition implements Exposition, Closeable {
  public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  /// Lines are encoded together: a page can have some hundred thousand.
  private static final int PIECE = 32 << 10;

  private final OutputStream out;
  private final StringBuilder lines = new StringBuilder();
  private String name = "";

  public TextExposition(OutputStream out) {
    this.out = out;
  }

  @Override
  public void counter(String metric, String help) throws IOException {
    begin(metric, "counter", help);
  }

  @Override
  public void gauge(String metric, String help) throws IOException {
    begin(metric, "gauge", help);
  }

  @Override
  public void summary(String metric, String help) throws IOException {
    begin(metric, "summary", help);
  }

  private void begin(String metric, String type, String help) throws IOException {
    name = metric;
    write("# HELP " + metric + " " + help + "\n# TYPE " + metric + " " + type + "\n");
  }

  @Override
  public void sample(Labels labels, long value) throws IOException {
    write(name, labels.text(), " ", String.valueOf(value), "\n");
  }

  @Override
  public void sample(Labels labels, double value) throws IOException {
    write(name, labels.text(), " ", String.valueOf(value), "\n");
  }

  @Override
  public void total(Labels labels, long count, double sum) throws IOException {
    write(name, "_sum", labels.text(), " ", String.valueOf(sum), "\n");
    write(name, "_count", labels.text(), " ", String.valueOf(count), "\n");
  }

  private void write(String... words) throws IOException {
    for (String word : words) {
      lines.append(word);
    }
    if (lines.length() > PIECE) {
      flush();
    }
  }

  private void flush() throws IOException {
    out.write(lines.toString().getBytes(StandardCharsets.UTF_8));
    lines.setLength(0);
  }

  /// Ends the page.
  @Override
  public void close() throws IOException {
    flush();
    out.close();
  }
}

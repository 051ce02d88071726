package io.millrace.cli.text;

import io.millrace.schema.text.Printable;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A progress line on a terminal. It is redrawn in place, and erased on close.
public final class ProgressLine implements AutoCloseable {
  private static final Duration REDRAW = Duration.ofMillis(200);

  /// A line that wraps cannot be overwritten, so a longer text is cut.
  private static final int WIDTH = 79;

  private final CountDownLatch closed = new CountDownLatch(1);
  private final @Nullable Thread drawing;

  /// @param terminal null shows nothing
  /// @param text is evaluated on another thread
  public ProgressLine(@Nullable PrintWriter terminal, Supplier<String> text) {
    drawing =
        terminal == null
            ? null
            : Thread.ofPlatform().daemon().name("progress").start(() -> draw(terminal, text));
  }

  private void draw(PrintWriter terminal, Supplier<String> text) {
    int width = 0;
    try {
      do {
        String whole = Printable.text(text.get());
        String line = whole.substring(0, Math.min(WIDTH, whole.length()));
        width = Math.max(width, line.length());
        terminal.print("\r" + line + " ".repeat(width - line.length()));
        terminal.flush();
      } while (!closed.await(REDRAW.toMillis(), TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    terminal.print("\r" + " ".repeat(width) + "\r");
    terminal.flush();
  }

  /// Returns when the line is erased.
  @Override
  public void close() {
    closed.countDown();
    if (drawing != null) {
      try {
        drawing.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}

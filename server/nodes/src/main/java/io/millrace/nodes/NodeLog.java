package io.millrace.nodes;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A file with a node's output across restarts, and notes of the actions taken on the node.
public final class NodeLog implements NodeOutput {
  private final Path file;
  private final ReentrantLock lock = new ReentrantLock();

  /// Open while the process runs.
  @GuardedBy("lock")
  private @Nullable Writer writer;

  public NodeLog(Path file) {
    this.file = file;
  }

  @Override
  public void line(String line) {
    lock.lock();
    try {
      if (writer == null) {
        writer =
            Files.newBufferedWriter(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      }
      writer.write(line + "\n");
      writer.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void note(String text) {
    line("=== " + Instant.now() + " " + text);
  }

  @Override
  public void end() {
    lock.lock();
    try {
      if (writer != null) {
        writer.close();
        writer = null;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      lock.unlock();
    }
  }
}

package io.millrace.tiering.bucket;

import io.millrace.host.Host;
import io.millrace.host.Tasks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Uploads a few parts at a time, for the one task that fills them.
public final class Parts implements AutoCloseable {

  private final Host host;
  private final Window window;
  private final Bucket bucket;
  private final Pace pace;
  private final ArrayDeque<Upload> uploads = new ArrayDeque<>();
  private final AtomicInteger underWay = new AtomicInteger();
  private @Nullable ByteBuffer spare;
  private volatile @Nullable IOException failure;

  private record Upload(Tasks.Task task, ByteBuffer content) {}

  public Parts(Host host, Bucket bucket, Pace pace, Window window) {
    this.host = host;
    this.window = window;
    this.bucket = bucket;
    this.pace = pace;
  }

  /// An empty buffer. That of a finished upload is used again, since large arrays are costly for
  /// the garbage collector.
  ByteBuffer buffer(int bytes) {
    ByteBuffer free = spare;
    spare = null;
    return free != null && free.capacity() == bytes ? free.clear() : ByteBuffer.allocate(bytes);
  }

  void upload(String key, ByteBuffer content) throws IOException, InterruptedException {
    awaitAtMost(window.parts(content.remaining()) - 1);
    pace.await(content.remaining());
    // Signing and hashing would hold a carrier thread that connections need.
    underWay.incrementAndGet();
    uploads.add(
        new Upload(host.tasks().startDedicated("upload", () -> put(key, content)), content));
  }

  private void put(String key, ByteBuffer content) throws InterruptedException {
    long began = host.clock().nanos();
    int sharing = underWay.get();
    try {
      bucket.put(key, content);
    } catch (IOException e) {
      failure = e;
    } finally {
      sharing = Math.max(sharing, underWay.getAndDecrement());
    }
    window.note(
        (long) sharing * content.remaining(),
        Duration.ofNanos(host.clock().nanos() - began),
        bucket.timeout(),
        failure != null);
  }

  /// Returns when all parts are stored.
  public void await() throws IOException, InterruptedException {
    awaitAtMost(0);
  }

  private void awaitAtMost(int count) throws IOException, InterruptedException {
    while (uploads.size() > count) {
      uploads.getFirst().task.join();
      spare = uploads.removeFirst().content;
    }
    IOException failed = failure;
    if (failed != null) {
      throw new StoreFailure(failed.getMessage(), failed);
    }
  }

  /// Cancels the uploads that are still running.
  @Override
  public void close() {
    uploads.forEach(each -> each.task.cancel());
  }
}

package io.millrace.mirror.remote;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.cluster.Node;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.record.MirrorRecord;
import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;

/// The connections of this broker to the sources of all mirrors. They are opened when they are
/// first needed.
public final class Sources implements Closeable {
  private final Node node;
  private final CommittedMetadata metadata;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<String, Source> open = new TreeMap<>();

  @GuardedBy("lock")
  private boolean isClosed;

  public Sources(Node node, CommittedMetadata metadata) {
    this.node = node;
    this.metadata = metadata;
  }

  public Source of(String name) throws IOException {
    lock.lock();
    try {
      closeOutdated();
      MirrorRecord mirror = metadata.committed().mirrors().byName().get(name);
      if (mirror == null || isClosed) {
        throw new IOException("mirror '" + name + "' has ended on this broker");
      }
      Source source = open.get(name);
      if (source == null) {
        source = new Source(node, metadata, mirror);
        open.put(name, source);
      }
      return source;
    } finally {
      lock.unlock();
    }
  }

  /// Closes the connections of the mirrors that were removed, or have new settings.
  public void closeOutdated() {
    lock.lock();
    try {
      Map<String, MirrorRecord> mirrors = metadata.committed().mirrors().byName();
      for (var all = open.entrySet().iterator(); all.hasNext(); ) {
        Map.Entry<String, Source> each = all.next();
        MirrorRecord mirror = mirrors.get(each.getKey());
        if (isClosed || mirror == null || !each.getValue().isFor(mirror)) {
          each.getValue().close();
          all.remove();
        }
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      isClosed = true;
      closeOutdated();
    } finally {
      lock.unlock();
    }
  }
}

package io.millrace.queue.partition;

import io.millrace.metadata.config.BrokerKeys;
import java.util.concurrent.atomic.AtomicLong;

/// The heap that the share sessions and share partitions of a broker may use together.
public final class QueueMemory {
  private final long limitBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  public QueueMemory(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /// Charges memory, or returns it if `bytes` is negative.
  public void add(long bytes) {
    usedBytes.addAndGet(bytes);
  }

  /// Whether sessions and share partitions may be added, and responses may have their usual size.
  public boolean hasRoom() {
    return usedBytes.get() < limitBytes;
  }

  /// Whether large windows may grow. They leave a quarter to everything else, so that one group
  /// with many waiting records does not stop the others.
  boolean hasRoomForLargeWindows(long unchargedBytes) {
    return usedBytes.get() + unchargedBytes < limitBytes - limitBytes / 4;
  }

  /// Whether even the smallest responses must wait until others have been sent.
  boolean isOverdrawn() {
    return usedBytes.get() > limitBytes + limitBytes / 4;
  }

  public long usedBytes() {
    return usedBytes.get();
  }

  public long limitBytes() {
    return limitBytes;
  }

  /// Explains a refusal.
  public String explanation() {
    return "share groups hold %d bytes on this broker, and %s is %d"
        .formatted(usedBytes(), BrokerKeys.SHARE_STATE_MAX_BYTES, limitBytes);
  }
}

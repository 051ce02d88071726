package io.millrace.cluster.metadata;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImageListener;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/// The cluster's metadata in two views.
///
/// The *committed* image is the newest that this node has received. It serves lookups, such as the
/// leader of a partition. The image *in force* is the newest that all parts of this node have
/// applied, for example by opening the logs of new partitions. It lags when many changes arrive at
/// once.
///
/// Safe for use by several tasks.
public final class ClusterMetadata implements CommittedMetadata, ImageListener {
  private final CommittedMetadata source;
  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /// Written under the lock. Heartbeats read it without, since clients queue for the lock.
  private volatile ClusterImage inForce = ClusterImage.EMPTY;

  public ClusterMetadata(CommittedMetadata source, Clock clock) {
    this.source = source;
    this.clock = clock;
  }

  @Override
  public ClusterImage committed() {
    return source.committed();
  }

  /// The newest image that all parts of this node have applied.
  public ClusterImage inForce() {
    return inForce;
  }

  /// Waits until the image in force passes a test. Returns false if it does not by the deadline.
  public boolean awaitInForce(Predicate<ClusterImage> wanted, Deadline deadline)
      throws InterruptedException {
    lock.lock();
    try {
      while (!wanted.test(inForce)) {
        if (!clock.await(lock, changed, deadline)) {
          return wanted.test(inForce);
        }
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Puts an image in force. To be called when all parts have applied it.
  @Override
  public void onImage(ImageDelta delta) {
    lock.lock();
    try {
      inForce = delta.after();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}

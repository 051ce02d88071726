package io.millrace.metadata.controller;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.node.FenceBroker;
import io.millrace.metadata.controller.node.ReplaceFenced;
import io.millrace.metadata.controller.partition.Moved;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fences brokers. If a broker is the leader or in the ISR of many partitions, they are moved in
/// several steps, so that the controller can run other commands in between, such as creating a
/// topic.
final class BrokerFencing {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerFencing.class);

  /// The maximum number of partitions that one step changes.
  private static final int STEP = 1_000;

  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final Clock clock;
  private final Tasks tasks;
  private final ControllerRuntime controller;
  private final ReentrantLock lock = new ReentrantLock();

  /// The result of [#endOffset] for each broker.
  @GuardedBy("lock")
  private final Map<Integer, Long> endOffsets = new HashMap<>();

  BrokerFencing(Host host, ControllerRuntime controller) {
    this.clock = host.clock();
    this.tasks = host.tasks();
    this.controller = controller;
  }

  /// Announces a call of [#fence]. From now on the broker must not be told that it is unfenced: it
  /// would rely on that for a whole session, while other brokers may take over its partitions at
  /// any moment.
  void announce(int brokerId) {
    note(brokerId, Long.MAX_VALUE);
  }

  /// Fences an announced broker asynchronously. Calls `otherwise` if that fails.
  void fence(int brokerId, long brokerEpoch, Runnable otherwise) {
    tasks.startDedicated(
        "fencing of broker " + brokerId,
        () -> {
          try {
            controller.submit(
                new FenceBroker(brokerId, brokerEpoch, STEP), clock.deadlineIn(LIMIT));
          } catch (CommandFailedException e) {
            LOG.warn("Broker {} could not be fenced yet: {}", brokerId, e.getMessage());
            note(brokerId, controller.image().offset());
            otherwise.run();
            return;
          }
          replace(brokerId, brokerEpoch);
        });
  }

  /// Moves the partitions of a broker that is already fenced. A new controller does so for all
  /// fenced brokers, because its predecessor may not have finished.
  void finish(int brokerId, long brokerEpoch) {
    note(brokerId, Long.MAX_VALUE);
    tasks.startDedicated("fencing of broker " + brokerId, () -> replace(brokerId, brokerEpoch));
  }

  private void replace(int brokerId, long brokerEpoch) throws InterruptedException {
    Command<Moved> step = new ReplaceFenced(brokerId, brokerEpoch, STEP);
    boolean hasMore = true;
    while (hasMore && controller.isLeading()) {
      try {
        hasMore = controller.submit(step, clock.deadlineIn(LIMIT)).hasMore();
      } catch (CommandFailedException e) {
        LOG.info(
            "The partitions of fenced broker {} are not all moved yet: {}",
            brokerId,
            e.getMessage());
        clock.sleep(PAUSE);
      }
    }
    note(brokerId, controller.image().offset());
  }

  private void note(int brokerId, long endOffset) {
    lock.lock();
    try {
      endOffsets.put(brokerId, endOffset);
    } finally {
      lock.unlock();
    }
  }

  /// Whether a broker is being fenced, or its partitions are still being moved.
  boolean isInProgress(int brokerId) {
    return endOffset(brokerId) == Long.MAX_VALUE;
  }

  /// The metadata offset by which a broker was replaced in all its partitions. A broker that has
  /// not reached this offset would consider itself the leader of partitions that others lead.
  /// `Long.MAX_VALUE` while the replacement is in progress, -1 if there was none.
  long endOffset(int brokerId) {
    lock.lock();
    try {
      return endOffsets.getOrDefault(brokerId, -1L);
    } finally {
      lock.unlock();
    }
  }
}

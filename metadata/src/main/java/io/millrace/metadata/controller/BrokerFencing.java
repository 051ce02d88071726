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

/// Fences brokers. If a broker leads many partitions or is in sync with them, they go to others in
/// several steps. In between, the controller takes other commands, such as for a new topic.
final class BrokerFencing {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerFencing.class);

  /// The most partitions that one step changes.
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

  /// Notes that [#fence] follows. From now on the broker must not hear that it is in service: it
  /// would rely on that for a session, and others may lead its partitions at any moment.
  void announce(int brokerId) {
    note(brokerId, Long.MAX_VALUE);
  }

  /// Fences a broker that was announced, without waiting for it. Calls `otherwise` if that fails.
  void fence(int brokerId, long brokerEpoch, Runnable otherwise) {
    tasks.start(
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
  /// fenced brokers, because the one before may not have finished.
  void finish(int brokerId, long brokerEpoch) {
    note(brokerId, Long.MAX_VALUE);
    tasks.start("fencing of broker " + brokerId, () -> replace(brokerId, brokerEpoch));
  }

  private void replace(int brokerId, long brokerEpoch) throws InterruptedException {
    Command<Moved> step = new ReplaceFenced(brokerId, brokerEpoch, STEP);
    boolean hasMore = true;
    while (hasMore && controller.isLeading()) {
      try {
        hasMore = controller.submit(step, clock.deadlineIn(LIMIT)).hasMore();
      } catch (CommandFailedException e) {
        LOG.info("Broker {} is not replaced everywhere yet: {}", brokerId, e.getMessage());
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

  /// Whether a broker is being fenced, or replaced after that.
  boolean isUnderWay(int brokerId) {
    return endOffset(brokerId) == Long.MAX_VALUE;
  }

  /// The offset in the metadata by which a broker was replaced everywhere. A broker that does not
  /// know the metadata up to there would take itself for the leader of partitions that others lead.
  /// `Long.MAX_VALUE` while the replacement is under way, -1 if there was none.
  long endOffset(int brokerId) {
    lock.lock();
    try {
      return endOffsets.getOrDefault(brokerId, -1L);
    } finally {
      lock.unlock();
    }
  }
}

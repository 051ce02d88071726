package io.millrace.queue.session;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.queue.partition.Delivery;
import io.millrace.queue.partition.Demand;
import io.millrace.queue.partition.SharePartition;
import io.millrace.queue.partition.Waiters;
import io.millrace.queue.window.Acquisition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One fetch of a share session: it looks for records in the session's partitions, and waits if
/// there are none. Used by one task at a time, except for [#abandon].
public final class ShareFetch {
  /// The limits of a fetch.
  ///
  /// @param isExact whether `maxRecords` holds even within a batch (KIP-1206)
  /// @param batchSize the size from which an acquired range ends with its batch
  public record Limits(
      int maxRecords, boolean isExact, int batchSize, int minBytes, int maxBytes) {}

  private final ShareSession session;
  private final Limits limits;
  private final Clock clock;
  private final Function<SharePartitionKey, @Nullable Refusal> authorization;
  private final Runnable onActivated = this::noteActivated;
  private final Set<Subscription> known = new HashSet<>();
  private final List<Source> sources = new ArrayList<>();
  private final Map<SharePartitionKey, Delivery> results = new LinkedHashMap<>();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition woken = lock.newCondition();

  /// The sources to look at next.
  @GuardedBy("lock")
  private final Set<Source> changed = new LinkedHashSet<>();

  /// Whether the session may have active partitions that this fetch lacks. Set under the lock.
  private volatile boolean hasActivated = true;

  private volatile boolean isAbandoned;
  private boolean isPolled;
  private long records;
  private int bytes;

  /// Whether the response has the last delivery of a record, and so takes no other.
  private boolean isClosedToOthers;

  /// Whether the client must act on an error, and so gets its response at once.
  private boolean isUrgent;

  /// A partition of the fetch.
  private final class Source implements Waiters.Waiter {
    final Subscription subscription;
    @Nullable SharePartition partition;

    /// The version of the partition's waiters before the last look.
    long seen;

    boolean isRegistered;
    int availableBytes;

    Source(Subscription subscription) {
      this.subscription = subscription;
    }

    @Override
    public void wake() {
      lock.lock();
      try {
        changed.add(this);
        woken.signal();
      } finally {
        lock.unlock();
      }
    }
  }

  /// @param authorization returns the error for a partition that the client may not read, or null
  public ShareFetch(
      ShareSession session,
      Limits limits,
      Function<SharePartitionKey, @Nullable Refusal> authorization,
      Clock clock) {
    this.session = session;
    this.limits = limits;
    this.clock = clock;
    this.authorization = authorization;
    if (limits.maxRecords > 0) {
      var _ = adopt(session.active.nextOrder(clock.nanos()));
    }
  }

  /// Returns the sources that are new to this fetch.
  private List<Source> adopt(List<Subscription> subscriptions) {
    List<Source> added = new ArrayList<>();
    for (Subscription subscription : subscriptions) {
      if (!known.add(subscription)) {
        continue;
      }
      Refusal denied = authorization.apply(subscription.key);
      if (denied == null) {
        added.add(new Source(subscription));
      } else {
        fail(subscription.key, denied);
      }
    }
    sources.addAll(added);
    return added;
  }

  private void noteActivated() {
    lock.lock();
    try {
      hasActivated = true;
      woken.signal();
    } finally {
      lock.unlock();
    }
  }

  /// Looks at the active partitions once. Returns whether the response is complete.
  public boolean poll() {
    look(sources, false);
    isPolled = true;
    return isComplete();
  }

  /// Waits until the response is complete or the deadline has passed.
  public void await(Deadline deadline) throws InterruptedException {
    try {
      List<Source> seen = sources;
      boolean isLast = isPolled ? isComplete() : poll();
      while (!isLast && !isComplete()) {
        seen.forEach(this::register);
        if (hasActivated) {
          hasActivated = false;
          adopt(session.active.watch(onActivated)).forEach(Source::wake);
        }
        seen = isUrgent ? List.of() : awaitChange(deadline);
        isLast = clock.isPast(deadline);
        look(isLast && limits.minBytes > 1 ? sources : seen, isLast);
      }
    } finally {
      session.active.unwatch(onActivated);
      sources.forEach(this::unregister);
    }
    if (records == 0) {
      sources.forEach(this::reportProblem);
    }
  }

  private boolean isComplete() {
    return records > 0 || isUrgent || limits.maxRecords <= 0 || isAbandoned || !session.isOpen();
  }

  private void look(List<Source> some, boolean isLast) {
    if (isAbandoned) {
      return;
    }
    List<Source> usable = new ArrayList<>(some.size());
    for (Source source : some) {
      if (prepare(source)) {
        usable.add(source);
      }
    }
    if (limits.minBytes > 1 && !isLast) {
      usable.forEach(
          source ->
              source.availableBytes =
                  requireNonNull(source.partition).availableBytes(limits.minBytes));
      usable.stream().filter(source -> source.availableBytes == 0).forEach(this::noteEmpty);
      if (sources.stream().mapToLong(source -> source.availableBytes).sum() < limits.minBytes) {
        usable.forEach(ShareFetch::passOn);
        return;
      }
      usable = sources.stream().filter(source -> source.availableBytes > 0).toList();
    }
    usable.forEach(this::acquire);
  }

  /// Finds the partition of a source. Returns whether records may be acquired from it.
  private boolean prepare(Source source) {
    source.availableBytes = 0;
    SharePartition before = source.partition;
    if (before != null && source.isRegistered) {
      before.waiters().remove(source);
    }
    source.isRegistered = false;
    Refusal refusal = before == null ? null : before.checkLeader();
    Subscription.Attempt attempt =
        refusal == null ? source.subscription.attach() : new Subscription.Attempt(null, refusal);
    Subscription.Attachment attachment = attempt.attachment();
    refusal = attachment == null ? attempt.refusal() : attachment.partition().checkLeader();
    if (attachment == null || refusal != null) {
      source.partition = null;
      fail(source.subscription.key, requireNonNull(refusal));
      return false;
    }
    source.partition = attachment.partition();
    source.seen = attachment.partition().waiters().version();
    if (attachment.partition().isClosed()) {
      source.wake();
    } else if (!attachment.isChecked()) {
      passOn(source);
    }
    return attachment.isChecked();
  }

  private void acquire(Source source) {
    if (isClosedToOthers
        || records >= limits.maxRecords
        || (bytes > 0 && bytes >= limits.maxBytes)) {
      passOn(source);
      return;
    }
    Demand demand =
        new Demand(
            session.memberId,
            new Acquisition.Limits(
                (int) (limits.maxRecords - records),
                limits.isExact,
                limits.batchSize,
                records == 0),
            limits.maxBytes - bytes);
    Delivery delivery = requireNonNull(source.partition).acquire(demand, session::isOpen);
    Refusal failure = delivery.failure();
    if (failure != null) {
      fail(source.subscription.key, failure);
    } else if (delivery.count() > 0) {
      results.put(source.subscription.key, delivery);
      records += delivery.count();
      isClosedToOthers = delivery.isAlone();
      bytes += delivery.batches().sizeInBytes();
    } else if (delivery.hasMore()) {
      source.wake();
    } else if (records == 0) {
      // With other records in the response, one that is delivered alone would not have been taken.
      noteEmpty(source);
    }
    if (delivery.hasMore() || !session.isOpen()) {
      passOn(source);
    }
  }

  private void noteEmpty(Source source) {
    SharePartition partition = requireNonNull(source.partition);
    // A session of one request is never ended, so it must leave no observer behind.
    if (session.connection != null && partition.problem() == null) {
      session.active.noteEmpty(
          source.subscription, partition.waiters(), source.seen, clock.nanos());
    }
  }

  /// Lets another fetch look at a partition in which this one may have left records.
  private static void passOn(Source source) {
    SharePartition partition = source.partition;
    if (partition != null) {
      partition.waiters().wakeNext();
    }
  }

  /// Clients fetch again at once after any error. Unless new metadata helps, the response therefore
  /// waits as if there were no records.
  private void fail(SharePartitionKey key, Refusal refusal) {
    results.putIfAbsent(key, Delivery.failed(refusal));
    isUrgent |=
        refusal.error() != ErrorCode.UNKNOWN_SERVER_ERROR
            && refusal.error() != ErrorCode.KAFKA_STORAGE_ERROR;
  }

  private void reportProblem(Source source) {
    SharePartition partition = source.partition;
    String problem = partition == null ? null : partition.problem();
    if (problem != null) {
      // Kafka's consumer logs this error and retries. Any other that fits would end it.
      fail(source.subscription.key, new Refusal(ErrorCode.UNKNOWN_SERVER_ERROR, problem));
    }
  }

  private void register(Source source) {
    SharePartition partition = source.partition;
    if (partition != null) {
      source.isRegistered = true;
      partition.waiters().add(source, source.seen);
    }
  }

  private void unregister(Source source) {
    SharePartition partition = source.partition;
    if (partition != null && source.isRegistered && !partition.waiters().remove(source)) {
      passOn(source);
    }
    source.isRegistered = false;
  }

  private List<Source> awaitChange(Deadline deadline) throws InterruptedException {
    lock.lock();
    try {
      while (changed.isEmpty()
          && !hasActivated
          && !isAbandoned
          && clock.await(lock, woken, deadline)) {
        // a spurious wake-up
      }
      List<Source> found = List.copyOf(changed);
      changed.clear();
      return found;
    } finally {
      lock.unlock();
    }
  }

  /// Ends [#await] soon, because the connection is gone.
  public void abandon() {
    lock.lock();
    try {
      isAbandoned = true;
      woken.signal();
    } finally {
      lock.unlock();
    }
  }

  /// The partitions with records or errors. The receiver closes their batches.
  public Map<SharePartitionKey, Delivery> results() {
    return results;
  }
}

package io.millrace.coordinator;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The heap budget shared by the machines of one coordinator.
///
/// A log is always loaded in full; the limit applies only to state that clients add. The last
/// eighth is reserved for existing groups and producers, so that a flood of new ids does not stop
/// them. If more than the limit was loaded, for example after a failover, the reserve lies on top
/// of that.
///
/// Shards decide concurrently, so each may exceed the limit by one decision.
public final class StateBudget {
  private static final Logger LOG = LoggerFactory.getLogger(StateBudget.class);
  private static final long LOG_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

  /// How much of the budget a request may use.
  public enum Claim {
    /// A new group or transactional id.
    NEW,
    /// More members or partitions of a group.
    GROWTH,
    /// State that existing members and producers need to keep working.
    ESSENTIAL
  }

  private final AtomicLong used = new AtomicLong();
  private final AtomicLong refusals = new AtomicLong();
  private final AtomicLong evictions = new AtomicLong();
  private volatile String setting = "";
  private volatile long limit = Long.MAX_VALUE / 2;

  /// The bytes in use when the last partition finished loading.
  private final AtomicLong loaded = new AtomicLong();

  @GuardedBy("this")
  private final Map<String, Long> loggedNanos = new HashMap<>();

  /// Sets the limit.
  ///
  /// @param name of the setting, for messages
  public void limitTo(String name, long bytes) {
    setting = name;
    limit = Math.min(bytes, Long.MAX_VALUE / 2);
  }

  public long limitBytes() {
    return limit;
  }

  public long usedBytes() {
    return used.get();
  }

  /// The number of requests that were rejected because the budget was exhausted.
  public long refusals() {
    return refusals.get();
  }

  /// The number of groups or transactional ids that were evicted early.
  public long evictions() {
    return evictions.get();
  }

  void add(long bytes) {
    used.addAndGet(bytes);
  }

  void noteLoaded() {
    loaded.set(used.get());
  }

  /// Releases the bytes of a shard that has ended.
  void release(long bytes) {
    loaded.accumulateAndGet(used.addAndGet(-bytes), Math::min);
  }

  /// Whether the state may grow by `bytes`.
  public boolean hasRoom(Claim claim, long bytes) {
    long stored = loaded.get();
    long ceiling =
        switch (claim) {
          case NEW -> limit - limit / 8;
          case GROWTH ->
              Math.max(limit - limit / 16, stored > limit - limit / 8 ? stored + stored / 16 : 0);
          case ESSENTIAL -> Math.max(limit, stored + stored / 8);
        };
    return bytes <= 0 || used.get() + bytes <= ceiling;
  }

  /// Whether the budget is nearly exhausted, so that machines should evict what they safely can.
  public boolean isTight() {
    return used.get() > limit - limit / 16 * 3;
  }

  /// Explains why a request is rejected.
  public String explanation() {
    return "the coordinator holds %d bytes, and %s is %d".formatted(used.get(), setting, limit);
  }

  /// Counts a rejection, and logs at most one per minute.
  ///
  /// @param what was rejected, such as "a member of group orders"
  public void noteRefusal(String what, Now now) {
    long count = refusals.incrementAndGet();
    if (tryAcquireLogSlot("refusal", now)) {
      LOG.warn(
          "Refused {}: {}. Delete what is unused, or raise that setting or the heap ({} refusals so far)",
          what,
          explanation(),
          count);
    }
  }

  /// Counts evictions, and logs them at most once a minute.
  public void noteEvictions(int count, String what, Now now) {
    long all = evictions.addAndGet(count);
    if (count > 0 && tryAcquireLogSlot("eviction", now)) {
      LOG.warn("Removing {} early: {} ({} so far)", what, explanation(), all);
    }
  }

  private synchronized boolean tryAcquireLogSlot(String kind, Now now) {
    Long last = loggedNanos.get(kind);
    boolean isDue = last == null || now.nanos() - last >= LOG_INTERVAL_NANOS;
    if (isDue) {
      loggedNanos.put(kind, now.nanos());
    }
    return isDue;
  }
}

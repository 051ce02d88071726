package io.millrace.replication;

import io.millrace.host.Backoff;
import io.millrace.host.Deadline;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.storage.log.LogHome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The follower's side of a fetch session (KIP-227), without IO. It decides what the next request
/// says, and which parts of a response count. Only partitions that have changed are looked at.
///
/// An entry of a request is one of two kinds. Both name only records that are stored as the
/// durability requires.
///
/// - A *seek* makes the leader read from the end of this log, once. It is Kafka's fetch.
/// - A *report* tells how far the records are stored, and lets the leader send further ones as they
///   come. It needs a stream.
///
/// A leader of an earlier version grants no stream. Each request then has one response, and the
/// next request waits for the flush of its records.
///
/// Guarded by the lock of the [LeaderFetcher].
final class FollowerSession {
  /// The backoff of a partition after its first failure. Each further failure doubles it.
  private static final Duration FIRST_BACKOFF = Duration.ofMillis(20);

  /// The same while only one of the two brokers knows a new leader epoch. Producers wait meanwhile.
  private static final Duration FIRST_EPOCH_BACKOFF = Duration.ofMillis(2);

  /// How long a request without a stream waits for flushes. It then leaves out their partitions, so
  /// that those on other disks continue.
  private static final Duration MAX_FLUSH_WAIT = Duration.ofSeconds(1);

  /// The leader ends a stream whose follower is silent for long.
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(10);

  /// How long queued slots wait for a response. A leader with a throttle of its own may send none.
  private static final Duration MAX_QUEUE_WAIT = Duration.ofSeconds(1);

  /// Partitions whose logs refuse records take turns, one in this time.
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(100);

  /// The window of a partition, in responses of the maximum size.
  private static final long WINDOW_RESPONSES = 4;

  /// The sum of the windows of partitions that are behind. Each gets at least one response.
  private static final long LAGGING_RESPONSES = 32;

  private final FetcherOptions options;
  private final FollowerThrottles throttles;
  private final Map<PartitionKey, FollowerSlot> slots = new LinkedHashMap<>();
  private final ArrayDeque<FollowerSlot> due = new ArrayDeque<>();
  private final FollowerRequest next = new FollowerRequest();

  /// The slots that wait for a backoff or a throttle, and when the first of them is due.
  private final Set<FollowerSlot> waiting = new LinkedHashSet<>();

  private Deadline waitingUntil = Deadline.NEVER;
  private final Set<FollowerSlot> throttled = new HashSet<>();
  private final Set<FollowerSlot> lagging = new HashSet<>();

  /// A throttle counts bytes when they arrive. These slots wait for a response to the throttled
  /// seeks before them, or else a thousand partitions would each get a megabyte at once.
  private final SequencedSet<FollowerSlot> queued = new LinkedHashSet<>();

  /// The bytes of the throttled seeks since the last such response.
  private long throttledBytes;

  private long turns;

  /// For each disk, the next free turn of a slot that has dropped records.
  private final Map<LogHome, Deadline> nextProbes = new HashMap<>();

  /// Without a stream: the slots that had records in the last response, and how long to wait.
  private final List<FollowerSlot> flushing = new ArrayList<>();

  private Deadline flushingUntil = Deadline.NEVER;
  private Deadline keepAlive = Deadline.NEVER;
  private int countAtLeader;
  private int id = FetchSession.NO_SESSION;
  private int epoch;
  private long brokerEpoch;
  private boolean isStream;

  /// A part of a response that counts.
  ///
  /// @param isContiguous whether its records, if any, begin at the end of the log
  record Delivery(FollowerSlot slot, FetchResponse.PartitionData data, boolean isContiguous) {
    boolean hasRecords() {
      return data.records() != null && data.records().sizeInBytes() > 0;
    }
  }

  FollowerSession(FetcherOptions options, FollowerThrottles throttles) {
    this.options = options;
    this.throttles = throttles;
  }

  boolean isStream() {
    return isStream;
  }

  boolean isEmpty() {
    return slots.isEmpty();
  }

  /// Whether a stream has to begin again: the broker has registered again, or epochs run out.
  boolean isOutdated() {
    return isStream
        && (brokerEpoch != options.self().brokerEpoch().getAsLong()
            || epoch > Integer.MAX_VALUE / 2);
  }

  void add(FollowerSlot slot) {
    FollowerSlot before = slots.put(slot.key, slot);
    if (before != null) {
      end(before);
    }
    markDue(slot);
  }

  /// Does nothing if the partition is not there, or if another object has replaced it.
  void remove(FollowedPartition partition) {
    FollowerSlot slot = slots.get(FollowerSlot.key(partition));
    if (slot != null && slot.partition == partition) {
      slots.remove(slot.key);
      end(slot);
    }
  }

  private void end(FollowerSlot slot) {
    slot.hasEnded = true;
    if (slot.hasDropped) {
      resumeDropped(slot, false);
    }
    waiting.remove(slot);
    throttled.remove(slot);
    lagging.remove(slot);
    queued.remove(slot);
    forget(slot);
  }

  private void forget(FollowerSlot slot) {
    slot.seekEpoch = FollowerSlot.NEEDS_SEEK;
    if (slot.isAtLeader) {
      slot.isAtLeader = false;
      countAtLeader--;
      next.forget(slot.key);
    }
  }

  /// Has the next request look at a partition.
  void markDue(FollowerSlot slot) {
    if (!slot.isDue) {
      slot.isDue = true;
      due.add(slot);
    }
  }

  /// Makes the next request name all partitions and ask for a new session.
  void reset() {
    epoch = 0;
    isStream = false;
    throttledBytes = 0;
    for (FollowerSlot slot : slots.values()) {
      forget(slot);
      markDue(slot);
    }
    next.clear();
  }

  /// When [#poll] may have a request although no partition has changed.
  Deadline nextDue() {
    if (isStream) {
      return waitingUntil.earlier(keepAlive);
    }
    return flushing.isEmpty() ? waitingUntil : flushingUntil;
  }

  /// Whether [#poll] has work now.
  boolean hasChanges() {
    return !due.isEmpty() || !next.isEmpty() || (!queued.isEmpty() && throttledBytes == 0);
  }

  /// Returns the next request; null if there is none to send now.
  @Nullable FetchRequest poll(long now) {
    flushing.removeIf(slot -> slot.hasEnded || slot.partition.mayReportEnd());
    if (!flushing.isEmpty() && !flushingUntil.hasPassed(now)) {
      return null;
    }
    flushing.clear();
    collect(now);
    if (isStream ? next.isEmpty() && !keepAlive.hasPassed(now) : countAtLeader == 0) {
      return null;
    }
    if (epoch == 0) {
      brokerEpoch = options.self().brokerEpoch().getAsLong();
    }
    keepAlive = Deadline.after(now, KEEP_ALIVE);
    FetchRequest request =
        next
            .drain()
            .replicaState(
                FetchRequest.ReplicaState.builder()
                    .replicaId(options.self().brokerId())
                    .replicaEpoch(isStream ? brokerEpoch : options.self().brokerEpoch().getAsLong())
                    .build())
            .incarnation(options.self().incarnation())
            .stream(isStream || epoch == 0 ? 1 : -1)
            .maxWaitMs(maxWaitMs(now))
            .minBytes(options.minBytes())
            .maxBytes(options.maxBytes())
            .sessionId(id)
            .sessionEpoch(epoch)
            .build();
    epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    return request;
  }

  /// Without a stream, the leader has to respond when a partition that is left out is due. The
  /// first request of a session has news in any case, and its wait is that of the whole stream.
  private int maxWaitMs(long now) {
    long nanos = options.maxWait().toNanos();
    return (int)
        Math.ceilDiv(
            epoch == 0 ? nanos : Math.min(nanos, waitingUntil.remainingNanos(now)), 1_000_000);
  }

  private void collect(long now) {
    if (waitingUntil.hasPassed(now)) {
      waiting.stream().sorted(Comparator.comparingLong(slot -> slot.turn)).forEach(this::markDue);
      waiting.clear();
      waitingUntil = Deadline.NEVER;
      throttledBytes = 0;
    }
    for (FollowerSlot slot = due.poll(); slot != null; slot = due.poll()) {
      slot.isDue = false;
      if (slot.hasEnded || !review(slot, now)) {
        continue;
      }
      if (throttled.contains(slot)) {
        queued.add(slot);
        pause(slot);
      } else {
        seek(slot, options.partitionMaxBytes(), now);
      }
    }
    // Only now it is known how many partitions share the throttle.
    if (!queued.isEmpty()) {
      seekThrottled(now);
    }
  }

  private void seekThrottled(long now) {
    boolean areAllThrottled = areAllThrottled();
    while (!queued.isEmpty() && throttledBytes < Math.max(1, options.maxBytes())) {
      FollowerSlot slot = queued.removeFirst();
      if (review(slot, now)) {
        int maxBytes = areAllThrottled ? options.partitionMaxBytes() : maxBytes(slot);
        throttledBytes += maxBytes;
        slot.turn = ++turns;
        seek(slot, maxBytes, now);
      }
    }
    if (!queued.isEmpty()) {
      waitingUntil = waitingUntil.earlier(Deadline.after(now, MAX_QUEUE_WAIT));
    }
  }

  /// Reports the progress of a partition, or makes it wait. Returns true if it is ready for a seek.
  private boolean review(FollowerSlot slot, long now) {
    FollowedPartition.Position position = slot.partition.position().orElse(null);
    if (position == null) {
      end(slot);
      return false;
    }
    if (slot.seekEpoch != FollowerSlot.NEEDS_SEEK && position.equals(slot.told)) {
      return false;
    }
    if (slot.seekEpoch != FollowerSlot.NEEDS_SEEK && isStream) {
      slot.told = position;
      next.add(slot, position, options.partitionMaxBytes(), Math.max(1, window(slot)));
      return false;
    }
    ReplicationThrottle throttle = throttles.of(slot.partition);
    var _ = throttle == null ? throttled.remove(slot) : throttled.add(slot);
    Deadline heldUntil =
        throttle == null || !slot.notBefore.hasPassed(now) ? slot.notBefore : throttle.heldUntil();
    if (!heldUntil.hasPassed(now)) {
      waiting.add(slot);
      waitingUntil = waitingUntil.earlier(heldUntil);
    } else if (slot.partition.mayReportEnd()) {
      return true;
    }
    pause(slot);
    return false;
  }

  /// A replica that is behind has to be faster than those in sync. But many of them must not queue
  /// so much that the flushes of the others wait.
  private long window(FollowerSlot slot) {
    long response = options.partitionMaxBytes();
    if (seeksEachResponse(slot)) {
      return 1;
    } else if (!slot.partition.isBehind()) {
      lagging.remove(slot);
      return WINDOW_RESPONSES * response;
    }
    lagging.add(slot);
    return Math.clamp(
        LAGGING_RESPONSES * response / lagging.size(),
        response / 2,
        2 * WINDOW_RESPONSES * response);
  }

  /// A throttle paces seeks. In the old records of a compacted log many responses begin after a
  /// gap, and would be sent twice.
  private boolean seeksEachResponse(FollowerSlot slot) {
    FollowedPartition partition = slot.partition;
    return partition.isBehind()
        && (throttles.of(partition) != null || partition.log().config().retention().isCompacting());
  }

  private void pause(FollowerSlot slot) {
    if (!isStream) {
      forget(slot); // The leader would send the same records again.
    }
  }

  private boolean areAllThrottled() {
    return !throttled.isEmpty()
        && throttled.size() + waiting.stream().filter(slot -> !throttled.contains(slot)).count()
            >= slots.size();
  }

  /// Spreads the bytes of throttled partitions over many responses. In one large response they
  /// would delay the partitions that producers wait for.
  private int maxBytes(FollowerSlot slot) {
    ReplicationThrottle throttle = throttles.of(slot.partition);
    if (throttle == null) {
      return options.partitionMaxBytes();
    }
    long share = throttle.allowance(slot.roundTripNanos) / Math.max(1, throttled.size());
    return (int) Math.min(slot.partition.nextCatchUpBytes() + share, options.partitionMaxBytes());
  }

  private void seek(FollowerSlot slot, int maxBytes, long now) {
    FollowedPartition.Position position = slot.partition.position().orElse(null);
    if (position == null) {
      end(slot);
      return;
    }
    countAtLeader += slot.isAtLeader ? 0 : 1;
    slot.isAtLeader = true;
    slot.seekEpoch = epoch;
    slot.seekNanos = now;
    slot.hasRecords = false;
    slot.told = position;
    // One batch shows whether the log takes records again. More would only load the link.
    next.add(slot, position, slot.hasDropped ? 1 : maxBytes, -1);
  }

  /// Returns the parts of a response without an error that are to be handed to their partitions.
  /// The caller passes the outcome of each to [#settle], and then calls [#finish].
  List<Delivery> accept(FetchResponse response) {
    id = response.sessionId();
    isStream = response.appliedEpoch() >= 0;
    List<Delivery> deliveries = new ArrayList<>();
    for (FetchResponse.FetchableTopicResponse topic : response.responses()) {
      for (FetchResponse.PartitionData data : topic.partitions()) {
        FollowerSlot slot = slots.get(PartitionKey.byId(topic.topicId(), data.partitionIndex()));
        if (slot == null
            || slot.seekEpoch == FollowerSlot.NEEDS_SEEK
            || (isStream && response.appliedEpoch() < slot.seekEpoch)) {
          continue;
        }
        boolean isContiguous = isContiguous(slot, data);
        if (isContiguous || !slot.hasRecords) {
          deliveries.add(new Delivery(slot, data, isContiguous));
        } else {
          // Only the response to a seek proves that the leader has no records in a gap.
          needSeek(slot);
        }
      }
    }
    return deliveries;
  }

  private static boolean isContiguous(FollowerSlot slot, FetchResponse.PartitionData data) {
    return !(data.records() instanceof RecordData.Buffer(ByteBuffer bytes))
        || bytes.remaining() < Long.BYTES
        || bytes.getLong(bytes.position()) == slot.partition.log().logEndOffset();
  }

  private void needSeek(FollowerSlot slot) {
    slot.seekEpoch = FollowerSlot.NEEDS_SEEK;
    markDue(slot);
  }

  void settle(Delivery delivery, FollowedPartition.Progress progress, long now) {
    FollowerSlot slot = delivery.slot();
    if (slot.hasEnded) {
      return;
    }
    if (throttled.contains(slot) && !slot.hasRecords) {
      throttledBytes = 0;
    }
    boolean isDropped = delivery.hasRecords() && progress == FollowedPartition.Progress.RETRY;
    if (delivery.hasRecords() && slot.hasDropped && !isDropped) {
      resumeDropped(slot, true);
    }
    slot.hasDropped = delivery.hasRecords() ? isDropped : slot.hasDropped;
    switch (progress) {
      case CONTINUE -> {
        slot.failures = 0;
        if (delivery.hasRecords()) {
          noteRecords(slot, delivery.isContiguous(), now);
        }
      }
      case MOVED -> {
        slot.failures = 0;
        needSeek(slot);
      }
      case RETRY -> {
        Backoff.Pauses pauses =
            new Backoff.Pauses(firstBackoff(delivery.data()), options.maxBackoff());
        Duration pause = pauses.after(++slot.failures);
        if (isDropped) {
          LogHome disk = slot.partition.log().home();
          long untilTurn = nextProbes.getOrDefault(disk, slot.notBefore).remainingNanos(now);
          pause = Duration.ofNanos(Math.max(pause.toNanos(), untilTurn));
          nextProbes.put(disk, Deadline.after(now, pause.plus(PROBE_INTERVAL)));
        }
        slot.notBefore = Deadline.after(now, pause);
        needSeek(slot);
      }
      case HALTED -> end(slot);
    }
  }

  /// A log takes records again, or has left and may have made room. So the others on its disk need
  /// not wait for their turns.
  private void resumeDropped(FollowerSlot first, boolean hasRoom) {
    LogHome disk = first.partition.log().home();
    if (nextProbes.remove(disk) == null && !hasRoom) {
      return;
    }
    for (FollowerSlot slot : slots.values()) {
      if (slot.hasDropped && slot.partition.log().home().equals(disk)) {
        slot.hasDropped = !hasRoom;
        slot.notBefore = Deadline.after(slot.seekNanos, Duration.ZERO);
        markDue(slot);
      }
    }
  }

  private void noteRecords(FollowerSlot slot, boolean isContiguous, long now) {
    if (!slot.hasRecords) {
      slot.hasRecords = true;
      slot.roundTripNanos = now - slot.seekNanos;
    }
    if (!isStream) {
      flushing.add(slot);
      flushingUntil = Deadline.after(now, MAX_FLUSH_WAIT);
    }
    if (!isStream || !isContiguous || seeksEachResponse(slot)) {
      needSeek(slot);
    } else if (slot.partition.mayReportEnd()) {
      markDue(slot); // Otherwise its flush does that.
    }
  }

  private static Duration firstBackoff(FetchResponse.PartitionData data) {
    return switch (ErrorCode.forCode(data.errorCode())) {
      case FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH, NOT_LEADER_OR_FOLLOWER -> FIRST_EPOCH_BACKOFF;
      default -> FIRST_BACKOFF;
    };
  }

  /// Ends the handling of a response.
  void finish() {
    if (id == FetchSession.NO_SESSION) {
      reset();
    }
  }
}

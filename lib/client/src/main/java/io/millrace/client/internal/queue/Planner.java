package io.millrace.client.internal.queue;

import io.millrace.client.internal.work.Pauses;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Decides the next request to each broker. Guarded by the lock of [Dispatcher].
///
/// A session has one request at a time, so a fetch that waits at the broker would hold back
/// acknowledgements and renewals. A fetch therefore waits there only if the member has no
/// unfinished record of that broker. Otherwise it returns at once, and the member waits itself,
/// until a handler returns or it is time to ask again.
///
/// Each fetch reserves the records that it may acquire. If there is too little room for all
/// brokers, they take turns, and none of them waits.
final class Planner {
  /// Waits and pauses grow with the time since the last record, within these bounds.
  private static final Duration MIN_WAIT = Duration.ofMillis(20);

  private static final Duration MAX_WAIT = Duration.ofMillis(500);
  private static final Duration MIN_PAUSE = Duration.ofMillis(10);
  private static final Duration MAX_PAUSE = Duration.ofMillis(100);
  private static final int IDLE_TIME_PER_PAUSE = 10;

  /// How long a late response keeps its reservation.
  private static final Duration RESERVATION_GRACE = Duration.ofSeconds(1);

  private final Clock clock;
  private final Workload workload;
  private final Pauses pauses;
  private final Collection<Lane> lanes;

  /// The lanes that wait for room, the longest waiting first.
  private final LinkedHashSet<Lane> turns = new LinkedHashSet<>();

  private long activeNanos;

  /// @param lanes a live view of all lanes
  Planner(Clock clock, Workload workload, Pauses pauses, Collection<Lane> lanes) {
    this.clock = clock;
    this.workload = workload;
    this.pauses = pauses;
    this.lanes = lanes;
    this.activeNanos = clock.nanos();
  }

  /// Notes that records were acquired or finished.
  void noteActivity() {
    activeNanos = clock.nanos();
  }

  /// Returns a lane's next request; null if it has none now.
  ///
  /// @param isOpen whether the lane has a share session
  /// @param acquires whether the member still takes records
  @Nullable Exchange plan(Lane lane, boolean isOpen, boolean acquires) {
    if (!clock.isPast(lane.notBefore)) {
      turns.remove(lane);
      return null;
    }
    lane.resting.values().removeIf(clock::isPast);
    SortedSet<QueuePartition> wanted = new TreeSet<>(lane.assigned);
    wanted.removeIf(each -> !acquires || lane.resting.containsKey(each) || pauses.has(each.name()));
    boolean hasDue = lane.locks.hasDue();
    boolean fetches =
        !wanted.isEmpty()
            && (hasDue
                ? !isOpen || lane.locks.fitInto(wanted)
                : lane.isFlowing || clock.isPast(lane.nextPoll));
    int room = fetches ? takeTurn(lane) : 0;
    if (!fetches || hasDue || room > 0) {
      turns.remove(lane);
    }
    if (room == 0 && !hasDue) {
      return isOpen && lane.assigned.isEmpty() && lane.locks.isEmpty()
          ? Exchange.closing(lane.node)
          : null;
    }
    SortedMap<QueuePartition, List<Acknowledgement>> acknowledgements =
        isOpen ? lane.locks.takeDue() : new TreeMap<>();
    return room == 0
        ? new Exchange(lane.node, acknowledgements, new TreeSet<>(), 0, Duration.ZERO)
        : fetch(lane, acknowledgements, wanted, room);
  }

  /// Returns the unreserved room if it is the lane's turn, or else 0.
  private int takeTurn(Lane lane) {
    turns.add(lane);
    if (!isNext(lane)) {
      return 0;
    }
    long room = workload.room();
    long remaining = workload.remaining();
    for (Lane other : lanes) {
      room -= clock.isPast(other.reservedUntil) ? 0 : other.reserved;
      remaining -= other.reserved;
    }
    return Math.clamp(Math.min(room, remaining), 0, Integer.MAX_VALUE);
  }

  private Exchange fetch(
      Lane lane,
      SortedMap<QueuePartition, List<Acknowledgement>> acknowledgements,
      SortedSet<QueuePartition> wanted,
      int room) {
    int others = 0;
    int flowing = 0;
    for (Lane other : lanes) {
      if (!other.equals(lane) && !other.assigned.isEmpty()) {
        others++;
        flowing += other.isFlowing ? 1 : 0;
      }
    }
    boolean waits =
        !lane.locks.hasUnfinished()
            && !lane.locks.hasDue()
            && (others == 0 || (!lane.isFlowing && workload.room() > others));
    long idleNanos = clock.nanos() - activeNanos;
    Duration maxWait =
        Duration.ofNanos(waits ? Math.clamp(idleNanos, MIN_WAIT.toNanos(), MAX_WAIT.toNanos()) : 0);
    // One record shows that a broker has work, and leaves the rest of the room to the others.
    lane.reserved = waits && others > 0 ? 1 : Math.ceilDiv(room, flowing + 1);
    lane.reservedUntil = clock.deadlineIn(maxWait.plus(RESERVATION_GRACE));
    lane.nextPoll =
        clock.deadlineIn(
            Duration.ofNanos(
                Math.clamp(
                    idleNanos / IDLE_TIME_PER_PAUSE, MIN_PAUSE.toNanos(), MAX_PAUSE.toNanos())));
    return new Exchange(lane.node, acknowledgements, wanted, lane.reserved, maxWait);
  }

  /// Whether a lane waits for room, and is the first to get it.
  boolean isNext(Lane lane) {
    return hasTurns() && turns.getFirst().equals(lane);
  }

  /// Whether any lane waits for room.
  boolean hasTurns() {
    return !turns.isEmpty();
  }

  /// Returns when time alone may give a lane a request.
  ///
  /// @param sinceNanos a time before the last call of [#plan]
  Deadline nextChange(Lane lane, long sinceNanos) {
    List<Deadline> times =
        new ArrayList<>(List.of(lane.notBefore, lane.nextPoll, lane.locks.nextCheck()));
    times.addAll(lane.resting.values());
    lanes.forEach(other -> times.add(other.reservedUntil));
    return times.stream()
        .filter(time -> !time.hasPassed(sinceNanos))
        .reduce(Deadline.NEVER, Deadline::earlier);
  }
}

package io.millrace.coordinator.group.context;

import io.millrace.coordinator.HeapSizes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Counts rebalances by cause since this node became the leader, and remembers the last members
/// that dropped out.
public final class Rebalances {
  private static final int KEPT_DEPARTURES = 20;

  /// The heap size of a group's history without departures.
  private static final int PAST_BYTES = 320;

  private long departureBytes;
  private final Predicate<String> exists;
  private final Map<String, Past> byGroup = new HashMap<>();

  /// @param exists whether there is a group with this id: others are not remembered
  Rebalances(Predicate<String> exists) {
    this.exists = exists;
  }

  /// Why a group rebalances.
  public enum Cause {
    JOINED,
    LEFT,
    /// A member that had left has rejoined with the same id. Consumers leave temporarily when
    /// processing takes longer than `max.poll.interval.ms`.
    RETURNED,
    /// A member reported that processing took longer than `max.poll.interval.ms`.
    POLL_TIMEOUT,
    /// No heartbeat arrived within `session.timeout.ms`.
    SESSION_TIMEOUT,
    /// A member did not rejoin, or did not revoke its partitions, in time.
    REBALANCE_TIMEOUT,
    /// The topics or a member's subscription have changed.
    CHANGED,
    OTHER;

    /// The cause as metrics and messages name it.
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    /// The cause with this label, else [#OTHER].
    public static Cause of(String label) {
      for (Cause cause : values()) {
        if (cause.label().equals(label)) {
          return cause;
        }
      }
      return OTHER;
    }

    /// Classifies the reason that a leaving member sent. Java clients report a poll timeout
    /// (KIP-800).
    public static Cause ofLeaving(@Nullable String reason) {
      return reason != null && reason.contains("poll timeout") ? POLL_TIMEOUT : LEFT;
    }

    /// Whether the member dropped out unintentionally.
    public boolean isFailure() {
      return this == RETURNED
          || this == POLL_TIMEOUT
          || this == SESSION_TIMEOUT
          || this == REBALANCE_TIMEOUT;
    }
  }

  /// The cause of a rebalance, with the text to log.
  public record Reason(Cause cause, String text) {}

  public record Departure(
      String memberId, String clientId, String clientHost, Cause cause, long timeMs) {
    private long heapBytes() {
      return 40 + HeapSizes.of(memberId) + HeapSizes.of(clientId) + HeapSizes.of(clientHost);
    }

    private boolean isLeaving(String member) {
      return cause == Cause.LEFT && memberId.equals(member);
    }

    private Departure because(Cause real) {
      return new Departure(memberId, clientId, clientHost, real, timeMs);
    }
  }

  /// The rebalances of a group by cause, and the departures of its members.
  ///
  /// @param departures the last ones, the oldest first
  public record History(Map<Cause, Long> counts, List<Departure> departures) {
    public static final History NONE = new History(Map.of(), List.of());
  }

  private record Past(EnumMap<Cause, Long> counts, ArrayDeque<Departure> departures) {}

  private Past past(String groupId) {
    Past none = new Past(new EnumMap<>(Cause.class), new ArrayDeque<>());
    return exists.test(groupId) ? byGroup.computeIfAbsent(groupId, _ -> none) : none;
  }

  /// A rebalance has begun.
  public void count(String groupId, Cause cause) {
    past(groupId).counts.merge(cause, 1L, Long::sum);
  }

  /// A member has dropped out.
  public void note(String groupId, Departure departure) {
    if (!exists.test(groupId)) {
      return;
    }
    ArrayDeque<Departure> departures = past(groupId).departures;
    departures.addLast(departure);
    departureBytes += departure.heapBytes();
    if (departures.size() > KEPT_DEPARTURES) {
      departureBytes -= departures.removeFirst().heapBytes();
    }
  }

  long heapBytes() {
    return (long) byGroup.size() * PAST_BYTES + departureBytes;
  }

  /// Forgets all departures if they take more than `maxBytes`. The counts stay.
  public void limitDepartures(long maxBytes) {
    if (departureBytes > maxBytes) {
      byGroup.values().forEach(past -> past.departures.clear());
      departureBytes = 0;
    }
  }

  /// The number of causes for which a group has rebalanced.
  public int causeCount(String groupId) {
    Past past = byGroup.get(groupId);
    return past == null ? 0 : past.counts.size();
  }

  /// Whether a member with this id has left voluntarily.
  public boolean hasLeft(String groupId, String memberId) {
    Past past = byGroup.get(groupId);
    return past != null && past.departures.stream().anyMatch(gone -> gone.isLeaving(memberId));
  }

  /// Records that a member has rejoined, so its departure was not meant to be permanent.
  public void noteReturn(String groupId, String memberId) {
    ArrayDeque<Departure> departures = past(groupId).departures;
    List<Departure> all = new ArrayList<>(departures);
    departures.clear();
    for (Departure gone : all) {
      departures.addLast(gone.isLeaving(memberId) ? gone.because(Cause.RETURNED) : gone);
    }
  }

  public History of(String groupId) {
    Past past = byGroup.get(groupId);
    return past == null
        ? History.NONE
        : new History(new EnumMap<>(past.counts), new ArrayList<>(past.departures));
  }

  void forget(String groupId) {
    Past past = byGroup.remove(groupId);
    if (past != null) {
      past.departures.forEach(gone -> departureBytes -= gone.heapBytes());
    }
  }
}

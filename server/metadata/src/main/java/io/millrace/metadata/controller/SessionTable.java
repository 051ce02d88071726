package io.millrace.metadata.controller;

import io.millrace.host.Deadline;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.log.Quorum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The sessions of all brokers during one term of the active controller, with their deadlines.
/// Guarded by the lock of [BrokerSessions].
final class SessionTable {
  private final BrokerSessions.Settings settings;
  private final TreeMap<Integer, BrokerSession> sessions = new TreeMap<>();

  SessionTable(BrokerSessions.Settings settings) {
    this.settings = settings;
  }

  /// Expired sessions, and brokers that have to be probed.
  record Due(List<BrokerSession> ended, List<BrokerSession> suspects) {
    static final Due NOTHING = new Due(List.of(), List.of());

    boolean isNothing() {
      return ended.isEmpty() && suspects.isEmpty();
    }
  }

  /// The session of a broker; null if there is none.
  @Nullable BrokerSession find(int brokerId) {
    return sessions.get(brokerId);
  }

  /// Starts a session. The broker has caught up once it has applied the metadata up to `offset`.
  BrokerSession begin(int brokerId, long brokerEpoch, long offset, long nowNanos) {
    BrokerSession begun = new BrokerSession(brokerId, brokerEpoch, offset, nowNanos);
    sessions.put(brokerId, begun);
    return begun;
  }

  /// The brokers that have sent heartbeats, as followers of the metadata log. The arguments are the
  /// current monotonic and wall-clock times.
  List<Quorum.Replica> replicas(long nowNanos, long wallMs) {
    return sessions.values().stream()
        .filter(session -> session.beatCount > 0)
        .map(session -> session.replica(nowNanos, wallMs))
        .toList();
  }

  /// Whether all active brokers other than `brokerId` have applied the metadata up to `offset`.
  boolean isKnownToOthers(ClusterImage image, int brokerId, long offset) {
    for (BrokerSession other : sessions.values()) {
      if (other.brokerId != brokerId
          && isInService(image, other)
          && other.metadataOffset < offset) {
        return false;
      }
    }
    return true;
  }

  /// Whether this controller has had a heartbeat under the broker's registration.
  boolean hasHeard(Broker broker) {
    @Nullable BrokerSession session = sessions.get(broker.id());
    return session != null && session.brokerEpoch == broker.epoch() && session.beatCount > 0;
  }

  /// Whether one broker's session is over while all other remote brokers are silent too. It is then
  /// more likely that they cannot connect to this controller than that they have all died.
  boolean areAllSilent(ClusterImage image, long nowNanos) {
    List<BrokerSession> remote =
        sessions.values().stream()
            .filter(each -> each.brokerId != settings.nodeId() && isInService(image, each))
            .toList();
    Duration timeout = settings.sessionTimeout();
    return remote.size() > 1
        && remote.stream().anyMatch(each -> each.isOver(nowNanos, timeout))
        && sessions.values().stream()
            // The heartbeat of a fenced broker also shows that this controller can be reached.
            .filter(each -> each.brokerId != settings.nodeId())
            .filter(each -> each.beatCount > 0 || isInService(image, each))
            .allMatch(each -> each.isOver(nowNanos, timeout.dividedBy(2)));
  }

  /// Gives every broker another session timeout.
  void extendAll(long nowNanos) {
    sessions.values().forEach(each -> each.extend(nowNanos));
  }

  /// Collects the work that is due. Expired sessions are removed, and suspects are marked as being
  /// probed.
  Due due(ClusterImage image, long nowNanos) {
    List<BrokerSession> ended = new ArrayList<>();
    List<BrokerSession> suspects = new ArrayList<>();
    for (BrokerSession session : new ArrayList<>(sessions.values())) {
      boolean isInService = isInService(image, session);
      if (session.isOver(nowNanos, settings.sessionTimeout())) {
        sessions.remove(session.brokerId);
        if (isInService) {
          ended.add(session);
        }
      } else if (session.isProbeDue(nowNanos)) {
        if (isInService && session.brokerId != settings.nodeId()) {
          session.isProbed = true;
          suspects.add(session);
        } else {
          session.probeAtNanos = nowNanos + settings.heartbeatInterval().toNanos();
        }
      }
    }
    return new Due(ended, suspects);
  }

  /// When something will be due next, if nothing changes.
  Deadline next() {
    Deadline next = Deadline.NEVER;
    for (BrokerSession session : sessions.values()) {
      next = next.earlier(new Deadline(session.endsAtNanos(settings.sessionTimeout()), false));
      if (!session.isProbed && session.brokerId != settings.nodeId()) {
        next = next.earlier(new Deadline(session.probeAtNanos, false));
      }
    }
    return next;
  }

  private static boolean isInService(ClusterImage image, BrokerSession session) {
    return image
        .broker(session.brokerId)
        .filter(broker -> !broker.fenced() && broker.epoch() == session.brokerEpoch)
        .isPresent();
  }
}

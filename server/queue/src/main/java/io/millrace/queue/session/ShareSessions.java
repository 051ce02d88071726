package io.millrace.queue.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.coordinator.group.context.Refusal;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.protocol.Sessionless;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.queue.partition.SharePartitions;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The share sessions of a broker. A member has at most one, and each of its requests carries the
/// next epoch.
public final class ShareSessions {
  /// The epoch of a ShareFetch that opens a session.
  public static final int INITIAL_EPOCH = 0;

  /// The epoch of a request that closes its session.
  public static final int FINAL_EPOCH = -1;

  private static final Logger LOG = LoggerFactory.getLogger(ShareSessions.class);
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

  private final SharePartitions partitions;
  private final int maxSessions;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<Member, ShareSession> sessions = new LinkedHashMap<>();

  @GuardedBy("lock")
  private Deadline nextWarning = Deadline.NEVER;

  private record Member(String groupId, String memberId) {}

  /// A session, or the reason why a request has none.
  public sealed interface Lookup {
    record Open(ShareSession session) implements Lookup {}

    record Refused(Refusal refusal) implements Lookup {}
  }

  public ShareSessions(SharePartitions partitions, int maxSessions) {
    this.partitions = partitions;
    this.maxSessions = maxSessions;
  }

  /// Opens a session. It replaces the member's last one, and inherits its locks.
  ///
  /// @param connection identifies the connection for [#closeAll]
  public Lookup open(String groupId, String memberId, Object connection) {
    ShareSession session = new ShareSession(groupId, memberId, connection, partitions);
    Member member = new Member(groupId, memberId);
    lock.lock();
    try {
      if (!sessions.containsKey(member) && sessions.size() >= maxSessions) {
        return new Lookup.Refused(
            limitReached(
                "this broker has %d share sessions (%s)"
                    .formatted(maxSessions, BrokerKeys.GROUP_SHARE_MAX_SHARE_SESSIONS)));
      } else if (!sessions.containsKey(member) && !partitions.services().memory().hasRoom()) {
        return new Lookup.Refused(lackOfMemory());
      }
      ShareSession before = sessions.put(member, session);
      if (before != null) {
        before.end();
      }
      return new Lookup.Open(session);
    } finally {
      lock.unlock();
    }
  }

  /// The error for a session that there is no memory for.
  public Refusal lackOfMemory() {
    return limitReached(partitions.services().memory().explanation());
  }

  /// Logs the refusal, because clients retry it in silence.
  private Refusal limitReached(String reason) {
    Clock clock = partitions.services().host().clock();
    lock.lock();
    try {
      if (nextWarning.isNever() || clock.isPast(nextWarning)) {
        nextWarning = clock.deadlineIn(LOG_INTERVAL);
        LOG.warn("Refusing share sessions: {}. Raise that setting, or use fewer consumers", reason);
      }
    } finally {
      lock.unlock();
    }
    return new Refusal(
        ErrorCode.SHARE_SESSION_LIMIT_REACHED, "No further share session: " + reason + ".");
  }

  /// Returns the session of a request that is not its first, and expects the next epoch. A
  /// [Sessionless] request gets a session that is not kept, and so releases nothing.
  public Lookup resume(String groupId, String memberId, int epoch) {
    if (epoch == Sessionless.EPOCH) {
      return new Lookup.Open(new ShareSession(groupId, memberId, null, partitions));
    }
    lock.lock();
    try {
      ShareSession session = sessions.get(new Member(groupId, memberId));
      if (session == null && epoch != INITIAL_EPOCH) {
        return new Lookup.Refused(
            new Refusal(
                ErrorCode.SHARE_SESSION_NOT_FOUND,
                "The member has no share session with this broker."));
      } else if (session == null || (epoch != FINAL_EPOCH && epoch != session.nextEpoch)) {
        return new Lookup.Refused(
            new Refusal(
                ErrorCode.INVALID_SHARE_SESSION_EPOCH,
                session == null
                    ? "Only a ShareFetch request can open a share session."
                    : "The share session expects epoch %d, not %d."
                        .formatted(session.nextEpoch, epoch)));
      }
      session.nextEpoch = epoch == Integer.MAX_VALUE || epoch == FINAL_EPOCH ? 1 : epoch + 1;
      return new Lookup.Open(session);
    } finally {
      lock.unlock();
    }
  }

  /// Ends a session and releases the member's records, unless another session has replaced it.
  public List<Outcome> close(ShareSession session) {
    return close(session, true);
  }

  private List<Outcome> close(ShareSession session, boolean deliveriesCount) {
    Member member = new Member(session.groupId, session.memberId);
    boolean wasCurrent;
    lock.lock();
    try {
      wasCurrent = sessions.remove(member, session);
      session.end();
    } finally {
      lock.unlock();
    }
    return wasCurrent ? session.release(deliveriesCount, () -> !hasSession(member)) : List.of();
  }

  private boolean hasSession(Member member) {
    lock.lock();
    try {
      return sessions.containsKey(member);
    } finally {
      lock.unlock();
    }
  }

  /// Closes the sessions that a connection has opened.
  ///
  /// @param isDismissed whether the broker has closed it for a reason of its own. The deliveries of
  ///   held records then do not count
  public void closeAll(Object connection, boolean isDismissed) {
    List<ShareSession> opened;
    lock.lock();
    try {
      opened =
          sessions.values().stream()
              .filter(session -> connection.equals(session.connection))
              .toList();
    } finally {
      lock.unlock();
    }
    opened.forEach(session -> close(session, !isDismissed));
  }

  /// Closes the sessions that have a partition of these topics. The deliveries do not count.
  public void closeAllOf(Collection<Uuid> topicIds) {
    List<ShareSession> all;
    lock.lock();
    try {
      all = List.copyOf(sessions.values());
    } finally {
      lock.unlock();
    }
    all.stream().filter(each -> each.hasAnyOf(topicIds)).forEach(each -> close(each, false));
  }

  public int size() {
    lock.lock();
    try {
      return sessions.size();
    } finally {
      lock.unlock();
    }
  }
}

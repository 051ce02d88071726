package io.millrace.metadata.controller;

import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.Uuid;
import java.time.Duration;

/// The heartbeat state of a registered broker on the active controller. Guarded by the lock of
/// [BrokerSessions].
final class BrokerSession {
  final int brokerId;
  final long brokerEpoch;

  /// The broker is unfenced only when it has applied the metadata log up to this offset.
  final long catchUpOffset;

  /// Grows with every heartbeat.
  long beatCount;

  /// The metadata offset that the broker last reported as applied; -1 before its first report.
  long metadataOffset = -1;

  /// When the broker is probed next.
  long probeAtNanos;

  boolean isProbed;

  /// Whether the log has said that the broker stays fenced because of another one.
  boolean hasLoggedWait;

  /// Whether the broker's address has accepted a probe.
  boolean hasAccepted;

  /// The heartbeats in service before that.
  long unprovenBeats;

  /// The [#beatCount] at the first refused probe; `Long.MAX_VALUE` if there was none.
  private long refusedAtBeat = Long.MAX_VALUE;

  /// Whether the heartbeat connection was closed since the last heartbeat.
  boolean isDisconnected;

  /// Whether the broker is in controlled shutdown, and since when.
  private boolean isLeaving;

  long leavingSinceNanos;

  /// The metadata offset by which the broker had handed over every partition that another broker
  /// can lead. `Long.MAX_VALUE` until then.
  long handedOverOffset = Long.MAX_VALUE;

  private long heardAtNanos;

  /// The end of the metadata log at the last heartbeat.
  private long committedThen = Long.MAX_VALUE;

  private long caughtUpAtNanos;
  private boolean hasCaughtUp;

  BrokerSession(int brokerId, long brokerEpoch, long catchUpOffset, long nowNanos) {
    this.brokerId = brokerId;
    this.brokerEpoch = brokerEpoch;
    this.catchUpOffset = catchUpOffset;
    this.heardAtNanos = nowNanos;
    this.probeAtNanos = nowNanos;
  }

  /// @param offset the offset up to which the broker has applied the metadata log
  /// @param committed the offset up to which the metadata log is committed
  void beat(long nowNanos, long offset, long committed, Duration heartbeatInterval) {
    if (offset >= Math.min(committed, committedThen)) {
      caughtUpAtNanos = offset >= committed ? nowNanos : heardAtNanos;
      hasCaughtUp = true;
    }
    committedThen = committed;
    heardAtNanos = nowNanos;
    probeAtNanos = nowNanos + 2 * heartbeatInterval.toNanos();
    metadataOffset = offset;
    isDisconnected = false;
    beatCount++;
  }

  /// Notes that the broker is in controlled shutdown.
  ///
  /// @param leaderships the number of partitions that it leads and another broker could lead
  /// @param offset the offset up to which this is known
  void leave(long nowNanos, int leaderships, long offset) {
    if (!isLeaving) {
      isLeaving = true;
      leavingSinceNanos = nowNanos;
    }
    handedOverOffset = leaderships > 0 ? Long.MAX_VALUE : Math.min(handedOverOffset, offset);
  }

  void extend(long nowNanos) {
    heardAtNanos = nowNanos;
  }

  long endsAtNanos(Duration timeout) {
    return heardAtNanos + timeout.toNanos();
  }

  boolean isOver(long nowNanos, Duration timeout) {
    return nowNanos - endsAtNanos(timeout) >= 0;
  }

  /// Whether the registered process is known to be running: it sent a heartbeat to this controller,
  /// within the timeout, and its connection is still open.
  boolean isAlive(long nowNanos, Duration timeout) {
    return beatCount > 0 && !isDisconnected && !isOver(nowNanos, timeout);
  }

  /// The broker as a follower of the metadata log. The arguments are the current monotonic and
  /// wall-clock times.
  Quorum.Replica replica(long nowNanos, long wallMs) {
    return new Quorum.Replica(
        brokerId,
        Uuid.ZERO,
        metadataOffset + 1,
        wallMs - (nowNanos - heardAtNanos) / 1_000_000,
        hasCaughtUp ? wallMs - (nowNanos - caughtUpAtNanos) / 1_000_000 : -1);
  }

  /// Notes a refused probe, and returns whether it proves that the process is gone. It does not if
  /// the broker gave no cause for suspicion, or has outlived an earlier refusal: its address may
  /// lead elsewhere from here, as `localhost` does.
  boolean noteRefused(long nowNanos, Duration heartbeatInterval) {
    refusedAtBeat = Math.min(refusedAtBeat, beatCount);
    boolean isSuspect =
        isDisconnected
            || beatCount == 0
            || nowNanos - heardAtNanos >= 2 * heartbeatInterval.toNanos();
    return hasAccepted || (isSuspect && refusedAtBeat == beatCount);
  }

  /// Schedules the next probe. None is due while the next heartbeat is not overdue.
  void noteProbed(long nowNanos, Duration heartbeatInterval) {
    boolean isSuspect = isDisconnected || beatCount == 0;
    long interval = heartbeatInterval.toNanos();
    probeAtNanos =
        nowNanos
            + (isSuspect ? interval : Math.max(interval, heardAtNanos + 2 * interval - nowNanos));
  }

  boolean isProbeDue(long nowNanos) {
    return !isProbed && nowNanos - probeAtNanos >= 0;
  }
}

package io.millrace.coordinator;

import io.millrace.host.Clock;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.replication.LedPartition;
import java.time.Duration;

/// Holds commands back that would write more while much of what was decided waits to be committed,
/// for example because too few replicas are in sync.
///
/// A refused client may be a member of a group that gives its partitions up. Or its heartbeat is
/// read only after the refusal, because both come over the same connection. So no member may time
/// out until the refused clients have had time to retry. Nothing is lost by that, since no answer
/// could leave meanwhile.
final class BackPressure {
  /// The number of records that may wait to be committed.
  static final int MAX_UNCOMMITTED = 20_000;

  /// How long a command waits for room.
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /// How long timeouts are put off while commands wait for room, and after the last one did. The
  /// next heartbeat of a client may stand behind such a command in the same connection.
  private static final Duration RESPITE = PATIENCE.multipliedBy(2);

  private final Clock clock;
  private final LedPartition partition;

  /// Until when timeouts are put off; monotonic.
  private volatile long respiteEndNanos;

  BackPressure(Clock clock, LedPartition partition) {
    this.clock = clock;
    this.partition = partition;
    this.respiteEndNanos = clock.nanos();
  }

  /// Whether more may be written behind `endOffset`.
  boolean hasRoom(long endOffset) {
    return partition.isCommitted(endOffset - MAX_UNCOMMITTED);
  }

  /// Waits for room behind `endOffset`. Throws [CoordinatorException] with
  /// `COORDINATOR_NOT_AVAILABLE` if there is none in time.
  void awaitRoom(long endOffset) throws CoordinatorException, InterruptedException {
    putTimeoutsOff();
    ErrorCode outcome =
        partition.awaitCommitted(endOffset - MAX_UNCOMMITTED, clock.deadlineIn(PATIENCE));
    putTimeoutsOff();
    if (outcome != ErrorCode.NONE && outcome != ErrorCode.NOT_LEADER_OR_FOLLOWER) {
      throw new CoordinatorException(
          ErrorCode.COORDINATOR_NOT_AVAILABLE,
          MAX_UNCOMMITTED + " records of " + partition.name() + " wait to be committed");
    }
  }

  private void putTimeoutsOff() {
    respiteEndNanos = clock.nanos() + RESPITE.toNanos();
  }

  /// How long a timeout has to be put off; not positive if it may take effect.
  Duration respite() {
    return Duration.ofNanos(respiteEndNanos - clock.nanos());
  }
}

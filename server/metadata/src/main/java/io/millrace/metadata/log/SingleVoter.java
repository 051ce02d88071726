package io.millrace.metadata.log;

import io.millrace.host.Deadline;
import io.millrace.metadata.CommandFailedException;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.function.Supplier;

/// The quorum of a cluster with a single voter: it always leads, and no other node can join.
///
/// @param position the current position of its log
public record SingleVoter(Voter self, Supplier<Position> position) implements Quorum {

  /// The epoch in which the node leads, and the offset after its last record.
  public record Position(int epoch, long endOffset) {}

  @Override
  public Description describe() {
    Position now = position.get();
    return new Description(
        self.nodeId(),
        now.epoch(),
        now.endOffset(),
        List.of(self),
        List.of(new Replica(self.nodeId(), Uuid.ZERO, now.endOffset(), -1, -1)),
        List.of());
  }

  @Override
  public boolean hasLeaderLease() {
    return true;
  }

  @Override
  public void addVoter(Voter voter, Deadline deadline) throws CommandFailedException {
    throw unchangeable();
  }

  @Override
  public void removeVoter(int voterId, Uuid directoryId, Deadline deadline)
      throws CommandFailedException {
    throw unchangeable();
  }

  private CommandFailedException unchangeable() {
    return new CommandFailedException(
        ErrorCode.UNSUPPORTED_VERSION,
        "Node %d keeps the metadata alone and was started without a quorum. Start it with controller.quorum.voters to make it the first of several"
            .formatted(self.nodeId()));
  }
}

package io.millrace.metadata.controller;

import io.millrace.host.Deadline;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.controller.PendingCommands.Pending;
import java.util.Optional;

/// A command that was decided and is being committed.
public final class Proposal<A> {
  private final Proposals proposals;
  private final A answer;

  /// Empty if there is nothing to wait for.
  private final Optional<Pending> pending;

  Proposal(Proposals proposals, A answer, Optional<Pending> pending) {
    this.proposals = proposals;
    this.answer = answer;
    this.pending = pending;
  }

  /// Waits until the decision is committed and applied on this node.
  public A await(Deadline deadline) throws CommandFailedException, InterruptedException {
    if (pending.isPresent()) {
      proposals.await(pending.get(), deadline);
    }
    return answer;
  }
}

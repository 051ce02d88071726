package io.millrace.broker.api;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.listeners.request.Reply;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.Proposal;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.function.Function;

/// Runs a controller command while the request is being handled, so that the requests of a
/// connection take effect in order. The reply then waits for the commit.
public final class ControllerReply {
  /// The minimum timeout. Clients may ask for less than one disk write takes.
  private static final int SHORTEST_TIMEOUT_MS = 1_000;

  /// The timeout for requests that specify none.
  public static final int DEFAULT_TIMEOUT_MS = 30_000;

  private final ControllerRuntime controller;
  private final Clock clock;

  public ControllerReply(ControllerRuntime controller, Clock clock) {
    this.controller = controller;
    this.clock = clock;
  }

  /// `answered` builds the response from a result, `failed` from an error.
  public <A> Reply propose(
      Command<A> command,
      int timeoutMs,
      Function<A, ApiMessage> answered,
      Function<Outcome, ApiMessage> failed) {
    Deadline deadline =
        clock.deadlineIn(Duration.ofMillis(Math.max(timeoutMs, SHORTEST_TIMEOUT_MS)));
    Proposal<A> proposal;
    try {
      proposal = controller.propose(command);
    } catch (CommandFailedException e) {
      return new Reply.Now(failed.apply(outcome(e)));
    }
    return new Reply.Later(
        () -> {
          try {
            return answered.apply(proposal.await(deadline));
          } catch (CommandFailedException e) {
            return failed.apply(outcome(e));
          }
        });
  }

  private static Outcome outcome(CommandFailedException e) {
    return new Outcome(e.error(), String.valueOf(e.getMessage()));
  }

  /// The error for a client that expects another cluster.
  public static Outcome foreign(String theirs, String ours) {
    return new Outcome(
        ErrorCode.INCONSISTENT_CLUSTER_ID, "This is cluster " + ours + ", not " + theirs);
  }

  /// How long to work on a request, so that the reason for a timeout still reaches a broker that
  /// has forwarded it.
  public static Duration within(int timeoutMs) {
    return Duration.ofMillis(timeoutMs - timeoutMs / 10);
  }
}

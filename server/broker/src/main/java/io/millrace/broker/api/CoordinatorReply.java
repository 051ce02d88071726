package io.millrace.broker.api;

import io.millrace.coordinator.Answer;
import io.millrace.coordinator.Command;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.coordinator.Machine;
import io.millrace.listeners.request.Reply;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.function.Function;

/// Runs a coordinator command while the request is being handled, so that the requests of a
/// connection take effect in order. The reply then waits for the result.
public final class CoordinatorReply {
  /// The timeout for committing a result.
  public static final Duration COMMIT_LIMIT = Duration.ofSeconds(5);

  /// How long the next request of a connection may stay unread while a result is being committed.
  /// It is far below every session timeout, since that request may be a heartbeat.
  private static final Duration BRIEF_LIMIT = Duration.ofMillis(250);

  private CoordinatorReply() {}

  /// `answered` builds the response from a result, `failed` from an error.
  public static <M extends Machine, A> Reply ask(
      Coordinator<M> coordinator,
      String key,
      Command<M, A> command,
      Function<A, ApiMessage> answered,
      Function<ErrorCode, ApiMessage> failed)
      throws InterruptedException {
    try {
      return of(coordinator.submit(key, command), answered, failed);
    } catch (CoordinatorException e) {
      return new Reply.Now(failed.apply(e.error()));
    }
  }

  /// Like [#ask], for a result that is complete or still pending.
  static <A> Reply of(
      Answer<A> answer, Function<A, ApiMessage> answered, Function<ErrorCode, ApiMessage> failed)
      throws InterruptedException {
    if (answer.isReady()) {
      return new Reply.Now(await(answer, answered, failed));
    }
    return new Reply.Later(
        new Reply.Answer() {
          @Override
          public ApiMessage await() throws InterruptedException {
            return CoordinatorReply.await(answer, answered, failed);
          }

          @Override
          public boolean awaitBriefly() throws InterruptedException {
            return answer.awaitCommit(BRIEF_LIMIT);
          }

          @Override
          public void abandon() {
            answer.abandon();
          }
        });
  }

  private static <A> ApiMessage await(
      Answer<A> answer, Function<A, ApiMessage> answered, Function<ErrorCode, ApiMessage> failed)
      throws InterruptedException {
    try {
      return answered.apply(answer.await(COMMIT_LIMIT));
    } catch (CoordinatorException e) {
      return failed.apply(e.error());
    }
  }
}

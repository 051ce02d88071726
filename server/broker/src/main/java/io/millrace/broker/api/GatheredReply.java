package io.millrace.broker.api;

import io.millrace.coordinator.Answer;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.listeners.request.Reply;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A response assembled from several coordinator results, for example one per group.
public final class GatheredReply<A> {
  private final List<Part<A>> parts = new ArrayList<>();

  /// A complete or pending result, or an error.
  private record Part<A>(
      @Nullable A value, @Nullable Answer<A> answer, Function<ErrorCode, A> failed) {
    A await() throws InterruptedException {
      if (value != null) {
        return value;
      }
      try {
        if (answer != null) {
          return answer.await(CoordinatorReply.COMMIT_LIMIT);
        }
      } catch (CoordinatorException e) {
        return failed.apply(e.error());
      }
      return failed.apply(ErrorCode.UNKNOWN_SERVER_ERROR);
    }

    boolean isReady() {
      return answer == null || answer.isReady();
    }
  }

  /// Adds a result that needs no coordinator.
  public void add(A value) {
    parts.add(new Part<>(value, null, _ -> value));
  }

  /// A call to a coordinator.
  @FunctionalInterface
  public interface Question<A> {
    Answer<A> ask() throws CoordinatorException, InterruptedException;
  }

  /// Adds the result of a call. If the coordinator rejects the call, `failed` builds the result.
  public void ask(Question<A> question, Function<ErrorCode, A> failed) throws InterruptedException {
    try {
      Answer<A> answer = question.ask();
      if (answer.isReady()) {
        add(answer.await(Duration.ZERO)); // the value alone takes less heap
      } else {
        parts.add(new Part<>(null, answer, failed));
      }
    } catch (CoordinatorException e) {
      add(failed.apply(e.error()));
    }
  }

  /// Builds the response from all results, in the order in which they were added.
  public Reply reply(Function<List<A>, ApiMessage> response) throws InterruptedException {
    if (parts.stream().allMatch(Part::isReady)) {
      return new Reply.Now(response.apply(await()));
    }
    return new Reply.Later(
        new Reply.Answer() {
          @Override
          public ApiMessage await() throws InterruptedException {
            return response.apply(GatheredReply.this.await());
          }

          @Override
          public void abandon() {
            for (Part<A> part : parts) {
              Answer<A> answer = part.answer();
              if (answer != null) {
                answer.abandon();
              }
            }
          }
        });
  }

  private List<A> await() throws InterruptedException {
    List<A> answers = new ArrayList<>(parts.size());
    for (Part<A> part : parts) {
      answers.add(part.await());
    }
    return answers;
  }
}

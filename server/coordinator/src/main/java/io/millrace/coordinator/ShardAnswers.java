package io.millrace.coordinator;

import io.millrace.host.Clock;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The outstanding answers of a shard. Guarded by the shard's lock.
final class ShardAnswers implements Answers {
  private final Clock clock;
  private final ShardTerm term;

  /// The answers that the machine has yet to complete.
  private final Set<Answer<?>> open = new LinkedHashSet<>();

  /// The answers that the current command has opened.
  private final List<Answer<?>> opened = new ArrayList<>();

  /// The answers that the current command has completed.
  private final List<Answer<?>> given = new ArrayList<>();

  ShardAnswers(Clock clock, ShardTerm term) {
    this.clock = clock;
    this.term = term;
  }

  @Override
  public <A> Answer<A> open() {
    Answer<A> answer = new Answer<>(clock, term, this::onGiven);
    open.add(answer);
    opened.add(answer);
    return answer;
  }

  private void onGiven(Answer<?> answer) {
    open.remove(answer);
    given.add(answer);
  }

  /// The answer to a command that was decided.
  <A> Answer<A> to(Decision<A> decision) {
    Answer<A> later = decision.later();
    if (later != null) {
      return later;
    }
    Answer<A> answer = new Answer<>(clock, term, _ -> {});
    @Nullable A value = decision.value();
    if (value != null) {
      answer.complete(value);
    }
    given.add(answer);
    return answer;
  }

  /// Discards the answers opened by a rejected decision; no caller will ever wait for them.
  void forgetOpened() {
    opened.forEach(open::remove);
  }

  /// Settles the answers that the command completed: they may be sent once everything below
  /// `endOffset` is committed.
  void settle(long endOffset) {
    opened.clear();
    for (Answer<?> answer : given) {
      answer.settle(endOffset);
    }
    given.clear();
  }

  void failAll(CoordinatorException why) {
    open.forEach(answer -> answer.fail(why));
    open.clear();
  }
}

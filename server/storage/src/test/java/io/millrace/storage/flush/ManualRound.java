package io.millrace.storage.flush;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.checkpoint.FlushPoint;
import io.millrace.storage.segment.LogSegments;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;

/// A round that a test fills and writes by itself, without logs and without a flusher.
public final class ManualRound {
  private static final FlushedLog NO_LOG =
      new FlushedLog() {
        @Override
        public <T> T locked(BiFunction<FlushSteps, LogSegments, T> step) {
          throw new UnsupportedOperationException();
        }

        @Override
        public void onFlushed(Wakeups wakeups) {}
      };

  private final Journal journal;
  private final FlushQueue queue;

  public ManualRound(Journal journal) {
    this.journal = journal;
    this.queue = new FlushQueue(journal::newFrame);
  }

  /// Adds the bytes of a segment from `begin` on.
  ///
  /// @param isTruncated whether the log is truncated before the round runs
  public void add(Path log, FlushPoint begin, boolean isTruncated) throws IOException {
    FlushTerm term = new FlushTerm(begin);
    queue.add(
        new Flush(NO_LOG, log, term, begin),
        JournalFrame.nameOf(log),
        FlushPoint.atEndOf(begin.segment()),
        null);
    if (isTruncated) {
      term.end();
    }
  }

  /// Returns the logs whose bytes the journal has taken.
  public List<Path> write() throws IOException {
    assertThat(queue.tryTakeTurn()).isTrue();
    Round round = Objects.requireNonNull(queue.take());
    journal.write(round);
    return round.flushes.stream()
        .filter(flush -> !flush.isDropped)
        .map(flush -> flush.directory)
        .toList();
  }
}

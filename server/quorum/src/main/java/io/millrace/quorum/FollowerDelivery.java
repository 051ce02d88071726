package io.millrace.quorum;

import io.millrace.host.Mailbox;
import io.millrace.host.Tasks;
import io.millrace.metadata.log.MetadataLog.Follower;
import io.millrace.metadata.log.MetadataLog.Snapshot;
import io.millrace.metadata.record.MetadataRecord;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Delivers events to the log's follower, in order and from one task. The engine's threads only
/// queue events, and never run the follower's code.
final class FollowerDelivery {
  /// The maximum number of entries queued for the follower. Beyond that the engine blocks.
  private static final int MAX_WAITING = 1_000;

  private final Follower follower;
  private final Mailbox<Event> events = new Mailbox<>();
  private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();

  /// Completed when the task has ended, to release callers that wait for the follower.
  private final CompletableFuture<Void> end = new CompletableFuture<>();

  @FunctionalInterface
  private interface Event {
    void tell(Follower follower) throws IOException;
  }

  FollowerDelivery(Follower follower) {
    this.follower = follower;
  }

  Tasks.Task start(Tasks tasks) {
    return tasks.startDedicated("metadata-log", this::run);
  }

  private void run() throws IOException, InterruptedException {
    try {
      for (Event event = events.take(); event != null; event = events.take()) {
        event.tell(follower);
      }
    } finally {
      events.close();
      end.complete(null);
    }
  }

  void loaded(Snapshot snapshot) {
    events.put(to -> to.onSnapshot(snapshot.offset(), snapshot.epoch(), snapshot.records()));
  }

  /// Blocks while [#MAX_WAITING] events are queued.
  void committed(long baseOffset, int epoch, List<MetadataRecord> records)
      throws InterruptedException {
    events.awaitRoom(MAX_WAITING);
    events.put(to -> to.onCommitted(baseOffset, epoch, records));
  }

  void leading(int epoch) {
    events.put(to -> to.onLeading(epoch));
  }

  /// Announces that the leadership from [#leading] is over.
  void notLeading() {
    events.put(Follower::onNotLeading);
  }

  /// The follower's snapshot after all events so far.
  Snapshot snapshot() throws IOException, InterruptedException {
    CompletableFuture<Snapshot> answer = new CompletableFuture<>();
    events.put(to -> answer.complete(to.snapshot()));
    await(answer);
    if (!answer.isDone()) {
      throw new IOException("delivery to the follower has stopped");
    }
    return answer.join();
  }

  /// Waits until all events so far were delivered, or the task has ended.
  void pass() throws InterruptedException {
    CompletableFuture<Void> passed = new CompletableFuture<>();
    events.put(_ -> passed.complete(null));
    await(passed);
  }

  private void await(CompletableFuture<?> answer) throws InterruptedException {
    try {
      CompletableFuture.anyOf(answer, end).get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("neither of the two fails", e);
    }
  }

  /// Fails the task with the first `cause`, ahead of any queued event, because the log cannot
  /// continue. The task's owner then ends the process.
  void fail(IOException cause) {
    if (failure.compareAndSet(null, cause)) {
      events.putFirst(
          List.of(
              _ -> {
                throw cause;
              }));
    }
  }

  void throwIfFailed() throws IOException {
    IOException cause = failure.get();
    if (cause != null) {
      throw cause;
    }
  }

  boolean hasEnded() {
    return end.isDone();
  }

  /// Delivers the remaining events, and ends the task.
  void stop() {
    events.finish();
  }
}

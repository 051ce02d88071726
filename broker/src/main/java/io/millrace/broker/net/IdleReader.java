package io.millrace.broker.net;

import org.jspecify.annotations.Nullable;

/// Lets the reading task of a connection finish a request alone if no other request is under way.
/// The task then flushes the records and sends the response itself. Waking the flusher and the
/// writing task for that costs more processor time than the rest of a small request.
///
/// Used by the reading task only.
final class IdleReader {
  private final FrameReader frames;
  private final ResponseQueue responses;
  private final TaskKind kind;
  private @Nullable Runnable work;

  IdleReader(FrameReader frames, ResponseQueue responses, TaskKind kind) {
    this.frames = frames;
    this.responses = responses;
    this.kind = kind;
  }

  /// Whether the current request is the only one of the connection.
  boolean isIdle() {
    return frames.isDrained() && responses.isIdle();
  }

  /// A virtual thread takes no work, since it would block its carrier on the disk.
  boolean canTakeWork() {
    return kind == TaskKind.DEDICATED && work == null && isIdle();
  }

  void takeWork(Runnable taken) {
    work = taken;
  }

  /// Runs the work that the handler of the current request has left.
  void runWork() {
    Runnable taken = work;
    if (taken != null) {
      work = null;
      taken.run();
    }
  }
}

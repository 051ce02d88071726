package io.millrace.storage.flush;

import io.millrace.storage.checkpoint.FlushPoint;
import java.nio.file.Path;

/// The bytes that one log has put into a round. They are consecutive, and in one segment.
public final class Flush {
  final FlushedLog log;
  final Path directory;
  final FlushTerm term;
  final int begin;

  /// These two change under the lock of the [FlushQueue], while the round is open.
  FlushPoint end;

  long round = -1;

  /// Whether the journal has left the bytes out. Used by the task that runs the round.
  boolean isDropped;

  /// Creates a flush without bytes, which continues from `begin`.
  Flush(FlushedLog log, Path directory, FlushTerm term, FlushPoint begin) {
    this.log = log;
    this.directory = directory;
    this.term = term;
    this.begin = begin.position();
    this.end = begin;
  }

  /// Whether a replay may write the bytes: they still belong to the log, and continue what is
  /// durable.
  boolean isReplayable() {
    FlushPoint durable = term.point();
    return !term.isOver()
        && !end.segment().isReplaced()
        && durable.segment() == end.segment()
        && begin <= durable.position();
  }
}

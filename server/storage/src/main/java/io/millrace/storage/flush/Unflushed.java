package io.millrace.storage.flush;

import io.millrace.storage.checkpoint.FlushPoint;
import io.millrace.storage.segment.Segment;
import java.nio.file.Path;
import java.util.List;

/// The files that one force must make durable: a log up to its end when the force began.
///
/// @param directory the directory of the log, with the names of its files
/// @param isDirectoryNew whether the name of the directory is not durable yet
/// @param hasNewFiles whether the name of a file in it is not durable yet
/// @param segments the segments with bytes that are not durable, ascending. All but the last are
///   sealed
/// @param end the end of the log at that moment, which is in the last segment
/// @param term the term in which the flush began
public record Unflushed(
    Path directory,
    boolean isDirectoryNew,
    boolean hasNewFiles,
    List<Segment> segments,
    FlushPoint end,
    FlushTerm term) {}

package io.millrace.storage.repair;

import io.millrace.host.Disk;
import io.millrace.protocol.TopicPartition;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The progress of the [Scrubber] in a directory. The file `scrub-progress` keeps it across
/// restarts. Without the file, a round starts over.
///
/// @param startedMs when the round began, by the wall clock
/// @param partition the partition that was read last; null if none was in this round
/// @param offset the offset up to which that partition was read; `Long.MAX_VALUE` if all of it was
/// @param isDone whether everything was read in this round
record ScrubProgress(
    long startedMs, @Nullable TopicPartition partition, long offset, boolean isDone) {
  private static final String FILE = "scrub-progress";
  private static final int FIELDS = 4;
  private static final String NONE = "-";

  /// The beginning of a round.
  static ScrubProgress begin(long nowMs) {
    return new ScrubProgress(nowMs, null, 0, false);
  }

  ScrubProgress at(TopicPartition newPartition, long newOffset) {
    return new ScrubProgress(startedMs, newPartition, newOffset, false);
  }

  ScrubProgress done() {
    return new ScrubProgress(startedMs, null, 0, true);
  }

  /// The offset from which a partition is still to be read in this round; `Long.MAX_VALUE` if it
  /// was read.
  long nextOffset(TopicPartition other) {
    int order = partition == null ? 1 : other.compareTo(partition);
    if (order == 0) {
      return offset;
    }
    return order > 0 ? 0 : Long.MAX_VALUE;
  }

  static Optional<ScrubProgress> read(Disk disk, Path directory) throws IOException {
    return SmallFile.readDispensable(disk, directory.resolve(FILE)).flatMap(ScrubProgress::parse);
  }

  private static Optional<ScrubProgress> parse(String text) {
    String[] fields = text.strip().split(" ", -1);
    if (fields.length != FIELDS) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new ScrubProgress(
              Long.parseLong(fields[0]),
              LogNames.partition(fields[1]).orElse(null),
              Long.parseLong(fields[2]),
              Boolean.parseBoolean(fields[3])));
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  /// Not durable: if a crash loses progress, that data is read again.
  void write(Disk disk, Path directory) throws IOException {
    SmallFile.replaceLazily(
        disk,
        directory.resolve(FILE),
        "%d %s %d %s\n".formatted(startedMs, partition == null ? NONE : partition, offset, isDone));
  }
}

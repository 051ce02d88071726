package io.millrace.cli.stored;

import io.millrace.protocol.TopicPartition;
import io.millrace.storage.offline.LogInspection;
import io.millrace.storage.offline.LogReport;
import java.nio.file.Path;

/// Prints what `millrace log verify` finds, as it finds it.
interface VerifyReport {
  void directory(Path path, LogInspection.State state);

  /// Returns whether the log is damaged.
  boolean partition(LogReport log);

  void metadata(TopicPartition partition, MetadataCheck log);

  /// The disk or the file system has failed to read the log.
  void unreadable(TopicPartition partition, String why);

  void end();
}

package io.millrace.tiering.upload;

import io.millrace.metadata.archive.PartitionArchive;

/// What a leader remembers of the rewrites of one partition.
///
/// @param replacedTo where the replacement of a compacted log continues; -1 if none is under way
/// @param replacing how far the log was compacted when the last replacement began; -1 if none has
/// @param replaced the same for the last replacement that has ended
/// @param differsBelow the offset below which the log is known to differ from the store
record RewriteProgress(long replacedTo, long replacing, long replaced, long differsBelow) {
  static final RewriteProgress NONE = new RewriteProgress(-1, -1, -1, 0);

  /// @param from where the replacement begins; -1 if none is due
  RewriteProgress beginningAt(long from, long compactedTo) {
    return new RewriteProgress(from, compactedTo, replaced, differsBelow);
  }

  /// The progress after a part of a replacement is committed.
  RewriteProgress afterReplacing(Job job, PartitionArchive archive) {
    return job.to() >= archive.end()
        ? new RewriteProgress(-1, replacing, replacing, differsBelow)
        : new RewriteProgress(job.to(), replacing, replaced, differsBelow);
  }

  RewriteProgress differingBelow(long offset) {
    return new RewriteProgress(replacedTo, replacing, replaced, offset);
  }
}

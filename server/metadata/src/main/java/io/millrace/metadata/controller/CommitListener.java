package io.millrace.metadata.controller;

import io.millrace.metadata.record.MetadataRecord;
import java.util.List;

/// Is notified of committed records as soon as the image has them. Called by the task that follows
/// the metadata log, one call at a time, so it must not wait for commands.
public interface CommitListener {
  /// Called when the log was replaced by a snapshot of everything up to and including `offset`.
  void onSnapshot(long offset, int epoch);

  /// Called when records were committed. The first is at `baseOffset`, and the leader of `epoch`
  /// wrote them.
  void onCommitted(long baseOffset, int epoch, List<MetadataRecord> records);
}

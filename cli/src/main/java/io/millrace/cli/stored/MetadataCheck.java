package io.millrace.cli.stored;

import io.millrace.metadata.log.LocalMetadataLog;
import io.millrace.metadata.log.MetadataLog;
import io.millrace.metadata.log.MetadataLogException;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.storage.offline.LogInspection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Reads the metadata log of a node as its start does. Unlike damage in other logs, damage in this
/// one keeps the node from starting.
final class MetadataCheck implements MetadataLog.Follower {
  private long offset = -1;
  private long records;
  private String problem = "";

  private MetadataCheck() {}

  static MetadataCheck of(LogInspection inspection, Path logDirectory) throws IOException {
    MetadataCheck check = new MetadataCheck();
    try (LocalMetadataLog log =
        new LocalMetadataLog(
            inspection.state().nodeId(), inspection.trial(), logDirectory, Long.MAX_VALUE)) {
      log.follow(check);
    } catch (MetadataLogException e) {
      check.problem = String.valueOf(e.getMessage());
    }
    return check;
  }

  @Override
  public void onSnapshot(long last, int epoch, List<MetadataRecord> all) {
    offset = last;
    records = all.size();
  }

  @Override
  public void onCommitted(long baseOffset, int epoch, List<MetadataRecord> some) {
    offset = baseOffset + Math.max(0, some.size() - 1);
    records += some.size();
  }

  @Override
  public void onLeading(int epoch) {}

  @Override
  public void onNotLeading() {}

  @Override
  public MetadataLog.Snapshot snapshot() {
    throw new IllegalStateException("nothing is appended");
  }

  /// The offset after the last record.
  long endOffset() {
    return offset + 1;
  }

  /// The records of the last snapshot and those after it.
  long records() {
    return records;
  }

  /// Why the node does not start; empty if all is well.
  String problem() {
    return problem;
  }
}

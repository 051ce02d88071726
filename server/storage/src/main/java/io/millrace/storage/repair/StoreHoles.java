package io.millrace.storage.repair;

import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.RemoteLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The offsets of a tiered log that a leader had lost before their upload. A replica may still have
/// them, so "below the end of the store" does not mean "in the store".
public final class StoreHoles {
  private static final Logger LOG = LoggerFactory.getLogger(StoreHoles.class);

  private StoreHoles() {}

  public static List<OffsetRange> of(PartitionLog log) {
    RemoteLog remote = log.remote();
    return remote == null ? List.of() : remote.holes();
  }

  /// Keeps the segments with such records as truncated records. Call before the offsets below `end`
  /// are left to the store.
  public static void keepLocalCopies(PartitionLog log, long end) throws IOException {
    List<OffsetRange> present = new ArrayList<>();
    for (OffsetRange hole : of(log)) {
      present.addAll(
          LossReport.presentIn(log, new OffsetRange(hole.from(), Math.min(hole.to(), end))));
    }
    if (!present.isEmpty()) {
      log.reshaping()
          .keepSegmentsWith(present)
          .ifPresent(
              kept ->
                  LOG.error(
                      "{} has records at the offsets {}, which a leader had lost before their upload. Consumers do not get those that the store lacks. Their segments are kept in {} ('millrace log dump')",
                      log.partition(),
                      LossReport.text(present),
                      kept));
    }
  }
}

package io.millrace.storage.repair;

import io.millrace.storage.checkpoint.LostOffsets;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.file.SmallFile;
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
    keep(log, of(log), end);
  }

  /// The same for first records that an operator has restored, although the store begins after
  /// them. Call before the log takes the store's `start`.
  public static void keepRestoredBeginning(PartitionLog log, long start) throws IOException {
    List<OffsetRange> restored = restoredBelow(log, start);
    if (!restored.isEmpty()) {
      keep(log, restored, start);
      log.damage().noteLost(restored);
    }
  }

  /// The lost first offsets that an operator has restored, if they end at `start`.
  public static List<OffsetRange> restoredBelow(PartitionLog log, long start) throws IOException {
    return SmallFile.readText(
            log.home().host().disk(), log.path().resolve(LogNames.BEGINNING_RESTORED))
        .stream()
        .flatMap(text -> LostOffsets.parse(text).stream())
        .filter(range -> range.to() == start)
        .toList();
  }

  private static void keep(PartitionLog log, List<OffsetRange> holes, long end) throws IOException {
    List<OffsetRange> present = new ArrayList<>();
    for (OffsetRange hole : holes) {
      present.addAll(LossReport.presentIn(log, hole.within(0, end)));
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

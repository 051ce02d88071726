package io.millrace.tiering.restore;

import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.tiering.bucket.StoreFailure;
import java.io.IOException;

/// Checks that the store delivers what a restore would need. The plan has compared the keys and
/// their sizes already.
public final class Verification {
  /// So many indexes are read even without the records. A listed object may be unreadable.
  private static final int SAMPLES = 20;

  private Verification() {}

  /// Adds what cannot be read to the backup's findings.
  ///
  /// @param readsAll whether every byte is downloaded and verified
  public static void run(Backup backup, RestorePlan plan, boolean readsAll)
      throws IOException, InterruptedException {
    long step = 1 + plan.partitions().mapToLong(each -> each.extents().size()).sum() / SAMPLES;
    long count = 0;
    for (RestorePlan.RestoredTopic topic : plan.topics()) {
      for (int index = 0; index < topic.partitions().size(); index++) {
        PartitionArchive archive = topic.partitions().get(index);
        for (Extent extent : archive.extents()) {
          boolean isReported = extent.isSkipped() || backup.inventory().check(extent).isPresent();
          if (!isReported && (readsAll || count++ % step == 0)) {
            read(
                backup,
                topic.topic().name() + "-" + index + ", " + archive.describe(extent),
                extent,
                readsAll);
          }
        }
      }
    }
  }

  private static void read(Backup backup, String range, Extent extent, boolean readsAll)
      throws StoreFailure, InterruptedException {
    try {
      if (readsAll) {
        backup.downloads().reader().readAll(extent, _ -> {});
      } else {
        var _ = backup.downloads().reader().index(extent);
      }
    } catch (StoreFailure e) {
      throw e;
    } catch (IOException e) {
      backup.findings().loss(range + ": " + e.getMessage());
    }
  }
}

package io.millrace.tiering.restore;

import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import io.millrace.protocol.Uuid;
import io.millrace.tiering.bucket.Bucket;
import io.millrace.tiering.bucket.Keys;
import io.millrace.tiering.bucket.StoreFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks that the store has everything that a restore would need.
public final class Verification {
  private static final int MAX_PROBLEMS = 100;

  private Verification() {}

  /// Returns what is missing or damaged, up to a hundred lines.
  ///
  /// @param readsAll whether every byte is downloaded and verified. Otherwise, the keys and their
  ///   sizes are compared with the catalog
  public static List<String> problems(Backup backup, RestorePlan plan, boolean readsAll)
      throws IOException, InterruptedException {
    Map<Uuid, Map<String, Long>> listings = new HashMap<>();
    List<String> problems = new ArrayList<>();
    for (RestorePlan.RestoredTopic topic : plan.topics()) {
      for (int index = 0; index < topic.partitions().size(); index++) {
        for (Extent extent : topic.partitions().get(index).extents()) {
          try {
            checkKeys(extent, backup, listings);
            if (readsAll) {
              backup.downloads().reader().readAll(extent, _ -> {});
            }
          } catch (StoreFailure e) {
            throw e;
          } catch (IOException e) {
            problems.add(
                "%s-%d, offsets %d to %d: %s"
                    .formatted(
                        topic.topic().name(),
                        index,
                        extent.baseOffset(),
                        extent.endOffset() - 1,
                        e.getMessage()));
          }
          if (problems.size() == MAX_PROBLEMS) {
            return problems;
          }
        }
      }
    }
    return problems;
  }

  private static void checkKeys(Extent extent, Backup backup, Map<Uuid, Map<String, Long>> listings)
      throws IOException, InterruptedException {
    StoredObject object = extent.stored();
    Bucket bucket = backup.downloads().reader().buckets().of(object.archive());
    Map<String, Long> sizes = listings.get(object.archive());
    if (sizes == null) {
      Map<String, Long> listed = new HashMap<>();
      bucket.list(
          Keys.data(object.archive()),
          page -> page.forEach(each -> listed.put(each.key(), each.bytes())));
      listings.put(object.archive(), listed);
      sizes = listed;
    }
    long end = extent.position() + extent.bytes() + extent.indexBytes();
    for (long part = extent.position() / object.partBytes();
        part * object.partBytes() < end;
        part++) {
      String key = Keys.part(object, part);
      Long size = sizes.get(key);
      long expected = Math.min(object.partBytes(), object.bytes() - part * object.partBytes());
      if (size == null) {
        throw new IOException("%s is missing in %s".formatted(key, bucket.address()));
      } else if (size != expected) {
        throw new IOException(
            "%s in %s has %d bytes instead of %d".formatted(key, bucket.address(), size, expected));
      }
    }
  }
}

package io.millrace.tiering.bucket;

import io.millrace.host.Store;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// What the stores list of the objects of archives. Each archive is listed at its first use, so an
/// instance is used briefly, by one task.
public final class Inventory {
  /// After so many readable objects in an archive class, the others count as restored too. After so
  /// many missing ones, the listing is believed.
  private static final int PROBES = 100;

  private final Buckets buckets;
  private final Map<Uuid, Map<String, Store.Entry>> listings = new HashMap<>();

  /// For keys that a listing lacks, whether their objects exist.
  private final Map<String, Boolean> unlisted = new HashMap<>();

  private boolean hasUnlisted;
  private int pages;
  private int probes;
  private boolean areArchived;

  /// Why an extent cannot be read.
  ///
  /// @param isArchived whether it is only in the wrong storage class
  public record Problem(String message, boolean isArchived) {}

  public Inventory(Buckets buckets) {
    this.buckets = buckets;
  }

  /// The number of pages that were listed.
  public int pages() {
    return pages;
  }

  /// Compares the keys of an extent with the listing. Damage inside an object does not show.
  public Optional<Problem> check(Extent extent) throws IOException, InterruptedException {
    StoredObject object = extent.stored();
    Bucket bucket = buckets.of(object.archive());
    Map<String, Store.Entry> listed = list(bucket, object.archive());
    long end = extent.position() + extent.bytes() + extent.indexBytes();
    for (long part = extent.position() / object.partBytes();
        part * object.partBytes() < end;
        part++) {
      String key = Keys.part(object, part);
      Store.Entry entry = listed.get(key);
      long expected = Math.min(object.partBytes(), object.bytes() - part * object.partBytes());
      if (entry == null) {
        if (!isUnlisted(bucket, key)) {
          return Optional.of(
              new Problem("%s is missing in %s".formatted(key, bucket.address()), false));
        }
      } else if (entry.bytes() != expected) {
        return Optional.of(
            new Problem(
                "%s in %s has %d bytes instead of %d"
                    .formatted(key, bucket.address(), entry.bytes(), expected),
                false));
      } else if (entry.mayBeArchived() && isArchived(bucket, key)) {
        return Optional.of(
            new Problem(
                "%s in %s is in an archive class; restore it, and remove the bucket's lifecycle rule"
                    .formatted(key, bucket.address()),
                true));
      }
    }
    return Optional.empty();
  }

  private Map<String, Store.Entry> list(Bucket bucket, Uuid archive)
      throws IOException, InterruptedException {
    Map<String, Store.Entry> known = listings.get(archive);
    if (known != null) {
      return known;
    }
    Map<String, Store.Entry> listed = new HashMap<>();
    bucket.list(
        Keys.data(archive),
        page -> {
          pages++;
          page.forEach(each -> listed.put(each.key(), each));
        });
    listings.put(archive, listed);
    return listed;
  }

  /// Whether the store has an object that its listing lacks. Some end their listings early.
  private boolean isUnlisted(Bucket bucket, String key) throws IOException, InterruptedException {
    Boolean exists = unlisted.get(key);
    if (exists == null && (unlisted.size() < PROBES || hasUnlisted)) {
      exists = bucket.has(key);
      unlisted.put(key, exists);
      hasUnlisted |= exists;
    }
    return exists != null && exists;
  }

  /// An object keeps its class while a restored copy of it can be read.
  private boolean isArchived(Bucket bucket, String key) throws IOException, InterruptedException {
    if (!areArchived && probes++ < PROBES) {
      try {
        bucket.get(key, 0, 1);
      } catch (Store.Archived e) {
        areArchived = true;
      }
    }
    return areArchived;
  }
}

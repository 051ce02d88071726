package io.millrace.tiering.upload;

import io.millrace.host.Deadline;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import io.millrace.replication.LedPartition;
import io.millrace.tiering.bucket.Bucket;
import io.millrace.tiering.bucket.Keys;
import io.millrace.tiering.bucket.StoreFailure;
import io.millrace.tiering.extent.ExtentReader;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the extents of a broker's partitions that the store has lost: by listing the store from
/// time to time, and from the downloads that have failed. [Upkeep] writes them again if it can.
public final class Losses {
  private static final Logger LOG = LoggerFactory.getLogger(Losses.class);

  /// The rounds between two checks, for each page that was listed.
  private static final int ROUNDS = 30;

  private static final int READS_PER_CHECK = 10;

  private static final Duration LONGEST_PAUSE = Duration.ofHours(6);

  private final Site site;
  private volatile Map<StoredObject, String> missing = Map.of();
  private volatile Deadline next;
  private volatile int count;

  Losses(Site site) {
    this.site = site;
    this.next = site.clock().deadlineIn(site.settings().interval().multipliedBy(ROUNDS));
  }

  /// The number of lost extents at the end of the last round.
  public int count() {
    return count;
  }

  void checkSoon() {
    next = site.clock().deadlineIn(Duration.ZERO);
  }

  /// Lists the store if that is due, which may take minutes. Returns when to look again.
  public Deadline check() throws InterruptedException {
    Duration interval = site.settings().interval();
    if (site.clock().isPast(next)) {
      next = site.clock().deadlineIn(interval.multipliedBy(ROUNDS));
      try {
        int pages = findMissing();
        Duration pause = interval.multipliedBy((long) pages * (missing.isEmpty() ? ROUNDS : 1));
        next = site.clock().deadlineIn(pause).earlier(site.clock().deadlineIn(LONGEST_PAUSE));
        readFaultsAgain();

      } catch (IOException e) {
        LOG.info("The store is checked for lost objects later: {}", e.getMessage());
      }
    }
    return site.clock().deadlineIn(interval);
  }

  /// Returns the number of pages. The catalog is read first, so all its objects were stored before
  /// the listing. An object that was swept meanwhile has left the catalog, so no extent reports it.
  private int findMissing() throws IOException, InterruptedException {
    Archive archive = site.archive();
    Map<String, StoredObject> expected = new HashMap<>();
    for (LedPartition led : site.partitions().led()) {
      for (Extent each : archive.of(led.topicId(), led.name().partition()).extents()) {
        StoredObject object = each.stored();
        for (long at = 0;
            at < object.bytes() && !archive.isBorrowed(object);
            at += object.partBytes()) {
          expected.put(Keys.part(object, at / object.partBytes()), object);
        }
      }
    }
    int[] pages = {0};
    Bucket bucket = site.buckets().own();
    if (!expected.isEmpty()) {
      bucket.list(
          Keys.data(archive.state().id()),
          page -> {
            pages[0]++;
            page.forEach(each -> expected.remove(each.key()));
          });
    }
    Map<StoredObject, String> found = new HashMap<>();
    expected.forEach(
        (key, object) -> found.put(object, key + " is missing in " + bucket.address()));
    missing = found;
    return Math.max(1, pages[0]);
  }

  /// An operator may have put an object back that no client asks for.
  private void readFaultsAgain() throws StoreFailure, InterruptedException {
    ExtentReader reader = site.downloads().reader();
    if (!reader.hasFaults()) {
      return;
    }
    for (Extent each :
        site.archive()
            .allExtents()
            .filter(extent -> reader.faultOf(extent).isPresent())
            .limit(READS_PER_CHECK)
            .toList()) {
      try {
        reader.readAll(each, _ -> {});
      } catch (StoreFailure e) {
        throw e;
      } catch (IOException e) {
        LOG.debug("An extent is still lost", e);
      }
    }
  }

  /// Why an extent cannot be read; empty if nothing of that is known.
  Optional<String> of(Extent extent) {
    return Optional.ofNullable(missing.get(extent.stored()))
        .or(() -> site.downloads().reader().faultOf(extent));
  }

  boolean areKnown() {
    return !missing.isEmpty() || site.downloads().reader().hasFaults();
  }

  /// Returns a line for the operator about the lost extents; empty if there are none. Called by the
  /// task of the rounds.
  String describe(List<Claim> claims) {
    Archive archive = site.archive();
    String first = "";
    int all = 0;
    for (Claim claim : areKnown() ? claims : List.<Claim>of()) {
      PartitionArchive partition = claim.in(archive);
      for (Extent each : partition.extents()) {
        Optional<String> reason = of(each);
        if (reason.isPresent() && all++ == 0) {
          first =
              "the store has lost offsets %d to %d of %s: %s"
                  .formatted(
                      Math.max(partition.start(), each.baseOffset()),
                      each.endOffset() - 1,
                      claim.led().name(),
                      reason.get());
        }
      }
    }
    String line =
        all == 0
            ? ""
            : first
                + (all > 1
                    ? ". 'millrace backup verify --data' names %d more ranges".formatted(all - 1)
                    : "")
                + ". What is still on disk is uploaded again. Put the other objects back, or skip their records with 'millrace topic trim'";
    if (all > 0 && count == 0) {
      LOG.error("Records are missing: {}", line);
    }
    count = all;
    return line;
  }
}

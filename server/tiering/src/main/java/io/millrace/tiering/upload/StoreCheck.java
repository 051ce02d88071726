package io.millrace.tiering.upload;

import io.millrace.host.Deadline;
import io.millrace.host.Store;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.controller.archive.StateChange;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import io.millrace.protocol.Uuid;
import io.millrace.tiering.bucket.Bucket;
import io.millrace.tiering.bucket.Keys;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes sure that a broker's address leads to the store of its cluster, before it uploads there.
/// Otherwise a typing error on one node, or a directory that the nodes do not share, would scatter
/// the records. Used by one task.
final class StoreCheck {
  private static final Logger LOG = LoggerFactory.getLogger(StoreCheck.class);
  private static final Duration BEGINNING = Duration.ofSeconds(5);

  private final UploadContext context;
  private final Losses losses;

  /// The id for the archive, if this broker begins it. Drawn with the first check.
  private Uuid proposedId = Uuid.ZERO;

  private volatile boolean isProbed;
  private boolean isPassed;
  private volatile boolean mustList;

  StoreCheck(UploadContext context, Losses losses) {
    this.losses = losses;
    this.context = context;
  }

  /// Whether the store may have lost objects that [Losses] does not know of. That includes what an
  /// earlier process has reported. May be called by any task.
  boolean isListingDue() {
    return mustList || (!isProbed && context.catalog().isStoreInDoubt());
  }

  /// Lets the marker of an empty archive be written again, after a failure of the store.
  void reset() {
    isPassed = false;
  }

  /// Runs in every round, since a bucket can be emptied and a directory unmounted at any time.

  void ensure() throws IOException, InterruptedException {
    Bucket bucket = context.buckets().own();
    if (proposedId.isZero()) {
      proposedId = Keys.newArchive(context.host().entropy());
    }
    if (!isProbed) {
      bucket.probe("probes/" + proposedId);
    }
    Uuid id = isPassed ? context.archive().state().id() : ensureBegun(bucket);
    if (!hasMarker(bucket, id)) {
      mustList = true;
      throw new IOException(
          "%s lacks %s, so it is not the store of this cluster. Give all nodes the same remote.storage.url, and copy the objects along when it changes. If they are lost for good, create that object with any text"
              .formatted(bucket.address(), Keys.marker(id)));
    }
    if (!isProbed) {
      context.ownership().ensure();
      LOG.info(
          "The store at {} works, and holds archive {}",
          bucket.address(),
          context.archive().state().id());
    }
    isPassed = true;
    mustList = isListingDue();
    isProbed = true;
    if (mustList) {
      losses.checkNow();
      mustList = false;
    }
  }

  /// Writes a lost marker again if the archive's oldest records are there, which proves as much.
  private boolean hasMarker(Bucket bucket, Uuid id) throws IOException, InterruptedException {
    if (exists(bucket, Keys.marker(id))) {
      return true;
    }
    Archive archive = context.archive();
    Optional<StoredObject> oldest =
        archive
            .allExtents()
            .map(Extent::stored)
            .filter(each -> each.archive().equals(id))
            .min(Comparator.comparingLong(StoredObject::createdMs));
    if (oldest.isEmpty() || !exists(bucket, Keys.part(oldest.get(), 0))) {
      return false;
    }
    LOG.warn("{} was missing in {}, and is written again", Keys.marker(id), bucket.address());
    bucket.put(Keys.marker(id), Keys.markerText());
    return true;
  }

  private static boolean exists(Bucket bucket, String key)
      throws IOException, InterruptedException {
    try {
      bucket.get(key, 0, 1);
      return true;
    } catch (NoSuchFileException e) {
      return false;
    } catch (Store.Archived e) {
      return true;
    }
  }

  /// One broker creates the marker, and only while the store has nothing that could be missed.
  private Uuid ensureBegun(Bucket bucket) throws IOException, InterruptedException {
    Deadline deadline = context.clock().deadlineIn(BEGINNING);
    while (true) {
      ClusterImage image = context.catalog().committed();
      Archive archive = image.archive();
      int first = UploadContext.firstBroker(image);
      Uuid id = archive.hasBegun() ? archive.state().id() : proposedId;
      if (first == context.brokerId()
          && archive.allExtents().allMatch(each -> archive.isBorrowed(each.stored()))) {
        bucket.put(Keys.marker(id), Keys.markerText());
        if (!archive.hasBegun()) {
          context.catalog().commit(context.clock(), List.of(StateChange.begin(id)), false);
        }
        return context.archive().state().id();
      } else if (archive.hasBegun()) {
        return id;
      } else if (context.clock().isPast(deadline)) {
        throw new IOException(
            "broker "
                + first
                + " has not begun the archive yet. Check its remote.storage.url and its log");
      }
      context.clock().sleep(BEGINNING.dividedBy(50));
    }
  }
}

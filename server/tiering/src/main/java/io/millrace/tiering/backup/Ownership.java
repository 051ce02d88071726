package io.millrace.tiering.backup;

import io.millrace.host.Host;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.controller.archive.StateChange;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.protocol.Uuid;
import io.millrace.tiering.Catalog;
import io.millrace.tiering.bucket.Bucket;
import io.millrace.tiering.bucket.Buckets;
import io.millrace.tiering.bucket.Keys;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Proves that the archive in the store is that of these metadata, and not of another history of
/// them. The id cannot: a copy of a cluster's disks has it too, and so do disks that were put back.
///
/// Before each manifest, the cluster commits a random [Ticket], and then writes it into the
/// manifest's key. A key with a ticket that the metadata lack was written by another history. The
/// cluster that finds one leaves the archive to it, and *branches*: it takes a new id, and borrows
/// its objects from the old archive until it has copied them, as after a restore. Meanwhile a key
/// in the old archive keeps the other history from deleting anything.
public record Ownership(Host host, int brokerId, Catalog catalog, Buckets buckets) {
  private static final Logger LOG = LoggerFactory.getLogger(Ownership.class);

  /// Whether all nodes know tickets. Until then, a cluster trusts its id.
  public boolean isInForce() {
    return catalog.committed().nodes().firstWithout(Archive.TICKETS_FEATURE, brokerId).isEmpty();
  }

  /// Branches if the archive has another history.
  public void ensure() throws IOException, InterruptedException {
    var _ = prove(Map.of());
  }

  /// Returns the manifests of the archive if it is this cluster's. Otherwise it branches.
  ///
  /// @param parsed the names of an earlier listing
  Optional<ManifestListing> prove(Map<String, Manifest.Name> parsed)
      throws IOException, InterruptedException {
    Uuid id = catalog.committed().archive().state().id();
    ManifestListing listing = ManifestListing.of(buckets.own(), id, parsed);
    if (isInForce() && listing.hasForeign(catalog.committed())) {
      // This broker's metadata may only be behind those of the one that wrote the key.
      catalog.commit(host.clock(), List.of(), false);
      ClusterImage image = catalog.committed();
      if (image.archive().state().id().equals(id) && listing.hasForeign(image)) {
        branch(id);
      }
    }
    return Optional.of(listing).filter(_ -> catalog.committed().archive().state().id().equals(id));
  }

  private void branch(Uuid left) throws IOException, InterruptedException {
    Bucket bucket = buckets.own();
    Uuid id = Keys.newArchive(host.entropy());
    bucket.put(ManifestListing.readerKey(left, id, host.clock().wallMs()), ByteBuffer.allocate(1));
    bucket.put(Keys.marker(id), Keys.markerText());
    catalog.commit(
        host.clock(), List.of(StateChange.branch(left, bucket.address().toString(), id)), false);
    LOG.warn(
        "Archive {} at {} has a history that this cluster does not know: its disks were put back, or"
            + " it is a copy of a cluster, or a copy of it runs. It continues in the new archive {},"
            + " and copies its records there",
        left,
        bucket.address(),
        id);
  }

  /// Commits the next ticket, and returns it.
  Ticket take(ArchiveRecord state, List<ArchiveRecord.TopicDefault> defaults)
      throws IOException, InterruptedException {
    Ticket ticket = new Ticket(state.sequence() + 1, host.entropy().nextLong());
    catalog.commit(
        host.clock(), List.of(StateChange.ticket(state, ticket.number(), defaults)), false);
    return ticket;
  }

  /// Keeps the archives that this cluster has branched from, while it has objects there.
  void renewLeases() throws IOException, InterruptedException {
    Archive archive = catalog.committed().archive();
    for (ArchiveRecord.Source source : archive.state().sources()) {
      if (source.isOrigin()
          && archive.allExtents().anyMatch(each -> each.stored().archive().equals(source.id()))) {
        buckets
            .own()
            .put(
                ManifestListing.readerKey(source.id(), archive.state().id(), host.clock().wallMs()),
                ByteBuffer.allocate(1));
      }
    }
  }
}

package io.millrace.tiering.backup;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.archive.Archive;
import io.millrace.protocol.Uuid;
import io.millrace.tiering.bucket.Bucket;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Stores manifests: partial ones, until those have cost as much as another whole one. Used by one
/// task.
final class ManifestWriter {
  private @Nullable Written base;
  private long partialBytes;

  private record Written(Base base, Manifest.Name name, long bytes) {}

  /// Stores an image, and returns its name.
  ///
  /// @param listing shows whether the base is still there
  Manifest.Name write(
      Bucket bucket, ManifestListing listing, ClusterImage image, Ticket ticket, long nowMs)
      throws IOException, InterruptedException {
    Uuid archive = image.archive().state().id();
    long restorableMs = image.archive().restorableMs();
    Written last = base;
    if (last != null && !ticket.equals(Ticket.NONE) && isUsable(last, listing, image.archive())) {
      ByteBuffer changes = ManifestFormat.encodePartial(image, last.base.stepsTo(image));
      partialBytes += changes.remaining();
      if (partialBytes < 2 * last.bytes) {
        Manifest.Name name =
            new Manifest.Name(
                image.offset(), nowMs, restorableMs, ticket, last.name.ticket().sequence());
        bucket.put(name.key(archive), changes);
        return name;
      }
    }
    ManifestFormat.Content content = ManifestFormat.Content.of(image);
    ByteBuffer whole = ManifestFormat.encodeWhole(content);
    Manifest.Name name = new Manifest.Name(image.offset(), nowMs, restorableMs, ticket, -1);
    bucket.put(name.key(archive), whole);
    if (!ticket.equals(Ticket.NONE)) {
      bucket.put(name.key(archive) + Manifest.COPY, whole);
      base = new Written(new Base(image.archive(), content.records()), name, whole.remaining());
      partialBytes = 0;
    }
    return name;
  }

  /// A base from before a purge would keep the names and settings of the purged topic.
  private static boolean isUsable(Written last, ManifestListing listing, Archive now) {
    String key = last.name.key(now.state().id());
    return listing.has(key)
        && listing.has(key + Manifest.COPY)
        && last.base.catalog().state().purgedOffset() == now.state().purgedOffset();
  }
}

package io.millrace.tiering.backup;

import io.millrace.host.Store;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.Uuid;
import io.millrace.tiering.backup.ManifestFormat.Content;
import io.millrace.tiering.bucket.Bucket;
import io.millrace.tiering.bucket.Damage;
import io.millrace.tiering.bucket.Keys;
import io.millrace.tiering.bucket.StoreFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// One state of a backup: the cluster's metadata, with the catalog. A *whole* manifest has all of
/// it, and is stored twice. A *partial* one has the changes since a whole one, its base.
///
/// ```
/// OFFSET-WRITTEN-RESTORABLE_TICKET         a whole manifest
/// OFFSET-WRITTEN-RESTORABLE_TICKET.copy    the same again
/// OFFSET-WRITTEN-RESTORABLE_TICKET_BASE    a partial one, with the sequence of its base's ticket
/// ```
///
/// @param whole the keys of the whole manifest: this one, or its base
/// @param changes the key of a partial manifest
public record Manifest(Name name, List<Store.Entry> whole, Optional<Store.Entry> changes) {
  static final String COPY = ".copy";

  /// What the key of a manifest says.
  ///
  /// @param offset that of the metadata
  /// @param restorableMs the time up to which it restores everything; -1 if there is none
  /// @param base -1 for a whole manifest
  public record Name(long offset, long writtenMs, long restorableMs, Ticket ticket, long base) {
    private static final Pattern KEY =
        Pattern.compile(
            "(\\d{18})-(\\d{1,18})-(\\d{1,18})(?:_"
                + Ticket.PATTERN
                + "(?:_(\\d{1,18})|\\.copy)?)?");

    static Optional<Name> in(String key) {
      Matcher name = Keys.lastPart(KEY, key);
      if (!name.matches()) {
        return Optional.empty();
      }
      long restorableMs = Long.parseLong(name.group(3));
      return Optional.of(
          new Name(
              Long.parseLong(name.group(1)),
              Long.parseLong(name.group(2)),
              restorableMs == 0 ? -1 : restorableMs,
              Ticket.in(name, 4),
              name.group(6) == null ? -1 : Long.parseLong(name.group(6))));
    }

    String key(Uuid archive) {
      return Keys.manifests(archive)
          + String.format(Locale.ROOT, "%018d-%d-%d", offset, writtenMs, Math.max(0, restorableMs))
          + (ticket.equals(Ticket.NONE) ? "" : "_" + ticket)
          + (base < 0 ? "" : "_" + base);
    }
  }

  /// The usable manifests of an archive, from the oldest to the newest.
  public static List<Manifest> list(Bucket bucket, Uuid archive)
      throws IOException, InterruptedException {
    return ManifestListing.of(bucket, archive).usable();
  }

  /// The keys that it needs.
  Stream<String> keys() {
    return Stream.concat(whole.stream(), changes.stream()).map(Store.Entry::key);
  }

  /// Downloads the image.
  public ClusterImage read(Bucket bucket) throws IOException, InterruptedException {
    List<MetadataRecord> base =
        changes.isEmpty() ? List.of() : readAny(whole, bucket, List.of(), Content::records);
    return readAny(changes.map(List::of).orElse(whole), bucket, base, Content::image);
  }

  /// Reads the first of some copies that is intact.
  private static <T> T readAny(
      List<Store.Entry> copies, Bucket bucket, List<MetadataRecord> base, Function<Content, T> use)
      throws IOException, InterruptedException {
    for (int i = 0; ; i++) {
      Store.Entry entry = copies.get(i);
      try {
        return Damage.retried(() -> download(entry, bucket, base, use));
      } catch (IOException e) {
        if (e instanceof StoreFailure || i == copies.size() - 1) {
          throw e;
        }
      }
    }
  }

  private static <T> T download(
      Store.Entry entry, Bucket bucket, List<MetadataRecord> base, Function<Content, T> use)
      throws IOException, InterruptedException {
    ByteBuffer content = bucket.get(entry.key(), 0, Math.toIntExact(entry.bytes()));
    try {
      return use.apply(ManifestFormat.decode(content, base));
    } catch (IOException | RuntimeException e) {
      throw new Damage(
          "%s in %s cannot be read: %s".formatted(entry.key(), bucket.address(), e.getMessage()),
          e);
    }
  }
}

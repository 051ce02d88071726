package io.millrace.tiering.bucket;

import io.millrace.host.Entropy;
import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import io.millrace.protocol.Uuid;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The names in a store. Each archive has its own, so a new cluster never touches the objects of an
/// earlier one, even with the same address and cluster id.
///
/// ```
/// archives/ARCHIVE                  shows that this is the store of the archive
/// data/ARCHIVE/WRITER-NUMBER.PART   batches and their indexes
/// manifests/ARCHIVE/…               the cluster's metadata, with the catalog
/// ```
public final class Keys {
  public static final String ARCHIVES = "archives/";
  public static final String MANIFESTS = "manifests/";

  private static final Pattern PART = Pattern.compile("(\\d{1,18})-(\\d{1,18})\\.\\d+");

  private Keys() {}

  /// The name of an object within its archive.
  ///
  /// @param writer the epoch of the broker that wrote it
  public record Name(long writer, long number) {
    public static Name of(StoredObject object) {
      return new Name(object.writer(), object.number());
    }

    /// The object that a key is a part of; empty for a key that no broker has written.
    public static Optional<Name> in(String key) {
      Matcher part = lastPart(PART, key);
      return part.matches()
          ? Optional.of(new Name(Long.parseLong(part.group(1)), Long.parseLong(part.group(2))))
          : Optional.empty();
    }
  }

  public static String marker(Uuid archive) {
    return ARCHIVES + archive;
  }

  /// The content of a marker.
  public static ByteBuffer markerText() {
    return StandardCharsets.UTF_8.encode("An archive of Millrace. Do not delete this.\n");
  }

  /// A new id for an archive. A positive first half never begins with a dash, which would look like
  /// an option.
  public static Uuid newArchive(Entropy entropy) {
    return new Uuid(entropy.nextLong() >>> 1 | 1, entropy.nextLong());
  }

  public static String data(Uuid archive) {
    return "data/" + archive + "/";
  }

  public static String part(StoredObject object, long index) {
    return data(object.archive()) + object.writer() + "-" + object.number() + "." + index;
  }

  /// A matcher for what follows the last slash. A leading `.*/` would backtrack through every key
  /// of a listing.
  public static Matcher lastPart(Pattern pattern, String key) {
    return pattern.matcher(key).region(key.lastIndexOf('/') + 1, key.length());
  }

  public static String manifests(Uuid archive) {
    return MANIFESTS + archive + "/";
  }
}

package io.millrace.tiering.backup;

import io.millrace.host.Store;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.StoredSettings;
import io.millrace.metadata.log.RecordFrame;
import io.millrace.metadata.record.ConfigRecord;
import io.millrace.metadata.record.DelegationTokenRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.Uuid;
import io.millrace.tiering.bucket.Bucket;
import io.millrace.tiering.bucket.Damage;
import io.millrace.tiering.bucket.Keys;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/// One state of a backup: the cluster's metadata, with the catalog. It is stored compressed with
/// gzip, whose checksum covers all of it.
///
/// ```
/// "MRBK", version (2 bytes, 0), offset (8), epoch (4), number of records (4)
/// for each metadata record: its size (4), its frame
/// ```
///
/// @param offset that of the metadata
/// @param restorableMs the time up to which it restores everything; -1 if there is none
public record Manifest(Store.Entry entry, long offset, long writtenMs, long restorableMs) {
  private static final int MAGIC = 0x4d52424b;
  private static final short VERSION = 0;
  private static final Pattern KEY = Pattern.compile(".*/(\\d{18})-(\\d{1,18})-(\\d{1,18})");

  /// The usable manifests of an archive, from the oldest to the newest.
  public static List<Manifest> list(Bucket bucket, Uuid archive)
      throws IOException, InterruptedException {
    return ManifestListing.of(bucket, archive).usable();
  }

  static Optional<Manifest> parse(Store.Entry entry) {
    Matcher key = KEY.matcher(entry.key());
    if (!key.matches()) {
      return Optional.empty();
    }
    long restorableMs = Long.parseLong(key.group(3));
    return Optional.of(
        new Manifest(
            entry,
            Long.parseLong(key.group(1)),
            Long.parseLong(key.group(2)),
            restorableMs == 0 ? -1 : restorableMs));
  }

  /// Stores an image, and returns the time up to which it restores everything.
  static long write(Bucket bucket, ClusterImage image, long nowMs)
      throws IOException, InterruptedException {
    long restorableMs = image.archive().restorableMs();
    String name =
        String.format(Locale.ROOT, "%018d-%d-%d", image.offset(), nowMs, Math.max(0, restorableMs));
    bucket.put(Keys.manifests(image.archive().state().id()) + name, encode(image));
    return restorableMs;
  }

  static ByteBuffer encode(ClusterImage image) throws IOException {
    List<MetadataRecord> records =
        image.toRecords().stream().filter(each -> !isSecret(each)).toList();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(new GZIPOutputStream(bytes)))) {
      out.writeInt(MAGIC);
      out.writeShort(VERSION);
      out.writeLong(image.offset());
      out.writeInt(image.epoch());
      out.writeInt(records.size());
      for (MetadataRecord record : records) {
        ByteBuffer frame = RecordFrame.frame(record);
        byte[] copy = new byte[frame.remaining()];
        frame.get(copy);
        out.writeInt(copy.length);
        out.write(copy);
      }
    }
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  /// Passwords of key stores belong to the machines, and tokens to running clients.
  private static boolean isSecret(MetadataRecord record) {
    return record instanceof DelegationTokenRecord
        || (record instanceof ConfigRecord setting
            && StoredSettings.mayBeSecret(
                ConfigResource.Type.forId(setting.resourceType()), setting.name()));
  }

  /// Downloads the image.
  public ClusterImage read(Bucket bucket) throws IOException, InterruptedException {
    return Damage.retried(() -> download(bucket));
  }

  private ClusterImage download(Bucket bucket) throws IOException, InterruptedException {
    ByteBuffer content = bucket.get(entry.key(), 0, Math.toIntExact(entry.bytes()));
    try {
      return decode(content);
    } catch (IOException | RuntimeException e) {
      throw new Damage(
          "%s in %s cannot be read: %s".formatted(entry.key(), bucket.address(), e.getMessage()),
          e);
    }
  }

  static ClusterImage decode(ByteBuffer content) throws IOException {
    byte[] bytes = new byte[content.remaining()];
    content.get(bytes);
    try (DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(new GZIPInputStream(new ByteArrayInputStream(bytes))))) {
      if (in.readInt() != MAGIC || in.readShort() != VERSION) {
        throw new IOException("it is no manifest, or a later version of Millrace has written it");
      }
      long offset = in.readLong();
      int epoch = in.readInt();
      List<MetadataRecord> records = new ArrayList<>();
      for (int i = in.readInt(); i > 0; i--) {
        records.add(RecordFrame.unframe(ByteBuffer.wrap(in.readNBytes(in.readInt()))));
      }
      // The checksum is verified at the end of the stream.
      if (in.read() >= 0) {
        throw new IOException("it has bytes after its records");
      }
      return ClusterImage.of(offset, epoch, records);
    }
  }
}

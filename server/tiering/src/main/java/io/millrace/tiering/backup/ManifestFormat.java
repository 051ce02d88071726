package io.millrace.tiering.backup;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.StoredSettings;
import io.millrace.metadata.log.RecordFrame;
import io.millrace.metadata.record.ConfigRecord;
import io.millrace.metadata.record.DelegationTokenRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.MirrorProgressRecord;
import io.millrace.metadata.record.MirrorRecord;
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
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/// The content of a [Manifest]. It is compressed with gzip, whose checksum covers all of it.
///
/// ```
/// "MRBK", version (2 bytes), offset (8), epoch (4), number of steps (4)
/// for each step: the size of a metadata record (4), and its frame
///            or: minus a count (4), and the index of the first (4) of so many records of the base
/// ```
///
/// A whole manifest has version 0, and no base. A partial one has version 1.
final class ManifestFormat {
  private static final int MAGIC = 0x4d52424b;
  private static final short WHOLE = 0;
  private static final short PARTIAL = 1;

  private ManifestFormat() {}

  /// A decoded manifest.
  record Content(long offset, int epoch, List<MetadataRecord> records) {
    static Content of(ClusterImage image) {
      return new Content(
          image.offset(),
          image.epoch(),
          image.toRecords().stream().filter(each -> !isSecret(each)).toList());
    }

    ClusterImage image() {
      return ClusterImage.of(offset, epoch, records);
    }
  }

  /// A part of the records of a manifest.
  sealed interface Step {
    record Own(MetadataRecord record) implements Step {}

    record OfBase(int first, int count) implements Step {}
  }

  /// Passwords of key stores belong to the machines, and tokens to running clients.
  static boolean isSecret(MetadataRecord record) {
    // A mirror has the credentials for its source. Its topics are restored as ordinary ones.
    return record instanceof DelegationTokenRecord
        || record instanceof MirrorRecord
        || record instanceof MirrorProgressRecord
        || (record instanceof ConfigRecord setting
            && StoredSettings.mayBeSecret(
                ConfigResource.Type.forId(setting.resourceType()), setting.name()));
  }

  static ByteBuffer encodeWhole(Content content) throws IOException {
    return encode(
        WHOLE,
        content.offset,
        content.epoch,
        content.records.stream().<Step>map(Step.Own::new).toList());
  }

  static ByteBuffer encodePartial(ClusterImage image, List<Step> steps) throws IOException {
    return encode(PARTIAL, image.offset(), image.epoch(), steps);
  }

  private static ByteBuffer encode(short version, long offset, int epoch, List<Step> steps)
      throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(new GZIPOutputStream(bytes)))) {
      out.writeInt(MAGIC);
      out.writeShort(version);
      out.writeLong(offset);
      out.writeInt(epoch);
      out.writeInt(steps.size());
      for (Step step : steps) {
        switch (step) {
          case Step.Own own -> {
            ByteBuffer frame = RecordFrame.frame(own.record);
            byte[] copy = new byte[frame.remaining()];
            frame.get(copy);
            out.writeInt(copy.length);
            out.write(copy);
          }
          case Step.OfBase range -> {
            out.writeInt(-range.count);
            out.writeInt(range.first);
          }
        }
      }
    }
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  /// @param base the records of the base; empty for a whole manifest
  static Content decode(ByteBuffer content, List<MetadataRecord> base) throws IOException {
    byte[] bytes = new byte[content.remaining()];
    content.get(bytes);
    try (DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(new GZIPInputStream(new ByteArrayInputStream(bytes))))) {
      if (in.readInt() != MAGIC || in.readShort() != (base.isEmpty() ? WHOLE : PARTIAL)) {
        throw new IOException("it is no manifest, or a later version of Millrace has written it");
      }
      long offset = in.readLong();
      int epoch = in.readInt();
      List<MetadataRecord> records = new ArrayList<>();
      int copied = 0;
      for (int i = in.readInt(); i > 0; i--) {
        int size = in.readInt();
        if (size >= 0) {
          records.add(RecordFrame.unframe(ByteBuffer.wrap(in.readNBytes(size))));
        } else {
          int first = in.readInt();
          records.addAll(base.subList(first, first - size));
          copied -= size;
        }
        if (copied > 2 * base.size()) {
          throw new IOException("it repeats the records of its base");
        }
      }
      // The checksum is verified at the end of the stream.
      if (in.read() >= 0) {
        throw new IOException("it has bytes after its records");
      }
      return new Content(offset, epoch, records);
    }
  }
}

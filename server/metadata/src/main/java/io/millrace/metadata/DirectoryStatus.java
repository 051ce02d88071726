package io.millrace.metadata;

import io.millrace.protocol.OwnField;
import io.millrace.protocol.RawTaggedField;
import io.millrace.protocol.Uuid;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// The status that a broker reports for one of its log directories.
///
/// @param stamp a metadata log offset that is stored durably in the directory and grows while the
///   directory is written to. An older copy of the directory has a lower stamp
public record DirectoryStatus(Uuid id, long stamp, Impairment impairment) {
  /// The stamp of a directory that has none.
  public static final long NO_STAMP = -1;

  /// Reported instead of a stamp to have the directory accepted as it is. Never recorded.
  public static final long TRUSTED = Long.MAX_VALUE;

  private static final int BYTES = 16 + 8 + 1;

  /// The tagged field [OwnField#DIRECTORIES]: id, stamp and impairment of each directory.
  @SuppressWarnings("EnumOrdinal") // see Impairment
  public static List<RawTaggedField> toFields(Collection<DirectoryStatus> directories) {
    ByteBuffer bytes = ByteBuffer.allocate(directories.size() * BYTES);
    for (DirectoryStatus each : directories) {
      bytes.putLong(each.id.mostSignificantBits()).putLong(each.id.leastSignificantBits());
      bytes.putLong(each.stamp).put((byte) each.impairment.ordinal());
    }
    return OwnField.DIRECTORIES.of(bytes.flip());
  }

  /// Empty if the sender's version does not report directories.
  public static List<DirectoryStatus> in(List<RawTaggedField> fields) {
    ByteBuffer bytes = OwnField.DIRECTORIES.bytesIn(fields);
    Impairment[] impairments = Impairment.values();
    List<DirectoryStatus> directories = new ArrayList<>();
    while (bytes.remaining() >= BYTES) {
      directories.add(
          new DirectoryStatus(
              new Uuid(bytes.getLong(), bytes.getLong()),
              bytes.getLong(),
              impairments[Math.min(Byte.toUnsignedInt(bytes.get()), impairments.length - 1)]));
    }
    return List.copyOf(directories);
  }
}

package io.millrace.metadata;

import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ReportedDirectory;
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

  @SuppressWarnings("EnumOrdinal") // see Impairment
  public static List<ReportedDirectory> toMessages(Collection<DirectoryStatus> directories) {
    return directories.stream()
        .map(each -> new ReportedDirectory(each.id, each.stamp, (byte) each.impairment.ordinal()))
        .toList();
  }

  /// An impairment of a later version counts as the worst one.
  public static List<DirectoryStatus> of(List<ReportedDirectory> reported) {
    Impairment[] known = Impairment.values();
    return reported.stream()
        .map(
            each ->
                new DirectoryStatus(
                    each.id(),
                    each.stamp(),
                    known[Math.min(Byte.toUnsignedInt(each.impairment()), known.length - 1)]))
        .toList();
  }
}

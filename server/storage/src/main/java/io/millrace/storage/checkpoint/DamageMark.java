package io.millrace.storage.checkpoint;

import io.millrace.host.Disk;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// The file `damaged` of a log that lacks records. It stays until the loss is dealt with: without
/// it the log would look complete after another crash.
///
/// @param lostFrom the first offset that is missing; `Long.MAX_VALUE` if the log ends before it
/// @param nextOffset no offset below this one may be assigned to a new record
public record DamageMark(long lostFrom, long nextOffset) {
  public static final DamageMark NONE = new DamageMark(Long.MAX_VALUE, 0);

  /// Empty if there is no mark.
  public static Optional<DamageMark> read(Disk disk, Path directory) throws IOException {
    return SmallFile.readText(disk, directory.resolve(LogNames.DAMAGED)).map(DamageMark::parse);
  }

  /// Earlier versions left the file empty, and ended the log before the damage.
  private static DamageMark parse(String text) {
    String[] numbers = text.strip().split(" ", -1);
    try {
      return numbers.length == 2
          ? new DamageMark(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]))
          : NONE;
    } catch (NumberFormatException e) {
      return NONE;
    }
  }

  public DamageMark with(DamageMark other) {
    return new DamageMark(
        Math.min(lostFrom, other.lostFrom), Math.max(nextOffset, other.nextOffset));
  }

  /// Durable on return.
  public void write(Disk disk, Path directory) throws IOException {
    SmallFile.replace(
        disk, directory.resolve(LogNames.DAMAGED), lostFrom + " " + nextOffset + "\n");
  }
}

package io.millrace.tiering.backup;

import java.util.HexFormat;
import java.util.regex.Matcher;

/// A random number that the metadata have before a broker writes it into a key. See [Ownership].
///
/// @param sequence counts the tickets of an archive, from 1
public record Ticket(long sequence, long number) {
  /// That of a manifest which was written before all nodes knew tickets.
  public static final Ticket NONE = new Ticket(0, 0);

  /// Matches [#toString], with a group for each component.
  static final String PATTERN = "(\\d{1,18})_(\\p{XDigit}{16})";

  /// The ticket whose two groups begin at `group`.
  static Ticket in(Matcher key, int group) {
    return key.group(group) == null
        ? NONE
        : new Ticket(
            Long.parseLong(key.group(group)), Long.parseUnsignedLong(key.group(group + 1), 16));
  }

  @Override
  public String toString() {
    return sequence + "_" + HexFormat.of().toHexDigits(number);
  }
}

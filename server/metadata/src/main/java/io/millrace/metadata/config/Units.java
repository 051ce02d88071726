package io.millrace.metadata.config;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The unit suffixes of setting names. A suggested name with a different unit must say so: renaming
/// `log.retention.days=1` to `log.retention.ms` would delete all records.
final class Units {
  /// @param words its spellings; the first is the one that settings use
  private record Unit(String name, boolean isTime, List<String> words) {
    Unit(String name, boolean isTime, String words) {
      this(name, isTime, List.of(words.split(" ", -1)));
    }
  }

  private static final List<Unit> ALL =
      List.of(
          new Unit("milliseconds", true, "ms msec millis millisecond milliseconds"),
          new Unit("seconds", true, "seconds second secs sec s"),
          new Unit("minutes", true, "minutes minute mins m"),
          new Unit("hours", true, "hours hour hrs hr h"),
          new Unit("days", true, "days day d"),
          new Unit("weeks", true, "weeks week"),
          new Unit("months", true, "months month"),
          new Unit("years", true, "years year"),
          new Unit("microseconds", true, "us micros microseconds"),
          new Unit("nanoseconds", true, "ns nanos nanoseconds"),
          new Unit("bytes", false, "bytes byte b"),
          new Unit("kilobytes", false, "kb kib kbytes kilobytes"),
          new Unit("megabytes", false, "mb mib mbytes megabytes"),
          new Unit("gigabytes", false, "gb gib gbytes gigabytes"),
          new Unit("terabytes", false, "tb tib terabytes"));

  private Units() {}

  private static Optional<Unit> of(String name) {
    String last = name.toLowerCase(Locale.ROOT).replaceFirst("(?s).*[._\\-\\s]", "");
    return ALL.stream().filter(unit -> unit.words().contains(last)).findFirst();
  }

  /// The names that differ from this one only in the unit, those with the same unit first.
  static List<String> variants(String name) {
    String stem = name.substring(0, name.lastIndexOf('.') + 1);
    return of(name).stream()
        .flatMap(
            own ->
                Stream.concat(
                    Stream.of(own), ALL.stream().filter(unit -> unit.isTime() == own.isTime())))
        .map(unit -> stem + unit.words().getFirst())
        .toList();
  }

  /// Names the unit of `meant`, unless `written` has the same unit.
  static String note(String written, String meant) {
    return of(meant)
        .filter(unit -> !of(written).equals(Optional.of(unit)))
        .map(unit -> " Its value is in " + unit.name())
        .orElse("");
  }
}

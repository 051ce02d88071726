package io.millrace.ops.text;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses the time formats of users and programs.
public final class Times {
  private static final Pattern AGO = Pattern.compile("-(\\d{1,9})([smhdw])");
  private static final Pattern AHEAD = Pattern.compile("\\+?(\\d{1,9})([smhdw])");

  /// A date and a time of day, then an offset or UTC if there is one.
  private static final Pattern WRITTEN =
      Pattern.compile(
          "(\\d{4}-\\d\\d-\\d\\d)[T ](\\d\\d:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?) ?(Z|UTC|GMT|[+-]\\d\\d(?::?\\d\\d)?)?");

  /// The zone of times that name none, in the console and over HTTP. The caller's zone is unknown
  /// there, and brokers may differ in theirs. Commands use the zone of their machine.
  public static final ZoneId WEB_ZONE = ZoneOffset.UTC;

  private Times() {}

  /// Returns nothing if the text is no time.
  ///
  /// @param zone for times that name none
  public static Optional<Instant> parse(String text, Instant now, ZoneId zone) {
    if (text.equals("now")) {
      return Optional.of(now);
    }
    Matcher ago = AGO.matcher(text);
    if (ago.matches()) {
      return Optional.of(now.minus(unit(ago.group(2)).multipliedBy(Long.parseLong(ago.group(1)))));
    }
    if (text.matches("\\d{10}(\\.\\d{1,9})?|\\d{12,16}|\\d{19}")) {
      return Optional.of(sinceEpoch(text));
    }
    Matcher written = WRITTEN.matcher(text.toUpperCase(Locale.ROOT));
    List<Supplier<Instant>> formats =
        written.matches()
            ? List.of(() -> written(written, zone), () -> Instant.parse(text))
            : List.of(
                () -> Instant.parse(text),
                () -> ZonedDateTime.parse(text.replace(' ', 'T')).toInstant(),
                () -> LocalDate.parse(text).atStartOfDay(zone).toInstant(),
                () -> OffsetDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant());
    for (Supplier<Instant> format : formats) {
      try {
        return Optional.of(format.get());
      } catch (DateTimeException e) {
        // The next format may fit.
      }
    }
    return Optional.empty();
  }

  /// Like [#parse], and also takes a time from now: `+10m`, or just `10m`.
  public static Optional<Instant> parseFuture(String text, Instant now, ZoneId zone) {
    Matcher ahead = AHEAD.matcher(text);
    return ahead.matches()
        ? Optional.of(now.plus(unit(ahead.group(2)).multipliedBy(Long.parseLong(ahead.group(1)))))
        : parse(text, now, zone);
  }

  private static Duration unit(String letter) {
    return switch (letter) {
      case "s" -> Duration.ofSeconds(1);
      case "m" -> Duration.ofMinutes(1);
      case "h" -> Duration.ofHours(1);
      case "d" -> Duration.ofDays(1);
      default -> Duration.ofDays(7);
    };
  }

  /// From 2001 to 2286, the number of digits says whether these are seconds, milliseconds,
  /// microseconds or nanoseconds.
  private static Instant sinceEpoch(String number) {
    int shift =
        switch (number.contains(".") ? number.indexOf('.') : number.length()) {
          case 10 -> 3;
          case 16 -> -3;
          case 19 -> -6;
          default -> 0;
        };
    return Instant.ofEpochMilli(new BigDecimal(number).scaleByPowerOfTen(shift).longValue());
  }

  private static Instant written(Matcher parts, ZoneId otherwise) {
    return LocalDateTime.parse(parts.group(1) + "T" + parts.group(2).replace(',', '.'))
        .atZone(parts.group(3) == null ? otherwise : ZoneId.of(parts.group(3)))
        .toInstant();
  }
}

package io.millrace.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The record headers that queues read and write. All values are UTF-8 text.
public final class QueueHeaders {
  /// The time before which share groups do not deliver the record: milliseconds since the Unix
  /// epoch in decimal, or an ISO 8601 time with an offset.
  public static final String DELIVER_AT = "millrace.deliver.at";

  /// The only share group that delivers the record.
  public static final String ONLY_GROUP = "millrace.only.group";

  /// The prefix of Kafka's headers on a dead letter (KIP-1191).
  public static final String DEAD_PREFIX = "__dlq.errors.";

  public static final String DEAD_TOPIC = DEAD_PREFIX + "topic";
  public static final String DEAD_PARTITION = DEAD_PREFIX + "partition";
  public static final String DEAD_OFFSET = DEAD_PREFIX + "offset";
  public static final String DEAD_GROUP = DEAD_PREFIX + "group";
  public static final String DEAD_DELIVERY_COUNT = DEAD_PREFIX + "delivery.count";
  public static final String DEAD_MESSAGE = DEAD_PREFIX + "message";

  /// The prefix of Millrace's headers on a dead letter.
  public static final String OWN_DEAD_PREFIX = "millrace.dlq.";

  /// The id of the source topic, whose name may be reused.
  public static final String DEAD_TOPIC_ID = "millrace.dlq.topic.id";

  /// In a dead letter of a dead letter, the topic in which the record first died.
  public static final String DEAD_FIRST_TOPIC = "millrace.dlq.first.topic";

  /// How the last delivery ended: `rejected`, `released`, `lock_expired`, `consumer_closed`, or
  /// `unknown`.
  public static final String DEAD_REASON = "millrace.dlq.reason";

  /// The timestamp of the source record. A dead letter without this header is not a copy: it has
  /// neither key, value nor the record's headers.
  public static final String DEAD_TIMESTAMP = "millrace.dlq.timestamp";

  /// Replaces a [#DELIVER_AT] header that is not a time in the past.
  public static final String DEAD_DELIVER_AT = "millrace.dlq.deliver.at";

  /// The delivery time of a record without a [#DELIVER_AT] header.
  public static final long NO_TIME = -1;

  /// The delivery time of a record whose [#DELIVER_AT] header is not a time.
  public static final long INVALID_TIME = -2;

  /// No longer value is a time.
  public static final int MAX_TIME_BYTES = 48;

  /// Smaller numbers, which would be times before March 1973, are probably seconds.
  private static final long MIN_MILLIS = 100_000_000_000L;

  /// The end of the year 9999. Larger numbers are probably microseconds or nanoseconds.
  private static final long MAX_MILLIS = 253_402_300_799_999L;

  private static final int MAX_DIGITS = 15;

  /// Also takes offsets without a colon, as `date +%z` prints them.
  private static final DateTimeFormatter ISO_TIME =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
          .parseLenient()
          .appendOffset("+HH", "Z")
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  private QueueHeaders() {}

  /// Parses the value of a [#DELIVER_AT] header. Returns [#INVALID_TIME] if it is not a time.
  public static long parseTime(@Nullable ByteBuffer value) {
    if (value == null || !value.hasRemaining() || value.remaining() > MAX_TIME_BYTES) {
      return INVALID_TIME;
    }
    long millis = 0;
    for (int i = 0; i < value.remaining(); i++) {
      int digit = value.get(value.position() + i) - '0';
      if (digit < 0 || digit > 9 || i == MAX_DIGITS) {
        return parseIso(StandardCharsets.UTF_8.decode(value.duplicate()).toString());
      }
      millis = millis * 10 + digit;
    }
    return inRange(millis);
  }

  private static long parseIso(String text) {
    try {
      // Rounds up, because a record must not be delivered early.
      return inRange(
          OffsetDateTime.parse(text, ISO_TIME).toInstant().plusNanos(999_999).toEpochMilli());
    } catch (DateTimeException | ArithmeticException e) {
      return INVALID_TIME;
    }
  }

  private static long inRange(long millis) {
    return millis >= MIN_MILLIS && millis <= MAX_MILLIS ? millis : INVALID_TIME;
  }
}

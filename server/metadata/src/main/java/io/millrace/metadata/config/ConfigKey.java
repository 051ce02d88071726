package io.millrace.metadata.config;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A typed key for reading a setting: its name in a table, and the type and unit of its value.
///
/// Keys are generated from the tables ([ConfigTable]), which hold everything else about a setting.
/// A server creates all keys at startup, so creating one does no lookup.
///
/// @param <T> the type of the value in code
public final class ConfigKey<T> {
  /// How a value from a table is converted.
  private enum Form {
    AS_IS,
    DECIMAL,
    LIST,
    INTEGER,
    LONG,
    MILLIS,
    SECONDS,
    MINUTES
  }

  private final String name;
  private final Form form;

  private ConfigKey(String name, Form form) {
    this.name = name;
    this.form = form;
  }

  static ConfigKey<Boolean> bool(String name) {
    return new ConfigKey<>(name, Form.AS_IS);
  }

  static ConfigKey<Double> decimal(String name) {
    return new ConfigKey<>(name, Form.DECIMAL);
  }

  static ConfigKey<String> text(String name) {
    return new ConfigKey<>(name, Form.AS_IS);
  }

  /// A list, which is empty if there is neither a value nor a default.
  static ConfigKey<List<String>> list(String name) {
    return new ConfigKey<>(name, Form.LIST);
  }

  static ConfigKey<Integer> integer(String name) {
    return new ConfigKey<>(name, Form.INTEGER);
  }

  static ConfigKey<Long> number(String name) {
    return new ConfigKey<>(name, Form.LONG);
  }

  /// A time in milliseconds, of at least 0 and at most [Config#FOREVER].
  static ConfigKey<Duration> millis(String name) {
    return new ConfigKey<>(name, Form.MILLIS);
  }

  /// Like [#millis], for a setting in seconds.
  static ConfigKey<Duration> seconds(String name) {
    return new ConfigKey<>(name, Form.SECONDS);
  }

  /// Like [#millis], for a setting in minutes.
  static ConfigKey<Duration> minutes(String name) {
    return new ConfigKey<>(name, Form.MINUTES);
  }

  /// The name in the table.
  public String name() {
    return name;
  }

  /// Converts a value that the table has parsed. Null if there is none.
  @SuppressWarnings("unchecked") // Each factory method declares the type that its form produces.
  @Nullable T read(@Nullable Object parsed) {
    Object value =
        switch (form) {
          case AS_IS, DECIMAL -> parsed;
          case LIST -> parsed == null ? List.of() : parsed;
          case INTEGER -> parsed == null ? null : (Object) ((Number) parsed).intValue();
          case LONG -> parsed == null ? null : (Object) ((Number) parsed).longValue();
          case MILLIS -> duration(parsed, 1);
          case SECONDS -> duration(parsed, 1_000);
          case MINUTES -> duration(parsed, 60_000);
        };
    return (T) value;
  }

  private static @Nullable Duration duration(@Nullable Object parsed, long unitMs) {
    if (parsed == null) {
      return null;
    }
    long count = Math.clamp(((Number) parsed).longValue(), 0, Config.FOREVER.toMillis() / unitMs);
    return Duration.ofMillis(count * unitMs);
  }

  @Override
  public String toString() {
    return name;
  }
}

package io.millrace.metadata.config;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The validated settings of one resource: configured values, and defaults for the rest. Immutable.
/// Reading a setting that is not in the table is a bug, and throws.
public final class Config {
  /// About 27 years: longer than anything runs, but short enough to be added to a clock in
  /// nanoseconds.
  public static final Duration FOREVER = Duration.ofDays(10_000);

  private final ConfigTable table;
  private final Map<String, Object> given = new HashMap<>();
  private final TreeMap<String, String> texts = new TreeMap<>();

  private Config(ConfigTable table) {
    this.table = table;
  }

  /// Reads and checks the given settings. Throws [InvalidConfigException] for the first one,
  /// ordered by name, that is unknown or has an invalid value.
  public static Config of(ConfigTable table, Map<String, String> given) {
    Config config = new Config(table);
    for (Map.Entry<String, String> entry : new TreeMap<>(given).entrySet()) {
      config.given.put(entry.getKey(), table.parse(entry.getKey(), entry.getValue()));
      config.texts.put(entry.getKey(), entry.getValue());
    }
    return config;
  }

  /// Reads settings, skipping unknown names and invalid values. For settings that another version
  /// has accepted.
  public static Config ofValid(ConfigTable table, Map<String, String> given) {
    TreeMap<String, String> valid = new TreeMap<>();
    for (Map.Entry<String, String> entry : given.entrySet()) {
      Optional<ConfigDefinition> key = table.find(entry.getKey());
      if (key.isPresent() && key.get().allows(entry.getValue())) {
        valid.put(entry.getKey(), entry.getValue());
      }
    }
    return of(table, valid);
  }

  public ConfigTable table() {
    return table;
  }

  /// The explicitly configured values as text, ordered by name.
  public SortedMap<String, String> given() {
    return Collections.unmodifiableSortedMap(texts);
  }

  /// The value or default. Throws `IllegalStateException` if there is neither, except for lists
  /// ([ConfigKey]).
  public <T> T get(ConfigKey<T> key) {
    @Nullable T value = key.read(value(key.name()));
    if (value == null) {
      throw new IllegalStateException(key + " has no value");
    }
    return value;
  }

  /// The value or default; empty if there is neither.
  public <T> Optional<T> find(ConfigKey<T> key) {
    return Optional.ofNullable(key.read(value(key.name())));
  }

  /// Whether the setting was configured explicitly.
  public boolean isGiven(ConfigKey<?> key) {
    return isGiven(key.name());
  }

  /// Like [#isGiven(ConfigKey)], by a name from a table or from a client.
  public boolean isGiven(String name) {
    return given.containsKey(name);
  }

  /// The value or default as text, with lists joined by commas; empty if there is neither. For
  /// names from a table or from a client.
  public Optional<String> findText(String name) {
    return Optional.ofNullable(value(name)).map(ConfigType::print);
  }

  /// The value or default of a numeric setting in its own unit, for comparing settings.
  long number(String name) {
    return ((Number) Objects.requireNonNull(value(name))).longValue();
  }

  private @Nullable Object value(String name) {
    @Nullable Object value = given.get(name);
    return value != null ? value : table.defaultValue(name);
  }
}

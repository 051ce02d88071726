package io.millrace.ops.record;

import io.millrace.client.Client;
import io.millrace.client.admin.Setting;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.error.ClientException;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Warns once, before sending the first record that is older than its topic's retention. Retention
/// uses a record's timestamp, not the time it was stored. Not thread-safe.
public final class RetentionWarning {
  /// The default retention of brokers.
  private static final Duration USUAL = Duration.ofDays(7);

  private static final Duration FOREVER = Duration.ofMillis(Long.MAX_VALUE);

  /// @param origin completes "older than ..." in the warning
  private record Retention(Duration time, String origin) {}

  private final Client client;
  private final String topic;
  private final String remedy;
  private final Consumer<String> warnings;
  private @Nullable Retention retention;
  private boolean hasWarned;

  /// @param remedy the option that gives records new times
  public RetentionWarning(Client client, String topic, String remedy, Consumer<String> warnings) {
    this.client = client;
    this.topic = topic;
    this.remedy = remedy;
    this.warnings = warnings;
  }

  /// Warns if the record is the first that retention may delete at once.
  ///
  /// @param time of a record that is about to be sent; null if it gets a new one
  public void check(@Nullable Instant time) {
    if (hasWarned || time == null) {
      return;
    }
    if (retention == null) {
      retention = lookUp();
    }
    if (time.toEpochMilli() >= 0
        && Duration.between(time, Instant.now()).compareTo(retention.time) > 0) {
      hasWarned = true;
      warnings.accept(
          "a record of %s is older than %s, so topic '%s' may delete it and others at once. %s gives records the current time"
              .formatted(time.truncatedTo(ChronoUnit.SECONDS), retention.origin, topic, remedy));
    }
  }

  private Retention lookUp() {
    try {
      try {
        return of(client.admin().settings().of(SettingsOf.TOPIC, topic));
      } catch (ClientException.Refused e) {
        if (e.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
          throw e;
        }
        // The topic is created by its first record, with the broker's defaults.
        return of(client.admin().settings().ofAnyBroker());
      }
    } catch (ClientException.Refused e) {
      return new Retention(
          USUAL, "the usual retention of 7 days (the topic's own is not known: " + e.code() + ")");
    }
  }

  private static Retention of(List<Setting> settings) {
    Map<String, String> values = new TreeMap<>();
    for (Setting setting : settings) {
      String value = setting.value();
      if (value != null) {
        values.put(setting.name().replaceFirst("^log\\.", ""), value);
      }
    }
    Retention none = new Retention(FOREVER, "");
    if (!values.getOrDefault("cleanup.policy", "delete").contains("delete")
        || "LogAppendTime".equals(values.get("message.timestamp.type"))) {
      return none;
    }
    for (var unit :
        List.of(
            Map.entry("retention.ms", ChronoUnit.MILLIS),
            Map.entry("retention.minutes", ChronoUnit.MINUTES),
            Map.entry("retention.hours", ChronoUnit.HOURS))) {
      String value = values.get(unit.getKey());
      if (value != null) {
        long amount = Long.parseLong(value.strip());
        return amount < 0
            ? none
            : new Retention(Duration.of(amount, unit.getValue()), unit.getKey() + "=" + amount);
      }
    }
    return none;
  }
}

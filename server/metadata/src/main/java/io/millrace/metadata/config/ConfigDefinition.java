package io.millrace.metadata.config;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The definition of a setting: one line of a [ConfigTable].
///
/// @param defaultText the default as a user would write it; empty if there is none
/// @param related the broker settings that affect this one
public record ConfigDefinition(
    String name,
    ConfigType type,
    Optional<String> defaultText,
    Constraint constraint,
    UpdateMode updateMode,
    Set<Trait> traits,
    Related related,
    String about) {

  /// A special property of a setting.
  enum Trait {
    /// It has an effect in this version.
    USED,
    /// For tests. It is never described to clients.
    INTERNAL,
    /// Not a Kafka setting.
    OWN,
    /// May only be set while the broker runs, not in `server.properties`.
    DYNAMIC_ONLY,
    /// May only be set in `server.properties`, although it is dynamic in Kafka. It names code or
    /// files on the broker (see CVE-2023-25194 and similar), or is read only at startup.
    LOCAL_ONLY
  }

  /// The broker settings that affect another setting.
  ///
  /// @param synonyms the settings that provide the default, in order of precedence (KIP-226)
  /// @param lowest the setting that holds the minimum
  /// @param highest the setting that holds the maximum
  record Related(List<Synonym> synonyms, Optional<String> lowest, Optional<String> highest) {}

  /// A broker setting that provides the default of another setting, in units of `factor`: hours to
  /// milliseconds is a factor of 3,600,000.
  public record Synonym(String name, long factor) {}

  /// The broker settings that provide the default, in order of precedence.
  public List<Synonym> synonyms() {
    return related.synonyms();
  }

  /// Whether the setting does anything in this version. Settings without effect are still accepted,
  /// stored and described.
  public boolean hasEffect() {
    return traits.contains(Trait.USED);
  }

  /// Whether the setting is hidden from clients.
  public boolean isInternal() {
    return traits.contains(Trait.INTERNAL);
  }

  /// Whether the setting is ours, not Kafka's.
  public boolean isOwn() {
    return traits.contains(Trait.OWN);
  }

  /// Whether the setting is not allowed in `server.properties`.
  public boolean isDynamicOnly() {
    return traits.contains(Trait.DYNAMIC_ONLY);
  }

  /// Whether the setting is only allowed in `server.properties`, whatever its update mode.
  ///
  /// @param value the proposed value; the default changes nothing, so it is accepted
  public boolean isLocalOnly(String value) {
    return traits.contains(Trait.LOCAL_ONLY) && defaultText.filter(value::equals).isEmpty();
  }

  /// Whether the value must not be shown or logged.
  public boolean isSensitive() {
    return type == ConfigType.PASSWORD;
  }

  /// The description of the setting for users.
  public String documentation() {
    return hasEffect() ? about : about + " Has no effect in this version.";
  }

  /// The parsed default.
  public Optional<Object> defaultValue() {
    return defaultText.map(type::parse);
  }

  /// Reads and checks a value: a `Boolean`, `String`, `Integer`, `Short`, `Long`, `Double` or
  /// `List<String>`. Throws [InvalidConfigException].
  public Object parse(String text) {
    Optional<String> violation = validationError(text);
    if (violation.isPresent()) {
      String shown = isSensitive() ? "its value" : "'" + text + "'";
      throw new InvalidConfigException(name + ": " + shown + " " + violation.get());
    }
    return constraint.normalized(type.parse(text));
  }

  /// Whether [#parse] accepts the value.
  public boolean allows(String text) {
    return validationError(text).isEmpty();
  }

  /// Returns why the value is not allowed, phrased to follow the value in a sentence; empty if it
  /// is allowed.
  Optional<String> validationError(String text) {
    try {
      return constraint.validationError(constraint.normalized(type.parse(text)));
    } catch (IllegalArgumentException e) {
      return Optional.of("is not " + type.description());
    }
  }
}

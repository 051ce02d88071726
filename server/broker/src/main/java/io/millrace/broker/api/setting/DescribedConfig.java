package io.millrace.broker.api.setting;

import io.millrace.metadata.config.ConfigDefinition;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A setting as clients see it.
///
/// @param key the description of the setting; empty for one that this version does not know
/// @param value null if there is none, or if it is a secret
/// @param synonyms the values from all sources, the effective one first
public record DescribedConfig(
    String name,
    Optional<ConfigDefinition> key,
    @Nullable String value,
    boolean isSensitive,
    boolean isReadOnly,
    List<Synonym> synonyms) {

  /// The value of a setting from one source, perhaps under another name.
  record Synonym(String name, @Nullable String value, ConfigSource source) {}

  /// The source of the effective value.
  public ConfigSource source() {
    return synonyms.isEmpty() ? ConfigSource.DEFAULT : synonyms.getFirst().source();
  }
}

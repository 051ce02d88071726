package io.millrace.registry;

import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.Subject;
import java.util.Arrays;
import java.util.Optional;

/// A compatibility level: which versions a new schema must be able to exchange data with.
enum Level {
  NONE,
  BACKWARD,
  BACKWARD_TRANSITIVE,
  FORWARD,
  FORWARD_TRANSITIVE,
  FULL,
  FULL_TRANSITIVE;

  /// The name under which it is stored and read. It is written as `compatibility`.
  static final String SETTING = "compatibilityLevel";

  static Optional<Level> named(String name) {
    return Arrays.stream(values()).filter(level -> level.name().equalsIgnoreCase(name)).findFirst();
  }

  static Level of(RegistryState state, Subject subject) {
    return named(state.setting(subject, SETTING).asText()).orElse(BACKWARD);
  }

  /// Whether the new schema must read old data.
  boolean isBackward() {
    return name().startsWith("BACKWARD") || name().startsWith("FULL");
  }

  /// Whether old schemas must read new data.
  boolean isForward() {
    return name().startsWith("FORWARD") || name().startsWith("FULL");
  }

  boolean isTransitive() {
    return name().endsWith("_TRANSITIVE");
  }
}

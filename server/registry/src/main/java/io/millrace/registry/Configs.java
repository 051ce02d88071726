package io.millrace.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.registry.state.StoreRecord;
import io.millrace.registry.state.Subject;
import io.millrace.schema.model.Json;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The calls for the settings of subjects and contexts.
final class Configs {
  private static final List<String> SETTINGS =
      List.of(Level.SETTING, "compatibilityPolicy", "compatibilityGroup", "normalize", "alias");
  private static final int MAX_CHARS = 1000;

  private Configs() {}

  /// Whether a scope always has settings, if only the defaults.
  static boolean isGlobal(Subject scope) {
    return scope.equals(Subject.TOP) || scope.equals(Subject.GLOBAL);
  }

  static Outcome get(Call call) {
    Subject scope = call.scope();
    call.access().require(SubjectAccess.Action.READ, scope);
    boolean inherits = isGlobal(scope) || call.target().flag("defaultToGlobal");
    ObjectNode config = inherits ? JsonNodeFactory.instance.objectNode() : own(call, scope);
    for (String name : inherits ? SETTINGS : List.<String>of()) {
      JsonNode value = call.state().setting(scope, name);
      if (!value.isMissingNode()) {
        config.set(name, value);
      }
    }
    return Outcome.of(config.put(Level.SETTING, Level.of(call.state(), scope).name()));
  }

  /// A copy of the scope's own settings.
  private static ObjectNode own(Call call, Subject scope) {
    JsonNode config = call.state().configs().get(scope);
    if (config == null && !isGlobal(scope)) {
      throw RegistryError.NO_CONFIG.because(
          "Subject '" + scope + "' does not have subject-level compatibility configured");
    }
    return config == null ? JsonNodeFactory.instance.objectNode() : config.deepCopy();
  }

  /// Changes the settings that the body has, and keeps the others.
  static Outcome put(Call call) {
    Subject scope = call.scope();
    call.access().require(SubjectAccess.Action.CONFIGURE, scope);
    call.requireWritable(scope);
    ObjectNode given = call.json();
    given.removeNulls();
    if (given.isEmpty()) {
      throw RegistryError.INVALID_LEVEL.because(
          "The request has no setting, such as {\"compatibility\":\"BACKWARD\"}.");
    }
    ObjectNode config =
        call.state().configs().containsKey(scope)
            ? own(call, scope)
            : JsonNodeFactory.instance.objectNode();
    for (Map.Entry<String, JsonNode> each : given.properties()) {
      set(config, each.getKey(), each.getValue());
    }
    return Outcome.of(
        given,
        config.equals(call.state().configs().get(scope))
            ? List.of()
            : List.of(StoreRecord.config(scope, config)));
  }

  private static void set(ObjectNode config, String name, JsonNode value) {
    String text = value.asText();
    String shown = "%s is %s".formatted(Json.excerpt(name), Json.excerpt(value.toString()));
    switch (name) {
      case "compatibility", Level.SETTING ->
          config.put(
              Level.SETTING,
              Level.named(text)
                  .orElseThrow(
                      () ->
                          RegistryError.INVALID_LEVEL.because(
                              shown + ", but must be one of " + List.of(Level.values()) + "."))
                  .name());
      case "compatibilityPolicy" -> {
        if (!text.matches("(?i)STRICT|LENIENT")) {
          throw RegistryError.INVALID_LEVEL.because(shown + ", but must be STRICT or LENIENT.");
        }
        config.put(name, text.toUpperCase(Locale.ROOT));
      }
      case "normalize" -> {
        if (!text.matches("true|false")) {
          throw RegistryError.NOT_PERMITTED.because(shown + ", but must be true or false.");
        }
        config.put(name, value.asBoolean());
      }
      case "alias", "compatibilityGroup" -> {
        if (!value.isTextual() || text.length() > MAX_CHARS) {
          throw RegistryError.NOT_PERMITTED.because(
              shown + ", but must be a string of at most " + MAX_CHARS + " characters.");
        }
        config.put(name, text);
      }
      default -> {
        // Tools send the settings that they do not use as false or empty.
        if (!value.equals(BooleanNode.FALSE) && !(value.isContainerNode() && value.isEmpty())) {
          throw RegistryError.NOT_PERMITTED.because(
              shown + ", but this registry has only the settings " + SETTINGS + ".");
        }
      }
    }
  }

  static Outcome delete(Call call) {
    Subject scope = call.scope();
    call.access().require(SubjectAccess.Action.CONFIGURE, scope);
    call.requireWritable(scope);
    boolean exists = call.state().configs().containsKey(scope);
    if (!exists && !isGlobal(scope)) {
      throw RegistryError.NO_SUBJECT.because("Subject '" + scope + "' has no settings of its own.");
    }
    return Outcome.of(
        own(call, scope).put(Level.SETTING, Level.of(call.state(), scope).name()),
        exists ? List.of(StoreRecord.config(scope, null)) : List.of());
  }
}

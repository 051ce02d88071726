package io.millrace.registry;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.registry.state.StoreRecord;
import io.millrace.registry.state.Subject;
import io.millrace.schema.model.Json;
import java.util.List;
import java.util.Locale;

/// The calls for the modes of subjects and contexts.
final class Modes {
  private static final List<String> MODES =
      List.of("READWRITE", "READONLY", "READONLY_OVERRIDE", "IMPORT");

  private Modes() {}

  static Outcome get(Call call) {
    Subject scope = call.scope();
    call.access().require(SubjectAccess.Action.READ, scope);
    if (!call.state().modes().containsKey(scope)
        && !Configs.isGlobal(scope)
        && !call.target().flag("defaultToGlobal")) {
      throw RegistryError.NO_MODE.because(
          "Subject '" + scope + "' does not have subject-level mode configured");
    }
    return Outcome.of(json(call.state().mode(scope)));
  }

  static Outcome put(Call call) {
    Subject scope = call.scope();
    call.access().require(SubjectAccess.Action.CONFIGURE, scope);
    String mode = call.json().path("mode").asText().toUpperCase(Locale.ROOT);
    if (!MODES.contains(mode)) {
      throw RegistryError.INVALID_MODE.because(
          "The mode is '" + Json.excerpt(mode) + "', but must be one of " + MODES + ".");
    }
    if (mode.equals("IMPORT") && !call.state().mode(scope).equals(mode)) {
      // An import chooses IDs, which all subjects of the context share.
      call.access().require(SubjectAccess.Action.CONFIGURE, scope.scope());
      if (!call.target().flag("force") && hasVersions(call, scope)) {
        throw RegistryError.NOT_PERMITTED.because(
            "Cannot import, since there are schemas already. Set force=true to import beside them.");
      }
    }
    return Outcome.of(
        json(mode),
        mode.equals(call.state().modes().get(scope))
            ? List.of()
            : List.of(StoreRecord.mode(scope, mode)));
  }

  private static boolean hasVersions(Call call, Subject scope) {
    Subject prefix = scope.equals(Subject.GLOBAL) ? new Subject(Subject.ANY_CONTEXT, "") : scope;
    return call.catalog()
        .startingWith(prefix)
        .anyMatch(each -> !each.isDeleted() && (scope.isContext() || each.subject().equals(scope)));
  }

  static Outcome delete(Call call) {
    Subject scope = call.scope();
    call.access().require(SubjectAccess.Action.CONFIGURE, scope);
    String mode = call.state().modes().get(scope);
    if (mode == null) {
      throw RegistryError.NO_SUBJECT.because("Subject '" + scope + "' has no mode of its own.");
    }
    return Outcome.of(json(mode), List.of(StoreRecord.mode(scope, null)));
  }

  private static ObjectNode json(String mode) {
    return JsonNodeFactory.instance.objectNode().put("mode", mode);
  }
}

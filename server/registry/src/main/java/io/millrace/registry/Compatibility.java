package io.millrace.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.registry.state.Definition;
import io.millrace.registry.state.Subject;
import io.millrace.registry.state.Version;
import io.millrace.schema.model.Incompatibility;
import io.millrace.schema.model.ParsedSchema;
import io.millrace.schema.model.SchemaException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Checks a schema against the versions of a subject, at the subject's level.
final class Compatibility {
  private Compatibility() {}

  static Outcome check(Call call) {
    Subject subject = call.subject(SubjectAccess.Action.READ);
    boolean isNamed = !call.variable("version").isEmpty();
    List<Version> live = call.catalog().of(subject, false);
    // Everything is compatible with the latest version of a subject that has none.
    List<Version> named =
        !isNamed || (live.isEmpty() && call.versionNumber() < 0)
            ? List.of()
            : List.of(version(call, subject, live));
    List<String> problems;
    try {
      Candidate candidate = Candidate.of(call, subject, true);
      Definition definition =
          live.isEmpty() ? candidate.definition() : candidate.inheriting(live.getLast());
      problems = problems(call, candidate, isNamed ? named : relevant(call, subject, definition));
    } catch (HttpError e) {
      if (!call.target().flag("verbose") || e.status() != HttpReply.UNPROCESSABLE) {
        throw e;
      }
      problems = List.of(String.valueOf(e.getMessage()));
    }
    ObjectNode response =
        JsonNodeFactory.instance.objectNode().put("is_compatible", problems.isEmpty());
    if (call.target().flag("verbose")) {
      problems.forEach(response.putArray("messages")::add);
    }
    return Outcome.of(response);
  }

  private static Version version(Call call, Subject subject, List<Version> live) {
    if (live.isEmpty()) {
      throw RegistryError.NO_VERSION.because("Version " + call.versionNumber() + " not found.");
    }
    return call.version(subject, false);
  }

  /// The versions that a new one is checked against, newest first. With `compatibilityGroup`, only
  /// those count that have the same value for that property of their metadata.
  static List<Version> relevant(Call call, Subject subject, Definition definition) {
    String group = call.state().setting(subject, "compatibilityGroup").asText();
    JsonNode own = definition.metadata().path("properties").path(group);
    return call.catalog().of(subject, false).reversed().stream()
        .filter(
            each ->
                group.isEmpty()
                    || each.definition().metadata().path("properties").path(group).equals(own))
        .limit(Level.of(call.state(), subject).isTransitive() ? Long.MAX_VALUE : 1)
        .toList();
  }

  /// Returns the problems with the first version that has any.
  static List<String> problems(Call call, Candidate candidate, List<Version> versions) {
    Level level = Level.of(call.state(), candidate.subject());
    List<String> problems = new ArrayList<>();
    for (int i = 0; level != Level.NONE && problems.isEmpty() && i < versions.size(); i++) {
      Version old = versions.get(i);
      if (!old.definition().type().equals(candidate.definition().type())) {
        problems.add(
            "version %d is %s, and the new schema is %s (SCHEMA_TYPE_CHANGED)"
                .formatted(old.number(), old.definition().type(), candidate.definition().type()));
        continue;
      }
      if (level.isBackward()) {
        String roles =
            "%s needs the new schema (the reader) to read version %d (the writer)"
                .formatted(level, old.number());
        problems.addAll(
            compare(call, candidate.subject(), candidate.schema(), call.parse(old), roles));
      }
      if (level.isForward()) {
        String roles =
            "%s needs version %d (the reader) to read the new schema (the writer)"
                .formatted(level, old.number());
        problems.addAll(
            compare(call, candidate.subject(), call.parse(old), candidate.schema(), roles));
      }
    }
    return problems;
  }

  /// Returns the roles followed by the problems, if there are any.
  private static List<String> compare(
      Call call, Subject subject, ParsedSchema reader, ParsedSchema writer, String roles) {
    boolean isLenient =
        call.state().setting(subject, "compatibilityPolicy").asText().equals("LENIENT");
    try {
      List<Incompatibility> found = reader.problemsReading(writer, isLenient);
      return found.isEmpty()
          ? List.of()
          : Stream.concat(Stream.of(roles), found.stream().map(Incompatibility::toString)).toList();
    } catch (SchemaException e) {
      throw RegistryError.INVALID_SCHEMA.because(
          "The compatibility of the schema cannot be checked: %s. Simplify it, or set the level of subject '%s' to NONE."
              .formatted(e.getMessage(), subject));
    }
  }
}

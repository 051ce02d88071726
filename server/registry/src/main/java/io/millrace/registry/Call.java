package io.millrace.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.Target;
import io.millrace.registry.state.Catalog;
import io.millrace.registry.state.ParsedSchemas;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.Subject;
import io.millrace.registry.state.Version;
import io.millrace.schema.avro.AvroSchema;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.ParsedSchema;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.protobuf.ProtobufSchema;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A call of the API, with the state that it is decided on.
///
/// @param context that of subjects which name none
/// @param variables of the route's path
record Call(
    Target target,
    String body,
    String context,
    Map<String, String> variables,
    RegistryState state,
    SubjectAccess access,
    ParsedSchemas parsed,
    long nowMs) {
  private static final int MAX_SUBJECT_CHARS = 1000;

  /// How many schemas are looked at to find one that the caller may read and that refers to
  /// another.
  private static final int MAX_REFERRERS = 1000;

  Catalog catalog() {
    return state.catalog();
  }

  String variable(String name) {
    return variables.getOrDefault(name, "");
  }

  /// The subject in the path; the context if the path has none. An alias is not followed.
  Subject scope() {
    Subject scope = Subject.parse(variable("subject"), context);
    String text = scope.toString();
    if (text.length() > MAX_SUBJECT_CHARS
        || text.chars().anyMatch(Character::isISOControl)
        || scope.context().equals(Subject.ANY_CONTEXT)
        || !Subject.parse(text).equals(scope)) {
      throw invalidSubject(scope);
    }
    return scope;
  }

  /// The subject in the path, or the one that it is an alias for.
  Subject subject() {
    Subject named = scope();
    Subject subject = followAlias(named);
    if (subject.isContext()
        || subject.scope().equals(Subject.GLOBAL)
        || subject.context().equals(Subject.ANY_CONTEXT)) {
      throw invalidSubject(named);
    }
    return subject;
  }

  /// Like [#subject], if the caller may do this with it.
  Subject subject(SubjectAccess.Action action) {
    Subject subject = subject();
    access.require(action, subject);
    return subject;
  }

  Subject followAlias(Subject subject) {
    String alias =
        state.configs().getOrDefault(subject, MissingNode.getInstance()).path("alias").asText("");
    return alias.isEmpty() || subject.isContext()
        ? subject
        : Subject.parse(alias, subject.context());
  }

  private static HttpError invalidSubject(Subject subject) {
    return RegistryError.INVALID_SUBJECT.because(
        "'%s' is not a valid subject: it needs 1 to %d characters without control characters, and may begin with a context such as :.name:"
            .formatted(Json.excerpt(subject.toString()), MAX_SUBJECT_CHARS));
  }

  /// Whether the caller may read a version, or a schema that refers to it and is useless without
  /// it.
  boolean mayRead(Version version) {
    Set<Version.Key> seen = new HashSet<>();
    ArrayDeque<Version> open = new ArrayDeque<>(List.of(version));
    while (!open.isEmpty() && seen.size() < MAX_REFERRERS) {
      Version next = open.remove();
      if (access.allows(SubjectAccess.Action.READ, next.subject())) {
        return true;
      } else if (seen.add(next.key())) {
        open.addAll(catalog().referringTo(next.key()));
      }
    }
    return false;
  }

  /// The versions of a subject, oldest first; never empty.
  List<Version> versions(Subject subject, boolean withDeleted) {
    List<Version> versions = catalog().of(subject, withDeleted);
    if (versions.isEmpty()) {
      throw RegistryError.NO_SUBJECT.because("Subject '" + subject + "' not found.");
    }
    return versions;
  }

  /// The number of the version in the path; -1 for the latest.
  int versionNumber() {
    String text = variable("version").strip();
    if (text.equalsIgnoreCase("latest") || text.equals("-1")) {
      return -1;
    } else if (!text.matches("\\d{1,10}")
        || Long.parseLong(text) < 1
        || Long.parseLong(text) > Integer.MAX_VALUE) {
      throw RegistryError.INVALID_VERSION.because(
          "The version '%s' is neither a number from 1 to %d nor latest."
              .formatted(Json.excerpt(text), Integer.MAX_VALUE));
    }
    return Integer.parseInt(text);
  }

  /// The version in the path.
  Version version(Subject subject, boolean withDeleted) {
    int number = versionNumber();
    List<Version> versions = versions(subject, withDeleted);
    return number < 0
        ? versions.getLast()
        : versions.stream()
            .filter(version -> version.number() == number)
            .findFirst()
            .orElseThrow(
                () -> RegistryError.NO_VERSION.because("Version " + number + " not found."));
  }

  /// The body, which must be an object.
  ObjectNode json() {
    try {
      if (Json.parse(body) instanceof ObjectNode object) {
        return object;
      }
      throw new HttpError(HttpReply.BAD_REQUEST, "The request body must be a JSON object.");
    } catch (SchemaException e) {
      throw new HttpError(
          HttpReply.BAD_REQUEST, "The request body cannot be read: " + e.getMessage());
    }
  }

  /// Refuses a change to a subject that is read-only.
  void requireWritable(Subject subject) {
    String mode = state.mode(subject);
    if (!mode.equals("READWRITE") && !mode.equals("IMPORT")) {
      throw RegistryError.NOT_PERMITTED.because(
          "%s is in mode %s. PUT /mode changes that."
              .formatted(subject.isContext() ? "The registry" : "Subject '" + subject + "'", mode));
    }
  }

  /// Returns the items that `offset` and `limit` select.
  <T> ArrayNode page(Stream<T> items, Function<T, JsonNode> toJson) {
    int limit = target.number("limit", -1, -1, Integer.MAX_VALUE);
    ArrayNode page = JsonNodeFactory.instance.arrayNode();
    items
        .skip(target.number("offset", 0, 0, Integer.MAX_VALUE))
        .limit(limit <= 0 ? Long.MAX_VALUE : limit)
        .map(toJson)
        .forEach(page::add);
    return page;
  }

  /// A version as the API shows it, in the requested `format`.
  ObjectNode show(Version version) {
    ObjectNode json = version.toJson();
    if (version.isDeleted()) {
      json.put("deleted", true);
    }
    formatted(version, () -> parse(version)).ifPresent(text -> json.put("schema", text));
    return json;
  }

  /// The text of a version in the requested `format`; empty if that does not apply to its type.
  Optional<String> formatted(Version version, Supplier<ParsedSchema> schema) {
    return switch (version.definition().type()
        + " "
        + target.text("format", "").toLowerCase(Locale.ROOT)) {
      case "PROTOBUF serialized" -> Optional.of(((ProtobufSchema) schema.get()).serialized());
      case "AVRO resolved" -> Optional.of(((AvroSchema) schema.get()).resolved());
      default -> Optional.empty();
    };
  }

  ParsedSchema parse(Version version) {
    try {
      return parsed.of(catalog(), version);
    } catch (SchemaException e) {
      throw RegistryError.INVALID_SCHEMA.because(
          "The stored " + version.key() + " cannot be used: " + e.getMessage());
    }
  }
}

package io.millrace.registry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.http.HttpError;
import io.millrace.registry.state.Definition;
import io.millrace.registry.state.ParsedSchemas;
import io.millrace.registry.state.Subject;
import io.millrace.registry.state.Version;
import io.millrace.schema.SchemaParser;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.ParsedSchema;
import io.millrace.schema.model.Reference;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaSource;
import io.millrace.schema.protobuf.ProtobufSchema;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The schema in the body of a call, parsed and in the form in which it would be stored.
///
/// @param id that the caller asks for; negative if it names none
/// @param version likewise
record Candidate(
    Subject subject,
    Definition definition,
    ParsedSchema schema,
    boolean isNormalized,
    int id,
    int version) {
  /// Reads the body.
  ///
  /// @param isNew whether it has to pass all checks. What a subject has already need not
  static Candidate of(Call call, Subject subject, boolean isNew) {
    ObjectNode json = call.json();
    Definition given = Definition.of(json);
    List<Version> live = call.catalog().of(subject, false);
    if (json.hasNonNull("schema") && !json.get("schema").isTextual()) {
      throw invalid("\"schema\" must be a string that holds the schema, with its quotes escaped");
    } else if (given.text().isEmpty()
        && !live.isEmpty()
        && !(given.metadata().isMissingNode() && given.ruleSet().isMissingNode())) {
      // Only metadata or rules change.
      Definition latest = live.getLast().definition();
      given =
          new Definition(
              latest.type(), latest.text(), latest.references(), given.metadata(), given.ruleSet());
    }
    boolean isNormalized =
        call.target().flag("normalize") || call.state().setting(subject, "normalize").asBoolean();
    List<Reference> references = new ArrayList<>(given.references());
    references.replaceAll(each -> resolve(call, subject, each, isNew));
    if (isNormalized) {
      references.sort(Comparator.comparing(Reference::name));
    }
    Definition linked =
        new Definition(
            given.type(), given.text(), List.copyOf(references), given.metadata(), given.ruleSet());
    try {
      SchemaSource source = ParsedSchemas.source(call.catalog(), subject.context(), linked, isNew);
      ParsedSchema schema =
          isNew ? SchemaParser.parseNew(source) : SchemaParser.parseStored(source);
      String text = isNormalized ? schema.normalized() : schema.canonical();
      if (schema instanceof ProtobufSchema) {
        // A descriptor can have what source text cannot, and only the text is stored.
        var _ = SchemaParser.parseStored(source.withText(text));
      }
      return new Candidate(
          subject,
          linked.withText(text),
          schema,
          isNormalized,
          json.path("id").asInt(-1),
          json.path("version").asInt(-1));
    } catch (SchemaException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
  }

  /// Checks a reference, and replaces the version -1 by the latest.
  private static Reference resolve(Call call, Subject subject, Reference reference, boolean isNew) {
    Version.Key key = Version.Key.of(reference, subject.context());
    call.access().require(SubjectAccess.Action.READ, key.subject());
    List<Version> versions = call.catalog().of(key.subject(), !isNew && key.number() != -1);
    return versions.reversed().stream()
        .filter(each -> key.number() == -1 || each.number() == key.number())
        .findFirst()
        .map(found -> new Reference(reference.name(), reference.subject(), found.number()))
        .orElseThrow(
            () ->
                invalid("it refers to " + Json.excerpt(key.toString()) + ", which does not exist"));
  }

  private static HttpError invalid(String reason) {
    return RegistryError.INVALID_SCHEMA.because("Invalid schema: " + reason);
  }

  /// Returns the newest version of the subject that is this schema. Metadata and rules that the
  /// candidate lacks do not count, because serializers know only the schema.
  Optional<Version> findIn(Call call, boolean withDeleted) {
    List<Version> similar = similar(call, withDeleted);
    return similar.stream()
        .filter(each -> each.definition().text().equals(definition.text()))
        .findFirst()
        .or(() -> similar.stream().filter(each -> isPrintedDifferently(call, each)).findFirst());
  }

  /// Returns the newest version that was registered as the source of this Protobuf descriptor,
  /// which has its parts in another order. A registration does not use it: the indexes of nested
  /// messages may differ, so the descriptor gets a version of its own.
  Optional<Version> findSourceIn(Call call, boolean withDeleted) {
    if (!(schema instanceof ProtobufSchema protobuf)
        || !ProtobufSchema.isDescriptor(call.json().path("schema").asText())) {
      return Optional.empty();
    }
    String wanted = protobuf.unordered();
    for (Version version : similar(call, withDeleted)) {
      try {
        if (((ProtobufSchema) call.parsed().of(call.catalog(), version))
            .unordered()
            .equals(wanted)) {
          return Optional.of(version);
        }
      } catch (SchemaException e) {
        // A version that cannot be parsed is not the source of this one.
      }
    }
    return Optional.empty();
  }

  /// The versions that differ from this one at most in their text, newest first.
  private List<Version> similar(Call call, boolean withDeleted) {
    return call.catalog().of(subject, withDeleted).reversed().stream()
        .filter(
            each -> inheriting(each).withText(each.definition().text()).equals(each.definition()))
        .toList();
  }

  /// Whether a version is this schema as another registry printed it, or without normalization.
  private boolean isPrintedDifferently(Call call, Version version) {
    return call.parsed()
        .forms(call.catalog(), version)
        .map(forms -> isNormalized ? forms.normalized() : forms.canonical())
        .filter(hash -> hash.equals(inheriting(version).guid()))
        .isPresent();
  }

  /// The definition with the metadata and the rules of a version, where it has none of its own.
  Definition inheriting(Version version) {
    Definition other = version.definition();
    return new Definition(
        definition.type(),
        definition.text(),
        definition.references(),
        definition.metadata().isMissingNode() ? other.metadata() : definition.metadata(),
        definition.ruleSet().isMissingNode() ? other.ruleSet() : definition.ruleSet());
  }
}

package io.millrace.registry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.registry.state.Definition;
import io.millrace.registry.state.ParsedSchemas;
import io.millrace.registry.state.StoreRecord;
import io.millrace.registry.state.Subject;
import io.millrace.registry.state.Version;
import io.millrace.schema.protobuf.ProtobufSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The calls that register a schema or look it up.
final class Registration {
  /// New IDs continue after the highest one for good, even when its schema is deleted.
  private static final int MAX_IMPORTED_ID = 2_000_000_000;

  private Registration() {}

  static Outcome lookUp(Call call) {
    Subject subject = call.subject(SubjectAccess.Action.READ);
    boolean withDeleted = call.target().flag("deleted");
    var _ = call.versions(subject, withDeleted);
    Candidate candidate = Candidate.of(call, subject, false);
    return candidate
        .findIn(call, withDeleted)
        .or(() -> candidate.findSourceIn(call, withDeleted))
        .map(version -> Outcome.of(call.show(version)))
        .orElseThrow(() -> RegistryError.NO_SCHEMA.because("Schema not found"));
  }

  /// A schema that the subject has is returned in any mode and without any check, because
  /// serializers register theirs at every start.
  static Outcome register(Call call) {
    Subject subject = call.subject(SubjectAccess.Action.REGISTER);
    Candidate candidate = Candidate.of(call, subject, false);
    Optional<Version> known = candidate.findIn(call, false);
    if (known.isPresent()
        && (candidate.id() < 0 || candidate.id() == known.get().id())
        && (candidate.version() < 1 || candidate.version() == known.get().number())) {
      return Outcome.of(call.show(known.get()));
    }
    call.requireWritable(subject);
    Version version =
        call.state().mode(subject).equals("IMPORT")
            ? imported(call, candidate)
            : next(call, Candidate.of(call, subject, true));
    List<StoreRecord> records =
        new ArrayList<>(Deletion.keepHighestId(call.state(), subject.context(), List.of()));
    if (!subject.context().equals(Subject.DEFAULT_CONTEXT)
        && !call.state().ids().containsKey(subject.context())) {
      records.add(StoreRecord.context(subject.context()));
    }
    records.add(StoreRecord.of(version));
    ObjectNode response = version.toJson();
    call.formatted(version, candidate::schema).ifPresent(text -> response.put("schema", text));
    return Outcome.of(response, records);
  }

  private static Version next(Call call, Candidate candidate) {
    Subject subject = candidate.subject();
    int number = nextNumber(call, subject);
    if (candidate.id() > 0 || (candidate.version() > 0 && candidate.version() != number)) {
      throw RegistryError.NOT_PERMITTED.because(
          "Subject '%s' is not in mode IMPORT, so the registry chooses the ID, and the version is %d."
              .formatted(subject, number));
    }
    List<Version> live = call.catalog().of(subject, false);
    Definition definition =
        live.isEmpty() ? candidate.definition() : candidate.inheriting(live.getLast());
    List<String> problems =
        Compatibility.problems(call, candidate, Compatibility.relevant(call, subject, definition));
    if (!problems.isEmpty()) {
      throw RegistryError.INCOMPATIBLE.because(
          "Schema being registered is incompatible with an earlier schema for subject \"%s\": %s"
              .formatted(subject, String.join("; ", problems)));
    }
    Version.Key key = new Version.Key(subject, number);
    // A soft-deleted version comes back with its ID.
    return candidate
        .findIn(call, true)
        .or(() -> call.catalog().withDefinition(subject.context(), definition))
        .map(
            same ->
                new Version(key, same.id(), same.guid(), same.definition(), call.nowMs(), false))
        .orElseGet(
            () ->
                new Version(
                    key,
                    after(
                        Math.max(
                            call.state().ids(subject.context()).highest(),
                            call.state().floor().id()),
                        "ID"),
                    definition.guid(),
                    definition,
                    call.nowMs(),
                    false));
  }

  private static int nextNumber(Call call, Subject subject) {
    List<Version> all = call.catalog().of(subject, true);
    return after(all.isEmpty() ? 0 : all.getLast().number(), "version");
  }

  private static int after(int highest, String what) {
    if (highest == Integer.MAX_VALUE) {
      throw RegistryError.NOT_PERMITTED.because("There is no " + what + " above " + highest + ".");
    }
    return highest + 1;
  }

  /// The text stays as the other registry had it, because the GUID depends on it.
  private static Version imported(Call call, Candidate candidate) {
    Subject subject = candidate.subject();
    if (candidate.id() < 0) {
      throw RegistryError.NOT_PERMITTED.because(
          "Subject '" + subject + "' is in mode IMPORT, so the request must have an \"id\".");
    }
    if (candidate.id() > MAX_IMPORTED_ID) {
      throw RegistryError.NOT_PERMITTED.because(
          "The ID %d would leave too few IDs for new schemas. Import IDs up to %d."
              .formatted(candidate.id(), MAX_IMPORTED_ID));
    }
    String text = call.json().path("schema").asText();
    boolean isSource =
        !text.isEmpty() && !(candidate.schema() instanceof ProtobufSchema && !text.contains(" "));
    Definition given = isSource ? candidate.definition().withText(text) : candidate.definition();
    Optional<Version> owner =
        call.catalog().withId(subject.context(), candidate.id()).stream().findFirst();
    if (owner.isPresent()
        && !owner.get().definition().equals(given)
        && !isSame(call, owner.get(), candidate)) {
      throw RegistryError.NOT_PERMITTED.because(
          "Overwrite new schema with id %d is not permitted: another schema has it."
              .formatted(candidate.id()));
    }
    Version.Key key =
        new Version.Key(
            subject, candidate.version() > 0 ? candidate.version() : nextNumber(call, subject));
    Optional<Version> before = call.catalog().find(key);
    if (before.isPresent() && before.get().id() != candidate.id()) {
      throw RegistryError.ID_DIFFERS.because(
          "The %s exists with the ID %d.".formatted(key, before.get().id()));
    }
    Definition definition = owner.map(Version::definition).orElse(given);
    return new Version(
        key,
        candidate.id(),
        owner.map(Version::guid).orElseGet(definition::guid),
        definition,
        call.nowMs(),
        false);
  }

  private static boolean isSame(Call call, Version version, Candidate candidate) {
    ParsedSchemas.Forms forms = ParsedSchemas.Forms.of(candidate.definition(), candidate.schema());
    return call.parsed().forms(call.catalog(), version).filter(forms::equals).isPresent();
  }
}

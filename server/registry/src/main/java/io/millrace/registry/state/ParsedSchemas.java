package io.millrace.registry.state;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.schema.SchemaParser;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.ParsedSchema;
import io.millrace.schema.model.Reference;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaSource;
import io.millrace.schema.model.SchemaType;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;

/// Parses the registry's schemas with their references, and keeps those that were used last. Safe
/// for use by several tasks.
public final class ParsedSchemas {
  /// What a parsed schema costs whatever its text.
  private static final int BASE_CHARS = 200;

  /// A hash of the texts of a stored schema, which stands for the text when that is not in memory.
  ///
  /// @param canonical as this registry prints it, which another one may have done differently
  public record Forms(UUID canonical, UUID normalized) {
    public static Forms of(Definition definition, ParsedSchema schema) {
      return new Forms(
          definition.withText(schema.canonical()).guid(),
          definition.withText(schema.normalized()).guid());
    }
  }

  private record Name(String context, int id, UUID guid) {
    Name(Version version) {
      this(version.subject().context(), version.id(), version.guid());
    }
  }

  private record Entry(ParsedSchema schema, long chars) {}

  private final long maxChars;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final LinkedHashMap<Name, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

  @GuardedBy("lock")
  private final LinkedHashMap<Name, Forms> forms = new LinkedHashMap<>(16, 0.75f, true);

  @GuardedBy("lock")
  private long chars;

  /// @param maxChars limits the texts of the kept schemas, which take some tens of bytes a
  ///   character
  public ParsedSchemas(long maxChars) {
    this.maxChars = maxChars;
  }

  /// Returns a definition with the texts of all that it refers to.
  ///
  /// @param isNew whether the checks for a new schema apply
  public static SchemaSource source(
      Catalog catalog, String context, Definition definition, boolean isNew)
      throws SchemaException {
    SchemaType type =
        SchemaType.named(definition.type())
            .orElseThrow(
                () ->
                    new SchemaException(
                        "its type '"
                            + Json.excerpt(definition.type())
                            + "' is none of AVRO, PROTOBUF and JSON"));
    return SchemaSource.gather(
        type,
        linked(definition, context),
        isNew,
        reference -> {
          Version.Key key = Version.Key.of(reference, Subject.DEFAULT_CONTEXT);
          Version target =
              catalog
                  .find(key)
                  .orElseThrow(
                      () -> new SchemaException("it refers to " + key + ", which does not exist"));
          return linked(target.definition(), target.subject().context());
        });
  }

  /// The references get their full subjects, since those of a dependency are relative to it.
  private static SchemaSource.Linked linked(Definition definition, String context) {
    return new SchemaSource.Linked(
        definition.text(),
        definition.references().stream()
            .map(
                each ->
                    new Reference(
                        each.name(),
                        Version.Key.of(each, context).subject().toString(),
                        each.version()))
            .toList());
  }

  public ParsedSchema of(Catalog catalog, Version version) throws SchemaException {
    Name name = new Name(version);
    lock.lock();
    try {
      Entry known = entries.get(name);
      if (known != null) {
        return known.schema;
      }
    } finally {
      lock.unlock();
    }
    SchemaSource source = source(catalog, name.context, version.definition(), false);
    Entry parsed = new Entry(SchemaParser.parseStored(source), BASE_CHARS + source.chars());
    keep(name, parsed);
    return parsed.schema;
  }

  private void keep(Name name, Entry parsed) {
    lock.lock();
    try {
      if (entries.putIfAbsent(name, parsed) == null) {
        chars += parsed.chars;
      }
      while (chars > maxChars && entries.size() > 1) {
        chars -= entries.pollFirstEntry().getValue().chars;
      }
    } finally {
      lock.unlock();
    }
  }

  /// Returns the forms of a version; empty if it cannot be parsed. Each registration asks this for
  /// all versions of its subject, so more of them are kept than parsed schemas.
  public Optional<Forms> forms(Catalog catalog, Version version) {
    Name name = new Name(version);
    lock.lock();
    try {
      if (forms.containsKey(name)) {
        return Optional.ofNullable(forms.get(name));
      }
    } finally {
      lock.unlock();
    }
    Forms found;
    try {
      found = Forms.of(version.definition(), of(catalog, version));
    } catch (SchemaException e) {
      return Optional.empty();
    }
    lock.lock();
    try {
      forms.put(name, found);
      if (forms.size() > maxChars / 100) {
        forms.pollFirstEntry();
      }
    } finally {
      lock.unlock();
    }
    return Optional.of(found);
  }
}

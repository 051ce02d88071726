package io.millrace.schema.model;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The text of a schema, with the texts of all schemas that it refers to.
///
/// @param dependencies direct and indirect references, each after those that it refers to
public record SchemaSource(SchemaType type, String text, List<Dependency> dependencies) {
  /// The limits for a schema together with its dependencies.
  private static final int MAX_DEPENDENCIES = 200;

  private static final int MAX_CHARS = 4 << 20;

  /// A schema that another one refers to.
  ///
  /// @param name a type name (Avro), an import path (Protobuf) or a `$ref` (JSON Schema)
  public record Dependency(String name, String text) {}

  /// A schema with its direct references.
  public record Linked(String text, List<Reference> references) {}

  /// Finds the schema that a reference names.
  public interface Resolver<E extends Exception> {
    Linked resolve(Reference reference) throws E;
  }

  public static SchemaSource of(SchemaType type, String text) {
    return new SchemaSource(type, text, List.of());
  }

  /// Follows the references of a schema. Of several references with one name, the first counts.
  public static <E extends Exception> SchemaSource gather(
      SchemaType type, Linked schema, Resolver<E> resolver) throws E, SchemaException {
    List<Dependency> dependencies = new ArrayList<>();
    gather(schema, resolver, new HashSet<>(), dependencies, 0);
    return new SchemaSource(type, schema.text, List.copyOf(dependencies));
  }

  /// Returns the number of characters so far.
  @CanIgnoreReturnValue
  private static <E extends Exception> int gather(
      Linked schema, Resolver<E> resolver, Set<String> seen, List<Dependency> into, int charsBefore)
      throws E, SchemaException {
    int chars = charsBefore + schema.text.length();
    if (chars > MAX_CHARS || Math.max(seen.size(), schema.references.size()) > MAX_DEPENDENCIES) {
      throw new SchemaException(
          "it has more than %d references or %d characters".formatted(MAX_DEPENDENCIES, MAX_CHARS));
    }
    for (Reference reference : schema.references) {
      if (seen.add(reference.name())) {
        Linked other = resolver.resolve(reference);
        chars = gather(other, resolver, seen, into, chars);
        into.add(new Dependency(reference.name(), other.text));
      }
    }
    return chars;
  }

  /// The length of all texts.
  public long chars() {
    return text.length() + dependencies.stream().mapToLong(each -> each.text.length()).sum();
  }
}

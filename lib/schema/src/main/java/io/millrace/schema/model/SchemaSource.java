package io.millrace.schema.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// The text of a schema, with the texts of all schemas that it refers to.
///
/// @param dependencies direct and indirect references, each after those that it refers to. Their
///   names are unique, except in JSON Schema, where a name belongs to the schema that uses it
/// @param uses the indexes of the direct ones
public record SchemaSource(
    SchemaType type, String text, List<Dependency> dependencies, List<Integer> uses) {
  /// The limits for a new schema together with its dependencies.
  private static final int MAX_DEPENDENCIES = 200;

  private static final int MAX_CHARS = 4 << 20;

  /// Earlier versions counted the references of one name once, so a stored schema may have more.
  private static final int STORED_FACTOR = 4;

  /// A schema that another one refers to.
  ///
  /// @param name a type name (Avro), an import path (Protobuf) or a `$ref` (JSON Schema)
  /// @param uses the indexes of the dependencies that it refers to itself
  public record Dependency(String name, String text, List<Integer> uses) {
    public Dependency(String name, String text) {
      this(name, text, List.of());
    }
  }

  /// A schema with its direct references.
  public record Linked(String text, List<Reference> references) {}

  /// Finds the schema that a reference names.
  public interface Resolver<E extends Exception> {
    Linked resolve(Reference reference) throws E;
  }

  /// A schema that refers to all these dependencies directly.
  public SchemaSource(SchemaType type, String text, List<Dependency> dependencies) {
    this(type, text, dependencies, IntStream.range(0, dependencies.size()).boxed().toList());
  }

  public static SchemaSource of(SchemaType type, String text) {
    return new SchemaSource(type, text, List.of());
  }

  /// Follows the references of a schema.
  ///
  /// @param isNew whether it is refused if one name stands for two schemas. In a stored schema, the
  ///   first of them counts
  public static <E extends Exception> SchemaSource gather(
      SchemaType type, Linked schema, boolean isNew, Resolver<E> resolver)
      throws E, SchemaException {
    Gathering<E> all = new Gathering<>(type == SchemaType.JSON, isNew, resolver);
    List<Integer> uses = all.follow(schema);
    return new SchemaSource(type, schema.text, List.copyOf(all.dependencies), uses);
  }

  private static final class Gathering<E extends Exception> {
    private final boolean hasOwnNames;
    private final boolean isNew;
    private final Resolver<E> resolver;
    private final List<Dependency> dependencies = new ArrayList<>();
    private final Map<Reference, Linked> resolved = new HashMap<>();
    private final Map<Reference, Integer> indexes = new HashMap<>();
    private final Map<String, Named> names = new HashMap<>();
    private long chars;

    private record Named(Reference reference, String text) {}

    /// @param hasOwnNames whether a name belongs to the schema that uses it
    Gathering(boolean hasOwnNames, boolean isNew, Resolver<E> resolver) {
      this.hasOwnNames = hasOwnNames;
      this.isNew = isNew;
      this.resolver = resolver;
    }

    /// Adds the dependencies of a schema, and returns the indexes of the direct ones.
    List<Integer> follow(Linked schema) throws E, SchemaException {
      count(schema);
      Map<String, Named> scope = hasOwnNames ? new HashMap<>() : names;
      List<Integer> uses = new ArrayList<>();
      for (Reference reference : schema.references) {
        Named first = scope.get(reference.name());
        if (first != null) {
          requireSame(first, reference);
          continue;
        }
        Linked other =
            resolved.containsKey(reference) ? resolved.get(reference) : resolver.resolve(reference);
        scope.put(reference.name(), new Named(reference, other.text));
        if (resolved.putIfAbsent(reference, other) == null) {
          List<Integer> inner = follow(other);
          indexes.put(reference, dependencies.size());
          dependencies.add(new Dependency(reference.name(), other.text, inner));
        }
        // It has no index yet if imported schemas refer to each other.
        Optional.ofNullable(indexes.get(reference)).ifPresent(uses::add);
      }
      return List.copyOf(uses);
    }

    private void count(Linked schema) throws SchemaException {
      int factor = isNew ? 1 : STORED_FACTOR;
      chars += schema.text.length();
      if (chars > (long) factor * MAX_CHARS
          || Math.max(resolved.size(), schema.references.size()) > factor * MAX_DEPENDENCIES) {
        throw new SchemaException(
            "it has more than %d references or %d characters"
                .formatted(MAX_DEPENDENCIES, MAX_CHARS));
      }
    }

    private void requireSame(Named first, Reference other) throws E, SchemaException {
      if (isNew
          && !first.reference.equals(other)
          && !first.text.equals(resolver.resolve(other).text)) {
        throw new SchemaException(
            "among its references, '%s' stands for both version %d of subject '%s' and version %d of subject '%s'. Make them refer to the same"
                .formatted(
                    Json.excerpt(other.name()),
                    first.reference.version(),
                    Json.excerpt(first.reference.subject()),
                    other.version(),
                    Json.excerpt(other.subject())));
      }
    }
  }

  /// The same references with another text.
  public SchemaSource withText(String other) {
    return new SchemaSource(type, other, dependencies, uses);
  }

  /// The length of all texts.
  public long chars() {
    return text.length() + dependencies.stream().mapToLong(each -> each.text.length()).sum();
  }
}

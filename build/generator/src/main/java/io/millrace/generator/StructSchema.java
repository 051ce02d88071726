package io.millrace.generator;

import java.util.Comparator;
import java.util.List;

/// A message or a struct in it.
///
/// @param about the description in the schema; may be empty
/// @param versions the versions in which it can occur
/// @param flexibleVersions the versions in which it ends with tagged fields
record StructSchema(
    String name, String about, Versions versions, Versions flexibleVersions, List<Field> fields) {

  /// Whether it keeps unknown tagged fields.
  boolean isFlexible() {
    return !flexibleVersions.isEmpty();
  }

  List<Field> taggedFields() {
    return fields.stream()
        .filter(field -> !field.versions().tagged().isEmpty())
        .sorted(Comparator.comparingInt(field -> field.tag().getAsInt()))
        .toList();
  }
}

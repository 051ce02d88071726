package io.millrace.schema.json;

import io.millrace.schema.model.Incompatibility;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.SchemaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// A reader and a writer under comparison, with the problems found so far.
///
/// @param place the path of the data that both describe
record SchemaPair(
    Subschema reader,
    Subschema writer,
    String place,
    KeywordRules.Comparison nested,
    List<Incompatibility> problems) {
  SchemaPair(Subschema reader, Subschema writer, String place, KeywordRules.Comparison nested) {
    this(reader, writer, place, nested, new ArrayList<>());
  }

  void add(String rule, String explanation) {
    add("", rule, explanation);
  }

  /// @param step leads from [#place] to the problem
  void add(String step, String rule, String explanation) {
    problems.add(new Incompatibility(place + step, rule, explanation));
  }

  /// Compares two schemas inside the pair.
  void compare(Subschema read, Subschema written, String step) throws SchemaException {
    problems.addAll(nested.compare(read, written, place + step));
  }

  /// Reports a keyword with which the reader allows less than the writer.
  void addStricter(String keyword) {
    String rule = keyword.replaceAll("([A-Z])", "_$1").toUpperCase(Locale.ROOT);
    add(
        rule + (writer.has(keyword) ? "_CHANGED" : "_ADDED"),
        "the reader's %s is %s, and the writer's is %s"
            .formatted(keyword, value(reader, keyword), value(writer, keyword)));
  }

  private static String value(Subschema schema, String keyword) {
    return schema.has(keyword) ? Json.excerpt(schema.get(keyword).toString()) : "not set";
  }

  void requireSame(String keyword) {
    if (reader.has(keyword) && !reader.get(keyword).equals(writer.get(keyword))) {
      addStricter(keyword);
    }
  }

  /// Compares the limits of a count.
  void requireBounds(String min, String max) {
    if (reader.get(min).asDouble(0) > writer.get(min).asDouble(0)) {
      addStricter(min);
    }
    if (reader.get(max).asDouble(Double.MAX_VALUE) < writer.get(max).asDouble(Double.MAX_VALUE)) {
      addStricter(max);
    }
  }
}

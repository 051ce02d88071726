package io.millrace.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.schema.model.Incompatibility;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.SchemaException;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Compares two JSON Schemas without references and combinations, keyword by keyword. The reader
/// may only be wider than the writer.
final class KeywordRules {
  /// The keywords whose effect is not worked out, so the reader may only drop them.
  private static final List<String> OPAQUE = List.of("$dynamicRef", "$recursiveRef");

  /// The keywords whose effect depends on the outcome of an `if`.
  private static final List<String> CONDITIONAL =
      List.of("if", "then", "else", "unevaluatedProperties", "unevaluatedItems");

  private final Comparison nested;
  private final boolean isLenient;

  /// Compares schemas of any form.
  interface Comparison {
    List<Incompatibility> compare(Subschema reader, Subschema writer, String place)
        throws SchemaException;

    /// Whether two schemas differ at most in their annotations.
    boolean isSame(Subschema one, Subschema other) throws SchemaException;

    /// Returns a comparison that is not lenient.
    Comparison strict();
  }

  /// @param isLenient whether data is assumed to have only the properties that its schema declares
  KeywordRules(Comparison nested, boolean isLenient) {
    this.nested = nested;
    this.isLenient = isLenient;
  }

  List<Incompatibility> compare(Subschema reader, Subschema writer, String place)
      throws SchemaException {
    SchemaPair pair = new SchemaPair(reader, writer, place, nested);
    String read = reader.get("type").asText();
    String written = typeOf(writer);
    if (!read.isEmpty()
        && !read.equals(written)
        && !(read.equals("number") && written.equals("integer"))) {
      pair.add(
          "TYPE_CHANGED",
          "the reader's %s cannot read the writer's %s"
              .formatted(read, written.isEmpty() ? "values of any type" : written));
      return pair.problems();
    }
    values(pair);
    if (written.isEmpty() || written.equals("string")) {
      strings(pair);
    }
    if (written.isEmpty() || written.equals("number") || written.equals("integer")) {
      numbers(pair, written.equals("integer"));
    }
    if (written.isEmpty() || written.equals("array")) {
      arrays(pair);
    }
    if (written.isEmpty() || written.equals("object")) {
      new ObjectRules(pair, isLenient).compare();
    }
    if (reader.has("not")
        && !(writer.has("not")
            && nested.compare(writer.child("not"), reader.child("not"), place).isEmpty())) {
      pair.add("NOT_TYPE_EXTENDED", "the reader's 'not' excludes data that the writer allows");
    }
    OPAQUE.forEach(pair::requireSame);
    if (reader.has("if")
        && writer.has("if")
        && nested.isSame(reader.child("if"), writer.child("if"))) {
      branch(pair, "then");
      branch(pair, "else");
    } else if (reader.has("if")) {
      pair.addStricter("if");
    }
    return pair.problems();
  }

  /// Compares a branch of an `if`. The writer's data matches the keywords beside the `if` too, so
  /// the reader's branch may require what they already guarantee.
  private void branch(SchemaPair pair, String keyword) throws SchemaException {
    Subschema read = pair.reader().child(keyword);
    String place = pair.place() + " (" + keyword + ")";
    List<Incompatibility> problems = nested.compare(read, pair.writer().child(keyword), place);
    Subschema beside = pair.writer().with(json -> json.remove(CONDITIONAL));
    // Strict, because the writer's branch may declare properties that the other keywords lack.
    if (!problems.isEmpty() && !nested.strict().compare(read, beside, place).isEmpty()) {
      pair.problems().addAll(problems);
    }
  }

  /// The declared type, or the one that all allowed values have; empty if there is none.
  private static String typeOf(Subschema schema) {
    List<String> types =
        allowedValues(schema).stream().map(KeywordRules::typeOf).distinct().toList();
    return schema.get("type").asText(types.size() == 1 ? types.getFirst() : "");
  }

  private static String typeOf(JsonNode value) {
    return value.isIntegralNumber()
        ? "integer"
        : value.getNodeType().name().toLowerCase(Locale.ROOT);
  }

  /// Empty if the schema does not list its values.
  private static List<JsonNode> allowedValues(Subschema schema) {
    return schema.has("const")
        ? List.of(schema.get("const"))
        : schema.get("enum").valueStream().toList();
  }

  private static void values(SchemaPair pair) {
    Set<JsonNode> read = new HashSet<>(allowedValues(pair.reader()));
    List<JsonNode> written = allowedValues(pair.writer());
    List<JsonNode> lacking = written.stream().filter(value -> !read.contains(value)).toList();
    if (!read.isEmpty() && written.isEmpty()) {
      pair.add("ENUM_ADDED", "the reader lists the allowed values, and the writer does not");
    } else if (!read.isEmpty() && !lacking.isEmpty()) {
      pair.add(
          "ENUM_ARRAY_NARROWED", "the reader lacks the values " + Json.excerpt(lacking.toString()));
    }
  }

  private static void strings(SchemaPair pair) {
    pair.requireBounds("minLength", "maxLength");
    pair.requireSame("pattern");
  }

  /// A lower bound, or a negated upper one.
  private record Limit(BigDecimal value, boolean isExclusive) {
    static final Comparator<Limit> STRICTNESS =
        Comparator.comparing(Limit::value).thenComparing(Limit::isExclusive);

    /// In draft 4, the exclusive keyword is a flag for the other.
    static Optional<Limit> of(Subschema schema, String keyword, String exclusive, int sign) {
      return Stream.of(keyword, exclusive)
          .filter(each -> schema.get(each).isNumber())
          .map(
              each ->
                  new Limit(
                      schema.get(each).decimalValue().multiply(BigDecimal.valueOf(sign)),
                      each.equals(exclusive) || schema.get(exclusive).booleanValue()))
          .max(STRICTNESS);
    }
  }

  private static void numbers(SchemaPair pair, boolean isInteger) {
    limit(pair, "minimum", "exclusiveMinimum", 1);
    limit(pair, "maximum", "exclusiveMaximum", -1);
    BigDecimal read = pair.reader().get("multipleOf").decimalValue();
    BigDecimal written =
        pair.writer().has("multipleOf") || !isInteger
            ? pair.writer().get("multipleOf").decimalValue()
            : BigDecimal.ONE;
    if (read.signum() > 0 && (written.signum() <= 0 || written.remainder(read).signum() != 0)) {
      pair.addStricter("multipleOf");
    }
  }

  private static void limit(SchemaPair pair, String keyword, String exclusive, int sign) {
    Optional<Limit> read = Limit.of(pair.reader(), keyword, exclusive, sign);
    Optional<Limit> written = Limit.of(pair.writer(), keyword, exclusive, sign);
    if (read.isPresent()
        && (written.isEmpty() || Limit.STRICTNESS.compare(read.get(), written.get()) > 0)) {
      pair.addStricter(read.get().isExclusive ? exclusive : keyword);
    }
  }

  private void arrays(SchemaPair pair) throws SchemaException {
    Subschema reader = pair.reader();
    Subschema writer = pair.writer();
    pair.requireBounds("minItems", "maxItems");
    pair.requireBounds("minContains", "maxContains");
    if (reader.get("uniqueItems").booleanValue() && !writer.get("uniqueItems").booleanValue()) {
      pair.addStricter("uniqueItems");
    }
    if (reader.has("contains") && !writer.has("contains")) {
      pair.addStricter("contains");
    } else if (reader.has("contains")) {
      pair.compare(reader.child("contains"), writer.child("contains"), "[contains]");
    }
    List<Subschema> read = tuple(reader);
    List<Subschema> written = tuple(writer);
    for (int i = 0; i < Math.max(read.size(), written.size()); i++) {
      pair.compare(
          i < read.size() ? read.get(i) : otherItems(reader),
          i < written.size() ? written.get(i) : otherItems(writer),
          "[" + i + "]");
    }
    pair.compare(otherItems(reader), otherItems(writer), "[*]");
  }

  private static List<Subschema> tuple(Subschema schema) {
    return schema.children(schema.get("items").isArray() ? "items" : "prefixItems");
  }

  /// The schema of the items after those of the tuple.
  private static Subschema otherItems(Subschema schema) {
    String keyword = schema.get("items").isArray() ? "additionalItems" : "items";
    return schema.child(schema.has(keyword) ? keyword : "unevaluatedItems");
  }
}

package io.millrace.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.networknt.schema.SpecificationVersion;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.SchemaException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// A schema inside a JSON Schema, or the whole of it.
///
/// @param base the address that its `$ref` is relative to
/// @param outerBase the same without its own `$id`
/// @param json an object, `true` or `false`
record Subschema(
    Document document, SpecificationVersion draft, URI base, URI outerBase, JsonNode json) {
  /// The keywords whose value is a schema or a list of them.
  static final List<String> WITH_SCHEMAS =
      List.of(
          "items",
          "prefixItems",
          "additionalItems",
          "contains",
          "additionalProperties",
          "propertyNames",
          "unevaluatedItems",
          "unevaluatedProperties",
          "allOf",
          "anyOf",
          "oneOf",
          "not",
          "if",
          "then",
          "else");

  /// The keywords whose value maps names to schemas.
  static final List<String> WITH_NAMED_SCHEMAS =
      List.of(
          "properties",
          "patternProperties",
          "dependencies",
          "dependentSchemas",
          "definitions",
          "$defs");

  static final List<String> REFERENCES = List.of("$ref", "$dynamicRef", "$recursiveRef");

  /// The other keywords that restrict data. `format` is an annotation for comparisons.
  private static final List<String> ASSERTIONS =
      List.of(
          "type",
          "enum",
          "const",
          "minimum",
          "maximum",
          "exclusiveMinimum",
          "exclusiveMaximum",
          "multipleOf",
          "minLength",
          "maxLength",
          "pattern",
          "minItems",
          "maxItems",
          "uniqueItems",
          "minContains",
          "maxContains",
          "minProperties",
          "maxProperties",
          "required",
          "dependentRequired",
          "$ref",
          "$dynamicRef",
          "$recursiveRef");

  /// A schema inside this one. A missing one allows everything.
  Subschema child(JsonNode part) {
    Subschema inner =
        new Subschema(
            document,
            draft,
            base,
            base,
            part.isObject() || part.isBoolean() ? part : BooleanNode.TRUE);
    String id = inner.id();
    return id.isEmpty() || id.startsWith("#")
        ? inner
        : new Subschema(document, draft, Addresses.resolve(base, id), base, inner.json);
  }

  Subschema child(String keyword) {
    return child(get(keyword));
  }

  List<Subschema> children(String keyword) {
    List<Subschema> all = new ArrayList<>();
    get(keyword).forEach(part -> all.add(child(part)));
    return all;
  }

  JsonNode get(String keyword) {
    return json.path(keyword);
  }

  boolean has(String keyword) {
    return json.has(keyword);
  }

  String id() {
    return get(draft == SpecificationVersion.DRAFT_4 ? "id" : "$id").asText();
  }

  /// The address of the schema with an `$id` that this one is in, or else of its document.
  String resource() {
    return Addresses.withoutFragment(base);
  }

  /// Returns the schema that a keyword such as `$ref` names.
  @CanIgnoreReturnValue
  Subschema target(String keyword) throws SchemaException {
    Subschema found = document.find(this, get(keyword).asText());
    if (found == null) {
      throw new SchemaException(
          "the %s '%s' is neither in the schema nor the name of one of its references"
              .formatted(keyword, Json.excerpt(get(keyword).asText())));
    }
    return found;
  }

  boolean isReference() {
    return get("$ref").isTextual();
  }

  /// Whether keywords beside a `$ref` count. Earlier drafts ignore them.
  boolean mergesReferences() {
    return draft.getOrder() >= SpecificationVersion.DRAFT_2019_09.getOrder();
  }

  boolean allowsNothing() {
    return json.equals(BooleanNode.FALSE)
        || (has("enum") && get("enum").isEmpty())
        || (has("not") && child("not").allowsEverything());
  }

  boolean allowsEverything() {
    return !json.equals(BooleanNode.FALSE)
        && json.properties().stream().map(Map.Entry::getKey).noneMatch(Subschema::restricts);
  }

  static boolean restricts(String keyword) {
    return !keyword.equals("definitions")
        && !keyword.equals("$defs")
        && (ASSERTIONS.contains(keyword)
            || WITH_SCHEMAS.contains(keyword)
            || WITH_NAMED_SCHEMAS.contains(keyword));
  }

  /// Returns this schema after a change to a shallow copy of its keywords.
  Subschema with(Consumer<ObjectNode> change) {
    ObjectNode copy = JsonNodeFactory.instance.objectNode();
    json.properties().forEach(each -> copy.set(each.getKey(), each.getValue()));
    change.accept(copy);
    return new Subschema(document, draft, base, outerBase, copy);
  }

  /// This schema and all inside it, each before its parts.
  List<Subschema> descendants() {
    List<Subschema> all = new ArrayList<>(List.of(this));
    for (int i = 0; i < all.size(); i++) {
      Subschema next = all.get(i);
      for (Map.Entry<String, JsonNode> each : next.json.properties()) {
        if (WITH_SCHEMAS.contains(each.getKey()) && !each.getValue().isArray()) {
          all.add(next.child(each.getKey()));
        } else if (WITH_SCHEMAS.contains(each.getKey())
            || WITH_NAMED_SCHEMAS.contains(each.getKey())) {
          all.addAll(next.children(each.getKey()));
        }
      }
    }
    return all;
  }
}

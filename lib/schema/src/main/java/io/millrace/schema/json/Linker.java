package io.millrace.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.SpecificationVersion;
import io.millrace.schema.model.SchemaException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Turns the target of each reference into a schema of its own, at an address of ours. The library
/// then never sees an address that a user wrote, which it might load from the class path.
///
/// The target of a `$dynamicRef` or `$recursiveRef` depends on the anchors that were passed on the
/// way to it, its *scope*. So a target is copied once for each scope that it is reached in, and
/// these references become plain ones.
final class Linker {
  private static final String ADDRESS = "https://schema.invalid/";
  static final String ROOT = ADDRESS + 0;

  /// Targets inside each other, and those with several scopes, are copied more than once.
  private static final int MAX_COPIES = 500_000;

  /// The name of `$recursiveAnchor` in a scope.
  private static final String RECURSIVE = "";

  /// The keywords whose schemas apply to the same value as their own.
  private static final List<String> IN_PLACE =
      List.of(
          "allOf",
          "anyOf",
          "oneOf",
          "not",
          "if",
          "then",
          "else",
          "dependencies",
          "dependentSchemas");

  /// A part of a document. Equal parts in other places may mean something else.
  private record Part(Subschema schema) {
    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean equals(Object other) {
      return other instanceof Part part && part.schema.json() == schema.json();
    }

    @Override
    public int hashCode() {
      return System.identityHashCode(schema.json());
    }
  }

  /// @param scope the outermost schema with each dynamic anchor
  private record Target(Part part, Map<String, Part> scope) {}

  private final Map<Target, Integer> numbers = new HashMap<>();
  private final List<Target> targets = new ArrayList<>();
  private final Map<String, JsonNode> linked = new LinkedHashMap<>();
  private final Set<String> patterns = new LinkedHashSet<>();
  private boolean readsPatterns;
  private int copies;

  Linker(Subschema root) throws SchemaException {
    var unused = addressOf(root, Map.of());
    for (int i = 0; i < targets.size(); i++) {
      Subschema target = targets.get(i).part.schema;
      JsonNode copy = copy(target, targets.get(i).scope);
      if (copy instanceof ObjectNode object) {
        object.put("$schema", target.draft().getDialectId());
      }
      linked.put(ADDRESS + i, copy);
    }
  }

  /// The schema and the targets of its references, by their addresses.
  Map<String, JsonNode> schemas() {
    return linked;
  }

  /// Whether strings of the data are compiled as patterns, for `"format": "regex"`.
  boolean readsPatterns() {
    return readsPatterns;
  }

  private String addressOf(Subschema schema, Map<String, Part> scope) {
    Target target = new Target(new Part(schema), enter(schema, scope));
    if (numbers.putIfAbsent(target, targets.size()) == null) {
      targets.add(target);
    }
    return ADDRESS + numbers.get(target);
  }

  /// Returns a scope with the anchors of the resource that a schema is in.
  private static Map<String, Part> enter(Subschema schema, Map<String, Part> scope) {
    if (!schema.mergesReferences()) {
      return scope;
    }
    Map<String, Subschema> anchors = schema.document().dynamicAnchorsAround(schema);
    Subschema resource = schema.document().resourceOf(schema);
    if (resource.get("$recursiveAnchor").booleanValue()) {
      anchors = Map.of(RECURSIVE, resource);
    }
    if (scope.keySet().containsAll(anchors.keySet())) {
      return scope;
    }
    Map<String, Part> wider = new HashMap<>(scope);
    anchors.forEach((name, part) -> wider.putIfAbsent(name, new Part(part)));
    return wider;
  }

  private JsonNode copy(Subschema source, Map<String, Part> outer) throws SchemaException {
    if (!source.json().isObject()) {
      return source.json();
    }
    Map<String, Part> scope = source.id().isEmpty() ? outer : enter(source, outer);
    copies += 1 + (source.id().isEmpty() && !source.isReference() ? 0 : scope.size());
    if (copies > MAX_COPIES) {
      throw new SchemaException.Unsupported(
          "the schema cannot validate data, because it has more than "
              + MAX_COPIES
              + " parts when its references are written out");
    }
    ObjectNode copy = JsonNodeFactory.instance.objectNode();
    if (source.isReference()) {
      copy.put("$ref", addressOf(source.target("$ref"), scope));
      if (!source.mergesReferences()) {
        return copy;
      }
    }
    for (Map.Entry<String, JsonNode> each : source.json().properties()) {
      String keyword = each.getKey();
      if ((Subschema.restricts(keyword) && !Subschema.REFERENCES.contains(keyword))
          || keyword.equals("format")) {
        copy.set(keyword, copy(source, keyword, scope));
      }
    }
    String dynamic =
        source.draft() == SpecificationVersion.DRAFT_2019_09 ? "$recursiveRef" : "$dynamicRef";
    if (source.mergesReferences() && source.has(dynamic)) {
      copy.withArrayProperty("allOf")
          .addObject()
          .put("$ref", addressOf(dynamicTarget(source, dynamic, scope), scope));
    }
    Optional.ofNullable(source.get("pattern").textValue()).ifPresent(patterns::add);
    source.get("patternProperties").fieldNames().forEachRemaining(patterns::add);
    readsPatterns |= source.get("format").asText().equals("regex");
    return copy;
  }

  /// The scope counts only if the plain target has the anchor itself.
  private static Subschema dynamicTarget(Subschema source, String keyword, Map<String, Part> scope)
      throws SchemaException {
    Subschema plain = source.target(keyword);
    String reference = source.get(keyword).asText();
    String name =
        keyword.equals("$recursiveRef")
            ? RECURSIVE
            : reference.substring(reference.indexOf('#') + 1);
    boolean isDynamic =
        keyword.equals("$recursiveRef")
            ? plain.get("$recursiveAnchor").booleanValue()
            : name.equals(plain.get("$dynamicAnchor").textValue());
    return isDynamic ? scope.getOrDefault(name, new Part(plain)).schema : plain;
  }

  private JsonNode copy(Subschema owner, String keyword, Map<String, Part> scope)
      throws SchemaException {
    JsonNode value = owner.get(keyword);
    if (Subschema.WITH_NAMED_SCHEMAS.contains(keyword)) {
      ObjectNode named = JsonNodeFactory.instance.objectNode();
      for (Map.Entry<String, JsonNode> each : value.properties()) {
        named.set(
            each.getKey(),
            each.getValue().isArray()
                ? each.getValue()
                : copy(owner.child(each.getValue()), scope));
      }
      return named;
    } else if (!Subschema.WITH_SCHEMAS.contains(keyword)) {
      return value;
    } else if (!value.isArray()) {
      return copy(owner.child(value), scope);
    }
    ArrayNode list = JsonNodeFactory.instance.arrayNode();
    for (Subschema part : owner.children(keyword)) {
      list.add(copy(part, scope));
    }
    return list;
  }

  /// Refuses a schema that would fail whenever data reaches some part of it.
  void checkUsable() throws SchemaException {
    for (String pattern : patterns) {
      try {
        var unused = Patterns.compile(pattern);
      } catch (Patterns.Invalid e) {
        throw new SchemaException(String.valueOf(e.getMessage()), e);
      }
    }
    // Removing the targets that refer to no remaining one leaves those that lead into a loop.
    Map<String, Set<String>> next = new HashMap<>();
    Map<String, List<String>> referrers = new HashMap<>();
    ArrayDeque<String> ended = new ArrayDeque<>();
    linked.forEach(
        (address, json) -> {
          Set<String> inPlace = new LinkedHashSet<>();
          addReferencesInPlace(json, inPlace);
          next.put(address, inPlace);
          inPlace.forEach(
              each -> referrers.computeIfAbsent(each, key -> new ArrayList<>()).add(address));
          if (inPlace.isEmpty()) {
            ended.add(address);
          }
        });
    while (!ended.isEmpty()) {
      String address = ended.remove();
      next.remove(address);
      for (String referrer : referrers.getOrDefault(address, List.of())) {
        Set<String> left = Objects.requireNonNull(next.get(referrer));
        if (left.remove(address) && left.isEmpty()) {
          ended.add(referrer);
        }
      }
    }
    if (!next.isEmpty()) {
      throw new SchemaException(
          "its references form a loop that enters no property or item, so a validation would never end");
    }
  }

  private static void addReferencesInPlace(JsonNode schema, Set<String> addresses) {
    Optional.ofNullable(schema.path("$ref").textValue()).ifPresent(addresses::add);
    for (String keyword : IN_PLACE) {
      JsonNode value = schema.path(keyword);
      if (value.isArray() || Subschema.WITH_NAMED_SCHEMAS.contains(keyword)) {
        value.forEach(part -> addReferencesInPlace(part, addresses));
      } else if (value.isObject()) {
        addReferencesInPlace(value, addresses);
      }
    }
  }
}

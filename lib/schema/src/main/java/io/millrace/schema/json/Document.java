package io.millrace.schema.json;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.networknt.schema.SpecificationVersion;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.SchemaException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One text of JSON Schema. A `$ref` in it means a part of itself, or else one of its own
/// references. Other schemas may use the same name for something else.
final class Document {
  /// Larger exponents would make the comparison of bounds slow.
  private static final int MAX_SCALE = 1000;

  /// Finds what neither a document nor its own references have.
  interface Others {
    /// Returns null if no schema has this name, or else this address.
    @Nullable Subschema find(String name, String address) throws SchemaException;
  }

  private final Others others;
  private final Subschema top;

  /// The whole schema and its parts with an `$id` or an anchor, by address.
  private final Map<String, Subschema> byAddress = new LinkedHashMap<>();

  /// The parts with a `$dynamicAnchor`, by the address of their resource and by that name.
  private final Map<String, Map<String, Subschema>> dynamicAnchors = new HashMap<>();

  private final Map<String, Document> references = new LinkedHashMap<>();

  Document(String text, URI address, Others others) throws SchemaException {
    JsonNode json = Json.parse(text);
    if (!json.isObject() && !json.isBoolean()) {
      throw new SchemaException("a JSON Schema is an object, true or false");
    }
    checkNumbers(json);
    this.others = others;
    top = new Subschema(this, draftOf(json), address, address, BooleanNode.TRUE).child(json);
    byAddress.put(Addresses.withoutFragment(address), top);
    top.descendants().forEach(this::index);
  }

  private void index(Subschema part) {
    String resource = part.resource();
    byAddress.putIfAbsent(resource, part);
    String dynamic = part.get("$dynamicAnchor").asText();
    int hash = part.id().indexOf('#');
    for (String anchor :
        List.of(
            hash < 0 ? "" : part.id().substring(hash + 1), part.get("$anchor").asText(), dynamic)) {
      if (!anchor.isEmpty()) {
        byAddress.putIfAbsent(resource + "#" + anchor, part);
      }
    }
    if (!dynamic.isEmpty()) {
      dynamicAnchors.computeIfAbsent(resource, key -> new TreeMap<>()).putIfAbsent(dynamic, part);
    }
  }

  private static void checkNumbers(JsonNode json) throws SchemaException {
    if (json.isBigDecimal() && Math.abs((long) json.decimalValue().scale()) > MAX_SCALE) {
      throw new SchemaException("a number has an exponent beyond " + MAX_SCALE);
    }
    for (JsonNode part : json) {
      checkNumbers(part);
    }
  }

  private static SpecificationVersion draftOf(JsonNode json) {
    String name = json.path("$schema").asText();
    if (name.contains("draft-04") || name.contains("draft-06")) {
      return name.contains("draft-04")
          ? SpecificationVersion.DRAFT_4
          : SpecificationVersion.DRAFT_6;
    } else if (name.contains("2019-09") || name.contains("2020-12")) {
      return name.contains("2019-09")
          ? SpecificationVersion.DRAFT_2019_09
          : SpecificationVersion.DRAFT_2020_12;
    }
    return SpecificationVersion.DRAFT_7;
  }

  void refer(String name, Document other) {
    references.putIfAbsent(name, other);
  }

  Subschema top() {
    return top;
  }

  /// Returns the part with this address; null if there is none.
  @Nullable Subschema at(String address) {
    return byAddress.get(address);
  }

  /// Returns the schema with an `$id` that a part is in, or else the whole one.
  Subschema resourceOf(Subschema part) {
    return byAddress.getOrDefault(part.resource(), top);
  }

  Map<String, Subschema> dynamicAnchorsAround(Subschema part) {
    return dynamicAnchors.getOrDefault(part.resource(), Map.of());
  }

  /// Returns the target of a reference in a part of this document; null if there is none.
  @Nullable Subschema find(Subschema from, String reference) throws SchemaException {
    // Up to draft 7 an $id beside a $ref is ignored, but schemas that tools bundle rely on it.
    boolean ignoresId =
        !from.mergesReferences() && !isTop(from) && !from.base().equals(from.outerBase());
    Subschema found = ignoresId ? find(from.outerBase(), reference) : null;
    return found != null ? found : find(from.base(), reference);
  }

  @SuppressWarnings("ReferenceEquality") // equal parts of a document are different parts
  private boolean isTop(Subschema part) {
    return part.json() == top.json();
  }

  private @Nullable Subschema find(URI base, String reference) throws SchemaException {
    if (references.containsKey(reference)) {
      return references.get(reference).top;
    }
    String[] parts = reference.split("#", 2);
    Subschema resource =
        parts[0].isEmpty()
            ? byAddress.get(Addresses.withoutFragment(base))
            : resource(base, parts[0]);
    Subschema found =
        resource == null || parts.length == 1 || parts[1].isEmpty()
            ? resource
            : inside(resource, parts[1]);
    return found != null ? found : others.find(reference, "");
  }

  private @Nullable Subschema resource(URI base, String name) throws SchemaException {
    if (references.containsKey(name)) {
      return references.get(name).top;
    }
    String address = Addresses.withoutFragment(Addresses.resolve(base, name));
    if (byAddress.containsKey(address)) {
      return byAddress.get(address);
    }
    for (Map.Entry<String, Document> each : references.entrySet()) {
      Subschema found =
          Addresses.withoutFragment(Addresses.resolve(top.base(), each.getKey())).equals(address)
              ? each.getValue().top
              : each.getValue().at(address);
      if (found != null) {
        return found;
      }
    }
    return others.find(name, address);
  }

  private static @Nullable Subschema inside(Subschema resource, String fragment) {
    if (!fragment.startsWith("/")) {
      return resource.document().at(resource.resource() + "#" + fragment);
    }
    try {
      String path = URLDecoder.decode(fragment.replace("+", "%2B"), StandardCharsets.UTF_8);
      Subschema part = resource;
      JsonNode json = resource.json();
      // An $id on the way changes the base of what is inside it.
      for (JsonPointer rest = JsonPointer.compile(path); !rest.matches(); rest = rest.tail()) {
        json =
            json.isArray()
                ? json.path(rest.getMatchingIndex())
                : json.path(rest.getMatchingProperty());
        part = part.child(json);
      }
      return json.isObject() || json.isBoolean() ? part : null;
    } catch (IllegalArgumentException e) {
      return null; // an invalid percent escape
    }
  }
}

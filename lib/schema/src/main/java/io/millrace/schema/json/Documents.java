package io.millrace.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.networknt.schema.SpecificationVersion;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaSource;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A JSON Schema and the schemas that it refers to. A `$ref` is resolved among these alone, never
/// over the network.
final class Documents {
  /// The address of a schema without an `$id`. It is deep enough for references with `../`.
  private static final URI BASE = URI.create("https://schema.invalid/1/2/3/4/5/6/7/8/root");

  /// Larger exponents would make the comparison of bounds slow.
  private static final int MAX_SCALE = 1000;

  private final Subschema root;

  /// Whole schemas and their parts with an `$id` or an `$anchor`, by address.
  private final Map<String, Subschema> byAddress = new LinkedHashMap<>();

  /// The referenced schemas, by the names of their references.
  private final Map<String, Subschema> byName = new LinkedHashMap<>();

  Documents(SchemaSource source) throws SchemaException {
    root = add(source.text(), BASE);
    for (SchemaSource.Dependency each : source.dependencies()) {
      byName.put(each.name(), add(each.text(), resolve(root.base(), each.name())));
    }
  }

  private Subschema add(String text, URI address) throws SchemaException {
    JsonNode json = Json.parse(text);
    if (!json.isObject() && !json.isBoolean()) {
      throw new SchemaException("a JSON Schema is an object, true or false");
    }
    checkNumbers(json);
    Subschema top = new Subschema(this, draftOf(json), address, BooleanNode.TRUE).child(json);
    byAddress.putIfAbsent(withoutFragment(address), top);
    for (Subschema part : top.descendants()) {
      byAddress.putIfAbsent(withoutFragment(part.base()), part);
      String anchor =
          part.id().startsWith("#") ? part.id().substring(1) : part.get("$anchor").asText();
      if (!anchor.isEmpty()) {
        byAddress.putIfAbsent(withoutFragment(part.base()) + "#" + anchor, part);
      }
    }
    return top;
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

  Subschema root() {
    return root;
  }

  /// Users write addresses with spaces and brackets, which `URI` refuses.
  static URI resolve(URI base, String reference) {
    String escaped = reference.replaceAll("[^\\w\\-.~:/?#@!$&'()*+,;=%]|%(?!\\p{XDigit}{2})", "_");
    try {
      return base.resolve(escaped);
    } catch (IllegalArgumentException e) {
      return BASE.resolve(escaped.replaceAll("\\W", "_"));
    }
  }

  private static String withoutFragment(URI address) {
    return address.toString().split("#", 2)[0];
  }

  /// Returns the target of a schema's `$ref`.
  @CanIgnoreReturnValue
  Subschema target(Subschema from) throws SchemaException {
    String reference = from.get("$ref").asText();
    String[] parts = reference.split("#", 2);
    Subschema document =
        parts[0].isEmpty()
            ? byAddress.get(withoutFragment(from.base()))
            : byName.getOrDefault(
                parts[0], byAddress.get(withoutFragment(resolve(from.base(), parts[0]))));
    Subschema found = byName.get(reference);
    if (found == null && document != null) {
      found = parts.length == 1 || parts[1].isEmpty() ? document : inside(document, parts[1]);
    }
    if (found == null && parts[0].matches("https?://json-schema\\.org/.*")) {
      return from.child(BooleanNode.TRUE); // data that is itself a schema is not checked
    } else if (found == null) {
      throw new SchemaException(
          "the $ref '%s' is neither in the schema nor the name of one of its references"
              .formatted(Json.excerpt(reference)));
    }
    return found;
  }

  private @Nullable Subschema inside(Subschema document, String fragment) {
    if (!fragment.startsWith("/")) {
      return byAddress.get(withoutFragment(document.base()) + "#" + fragment);
    }
    try {
      String pointer = URLDecoder.decode(fragment.replace("+", "%2B"), StandardCharsets.UTF_8);
      JsonNode json = document.json().at(pointer);
      return json.isObject() || json.isBoolean() ? document.child(json) : null;
    } catch (IllegalArgumentException e) {
      return null; // an invalid percent escape
    }
  }

  void checkReferences() throws SchemaException {
    for (Subschema part : root.descendants()) {
      if (part.isReference()) {
        target(part);
      }
    }
  }
}

package io.millrace.schema.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.schema.model.RecordMemory;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Passes plainly valid JSON while it is parsed, which costs a fraction of building a tree and
/// validating that. A screen knows the most common keywords only, and never refuses: data that it
/// does not pass goes to the full validator, which has the last word and explains it.
final class Screen {
  private static final int OBJECT = 1;
  private static final int ARRAY = 2;
  private static final int STRING = 4;
  private static final int INTEGER = 8;
  private static final int FRACTION = 16;
  private static final int BOOLEAN = 32;
  private static final int NULL = 64;
  private static final int ANY = 127;

  /// Up to this size, a double holds every integer.
  private static final double EXACT = 0x1p53;

  /// The heap for remembering the name of a property that is not declared.
  private static final int NAME_BYTES = 100;

  private static final Screen OPEN = new Screen();

  /// The kinds of value that the schema may allow. All others are certainly invalid.
  private int possible = ANY;

  /// The kinds of value that this screen can judge.
  private int known = ANY;

  private final Map<String, Property> properties = new HashMap<>();
  private long required;
  private @Nullable Screen additional;
  private @Nullable Screen items;
  private long minItems;
  private long maxItems = Long.MAX_VALUE;
  private long minLength;
  private long maxLength = Long.MAX_VALUE;
  private @Nullable Set<String> allowed;
  private double minimum = Double.NEGATIVE_INFINITY;
  private double maximum = Double.POSITIVE_INFINITY;
  private List<Screen> alternatives = List.of();

  /// @param bit its place in the set of properties that an object has
  private record Property(long bit, @Nullable Screen screen) {}

  private Screen() {}

  /// Creates the screen of a schema.
  ///
  /// @param schemas the schema and the targets of its references, by their addresses
  static Screen of(String address, Map<String, JsonNode> schemas) {
    Map<String, Screen> screens = new HashMap<>();
    schemas.keySet().forEach(each -> screens.put(each, new Screen()));
    schemas.forEach((each, json) -> Objects.requireNonNull(screens.get(each)).read(json, screens));
    return Objects.requireNonNull(screens.get(address));
  }

  private static Screen child(JsonNode json, Map<String, Screen> targets) {
    if (json.size() == 1 && json.has("$ref")) {
      return Objects.requireNonNull(targets.get(json.get("$ref").asText()));
    }
    Screen screen = new Screen();
    screen.read(json, targets);
    return screen;
  }

  private void read(JsonNode json, Map<String, Screen> targets) {
    // Whether the keywords beside a reference count depends on the draft.
    if (json.has("$ref") || !(json.isObject() || json.asBoolean())) {
      known = 0;
      return;
    }
    json.path("properties")
        .properties()
        .forEach(each -> addProperty(each.getKey(), child(each.getValue(), targets)));
    for (Map.Entry<String, JsonNode> each : json.properties()) {
      JsonNode value = each.getValue();
      switch (each.getKey()) {
        case "$schema", "properties" -> {}
        case "type" -> readTypes(value);
        case "required" -> value.forEach(name -> required |= addProperty(name.asText(), null));
        case "additionalProperties" -> additional = child(value, targets);
        case "items" -> items = child(value, targets);
        case "minItems" -> minItems = value.asLong();
        case "maxItems" -> maxItems = value.asLong();
        case "minLength" -> minLength = value.asLong();
        case "maxLength" -> maxLength = value.asLong();
        case "minimum" -> minimum = bound(value);
        case "maximum" -> maximum = bound(value);
        case "enum" -> readEnum(value);
        case "pattern", "format" -> known &= ~STRING;
        case "anyOf", "oneOf" -> readAlternatives(json, value, targets);
        default -> known = 0;
      }
    }
  }

  private long addProperty(String name, @Nullable Screen screen) {
    if (properties.size() >= Long.SIZE) {
      known &= ~OBJECT;
    }
    return properties.computeIfAbsent(name, n -> new Property(1L << properties.size(), screen)).bit;
  }

  private void readTypes(JsonNode value) {
    int named = 0;
    for (JsonNode type : value.isArray() ? value : List.of(value)) {
      named |=
          switch (type.asText()) {
            case "object" -> OBJECT;
            case "array" -> ARRAY;
            case "string" -> STRING;
            case "integer" -> INTEGER;
            case "number" -> INTEGER | FRACTION;
            case "boolean" -> BOOLEAN;
            case "null" -> NULL;
            default -> 0;
          };
    }
    known &= named;
    // In later drafts, 1.0 is an integer.
    possible = named == 0 ? ANY : (named & INTEGER) == 0 ? named : named | FRACTION;
  }

  private double bound(JsonNode value) {
    if (!value.isIntegralNumber() || Math.abs(value.asDouble()) >= EXACT) {
      known &= ~(INTEGER | FRACTION);
    }
    return value.asDouble();
  }

  private void readEnum(JsonNode values) {
    known &= STRING;
    allowed =
        values
            .valueStream()
            .filter(JsonNode::isTextual)
            .map(JsonNode::asText)
            .collect(Collectors.toSet());
  }

  private void readAlternatives(JsonNode json, JsonNode parts, Map<String, Screen> targets) {
    if (parts.isEmpty() || json.size() > (json.has("$schema") ? 2 : 1)) {
      known = 0;
    }
    alternatives = parts.valueStream().map(part -> child(part, targets)).toList();
  }

  /// Reads the value at the parser's token, and returns whether it is certainly valid. If it is
  /// not, the parser may stand anywhere.
  boolean passes(JsonParser parser, RecordMemory memory) throws IOException {
    int kind = kindOf(parser.currentToken());
    if ((known & kind) == 0) {
      return false;
    } else if (!alternatives.isEmpty()) {
      return onlyAlternativePasses(parser, memory, kind);
    }
    return switch (kind) {
      case OBJECT -> passesObject(parser, memory);
      case ARRAY -> passesArray(parser, memory);
      case STRING -> passesString(parser);
      case INTEGER, FRACTION -> passesNumber(parser, kind);
      default -> true;
    };
  }

  private static int kindOf(@Nullable JsonToken token) {
    return token == null
        ? 0
        : switch (token) {
          case START_OBJECT -> OBJECT;
          case START_ARRAY -> ARRAY;
          case VALUE_STRING -> STRING;
          case VALUE_NUMBER_INT -> INTEGER;
          case VALUE_NUMBER_FLOAT -> FRACTION;
          case VALUE_TRUE, VALUE_FALSE -> BOOLEAN;
          case VALUE_NULL -> NULL;
          default -> 0;
        };
  }

  /// The value is read once, so the types of the alternatives have to tell them apart.
  private boolean onlyAlternativePasses(JsonParser parser, RecordMemory memory, int kind)
      throws IOException {
    Screen only = null;
    for (Screen each : alternatives) {
      if ((each.possible & kind) != 0) {
        if (only != null) {
          return false;
        }
        only = each;
      }
    }
    // Alternatives of alternatives may form a loop.
    return only != null && only.alternatives.isEmpty() && only.passes(parser, memory);
  }

  private boolean passesObject(JsonParser parser, RecordMemory memory) throws IOException {
    long before = memory.left();
    long seen = 0;
    Set<String> others = null;
    for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
      Property property = properties.get(name);
      boolean isRepeated;
      if (property == null) {
        others = others == null ? new HashSet<>() : others;
        memory.take(NAME_BYTES + name.length());
        isRepeated = !others.add(name);
      } else {
        isRepeated = (seen & property.bit) != 0;
        seen |= property.bit;
      }
      Screen screen = property == null || property.screen == null ? additional : property.screen;
      parser.nextToken();
      if (isRepeated || !Objects.requireNonNullElse(screen, OPEN).passes(parser, memory)) {
        return false;
      }
    }
    memory.restore(before);
    return (seen & required) == required;
  }

  private boolean passesArray(JsonParser parser, RecordMemory memory) throws IOException {
    Screen screen = Objects.requireNonNullElse(items, OPEN);
    long count = 0;
    for (; parser.nextToken() != JsonToken.END_ARRAY; count++) {
      if (!screen.passes(parser, memory)) {
        return false;
      }
    }
    return count >= minItems && count <= maxItems;
  }

  private boolean passesString(JsonParser parser) throws IOException {
    if (allowed == null && minLength == 0 && maxLength == Long.MAX_VALUE) {
      return true;
    }
    String text = parser.getText();
    int length = text.codePointCount(0, text.length());
    return length >= minLength
        && length <= maxLength
        && (allowed == null || allowed.contains(text));
  }

  private boolean passesNumber(JsonParser parser, int kind) throws IOException {
    if (Double.isInfinite(minimum) && Double.isInfinite(maximum)) {
      return true;
    }
    // A fraction may have been rounded to the bound.
    double value = parser.getDoubleValue();
    return kind == INTEGER
        ? value >= minimum && value <= maximum
        : value > minimum && value < maximum;
  }
}

package io.millrace.schema.model;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/// Reads JSON that comes from users, records and registries.
public final class Json {
  /// The maximum nesting depth, which prevents a stack overflow.
  public static final int MAX_DEPTH = 500;

  /// A tree takes up to a hundred bytes for a token. JSON with more tokens is refused.
  private static final int MAX_TOKENS = 2_000_000;

  /// The maximum length of untrusted text in a message.
  private static final int EXCERPT = 200;

  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(MAX_DEPTH)
                  .maxTokenCount(MAX_TOKENS)
                  .build())
          .build();

  private Json() {}

  private interface Reading<T> {
    T from(JsonParser json) throws IOException;
  }

  public static String utf8(ByteBuffer bytes) throws SchemaException {
    return Printable.utf8(bytes).orElseThrow(() -> new SchemaException("a text is not in UTF-8"));
  }

  /// Untrusted text as part of a message: short, in one line, and harmless for a terminal.
  public static String excerpt(String text) {
    String part = text.length() > EXCERPT ? text.substring(0, EXCERPT) + "..." : text;
    return Printable.text(part).replace("\\\"", "\"");
  }

  /// The same value in one line, with every digit of its numbers.
  public static String compact(String text) throws IOException {
    return RecordMemory.within(memory -> compact(text, memory));
  }

  public static String compact(String text, RecordMemory memory) throws IOException {
    return read(text, json -> JsonOutput.of(memory, out -> copy(json, out)));
  }

  /// Like [#tree], for a key or value.
  public static JsonNode tree(String text, RecordMemory memory) throws IOException {
    // These trees have big numbers, and share no names.
    memory.take(2 * treeBytes(text));
    return tree(text);
  }

  /// Estimates the heap of Jackson's tree for a text, without building it.
  public static long treeBytes(String text) throws IOException {
    return read(text, Json::treeBytes);
  }

  /// The same for the value at a parser's token.
  public static long treeBytes(JsonParser json) throws IOException {
    long bytes = 0;
    int depth = 0;
    for (JsonToken token = json.currentToken(); token != null; token = json.nextToken()) {
      bytes +=
          switch (token) {
            case START_OBJECT -> 160;
            case START_ARRAY -> 110;
            case FIELD_NAME -> 56 + json.getTextLength();
            case VALUE_STRING -> 64 + 2L * json.getTextLength();
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> 32 + json.getTextLength();
            case END_OBJECT, END_ARRAY -> 0;
            default -> 8;
          };
      depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
      if (depth == 0) {
        break;
      }
    }
    return bytes;
  }

  public static JsonNode tree(String text) throws IOException {
    return read(text, Json::node);
  }

  /// Like [#tree], for callers that can handle only bad input.
  public static JsonNode parse(String text) throws SchemaException {
    try {
      return tree(text);
    } catch (SchemaException e) {
      throw e;
    } catch (IOException e) {
      throw new SchemaException("it is not JSON: " + excerpt(String.valueOf(e.getMessage())), e);
    }
  }

  /// Returns a copy in which the properties of every object are in alphabetical order.
  ///
  /// @param first the properties that come before the others, by the name of the enclosing property
  public static JsonNode sorted(JsonNode json, Function<String, List<String>> first) {
    return sorted(json, "", first);
  }

  private static JsonNode sorted(
      JsonNode json, String parent, Function<String, List<String>> first) {
    if (json.isArray()) {
      ArrayNode array = JsonNodeFactory.instance.arrayNode();
      json.forEach(item -> array.add(sorted(item, parent, first)));
      return array;
    } else if (!json.isObject()) {
      return json;
    }
    Set<String> names = new LinkedHashSet<>(first.apply(parent));
    names.removeIf(name -> !json.has(name));
    json.properties().stream().map(Map.Entry::getKey).sorted().forEach(names::add);
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    names.forEach(name -> object.set(name, sorted(json.get(name), name, first)));
    return object;
  }

  private static <T> T read(String text, Reading<T> reading) throws IOException {
    try (JsonParser json = FACTORY.createParser(text)) {
      if (json.nextToken() == null) {
        throw new SchemaException("it is empty, which is not JSON");
      }
      T value = reading.from(json);
      if (json.nextToken() != null) {
        throw new SchemaException("there is more after the first value of JSON");
      }
      return value;
    } catch (JsonProcessingException e) {
      throw new SchemaException("it is not JSON: " + excerpt(e.getOriginalMessage()), e);
    } catch (NumberFormatException e) {
      throw new SchemaException("a number is out of all range", e);
    }
  }

  private static void copy(JsonParser json, JsonGenerator out) throws IOException {
    JsonToken token = json.currentToken();
    if (token.isNumeric()) {
      out.writeNumber(json.getText());
      return;
    }
    out.copyCurrentEvent(json);
    if (token.isStructStart()) {
      while (!json.nextToken().isStructEnd()) {
        copy(json, out);
      }
      out.copyCurrentEvent(json);
    }
  }

  /// Jackson's own tree would lose either the digits of a decimal or the sign of -0.0.
  private static JsonNode node(JsonParser json) throws IOException {
    JsonNodeFactory nodes = JsonNodeFactory.instance;
    return switch (json.currentToken()) {
      case START_OBJECT -> {
        ObjectNode object = nodes.objectNode();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
          String name = json.currentName();
          json.nextToken();
          if (object.replace(name, node(json)) != null) {
            throw new SchemaException("'" + excerpt(name) + "' is twice in one object");
          }
        }
        yield object;
      }
      case START_ARRAY -> {
        ArrayNode array = nodes.arrayNode();
        while (json.nextToken() != JsonToken.END_ARRAY) {
          array.add(node(json));
        }
        yield array;
      }
      case VALUE_STRING -> nodes.textNode(json.getText());
      case VALUE_NUMBER_INT -> nodes.numberNode(json.getBigIntegerValue());
      case VALUE_NUMBER_FLOAT -> {
        BigDecimal number = json.getDecimalValue();
        yield number.signum() == 0 && json.getText().startsWith("-")
            ? nodes.numberNode(-0.0)
            : new DecimalNode(number);
      }
      case VALUE_TRUE, VALUE_FALSE -> nodes.booleanNode(json.getBooleanValue());
      default -> nodes.nullNode();
    };
  }
}

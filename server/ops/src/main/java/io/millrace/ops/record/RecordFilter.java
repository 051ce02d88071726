package io.millrace.ops.record;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.client.record.StoredRecord;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.RecordMemory;
import io.millrace.schema.model.SchemaException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Selects records by a text that they contain, and by conditions on their fields, such as
/// `value.total >= 100 and value.customer.name ~ ann and header.source = web`.
///
/// A path begins with `key`, `value` or `header`, and goes through JSON. At an array it matches if
/// any item does, unless the next step is an index. `~` means "contains", ignoring case. A path
/// alone requires the field to exist. `value = null` selects tombstones.
public final class RecordFilter {
  private static final Pattern CONDITION =
      Pattern.compile(
          "\\G\\s*+(key|value|header)((?:\\.[^\\s.=!<>~]++)*+)\\s*+(?:(!=|<=|>=|==?|<|>|~)\\s*+(\"(?:[^\"\\\\]|\\\\.)*+\"|\\S++))?\\s*+(?:(?i:and)\\s++(?=\\S)|$)");

  private static final int MAX_CHARS = 2000;

  /// @param operator empty if the field only has to exist
  private record Condition(String part, List<String> path, String operator, JsonNode operand) {}

  private final String text;
  private final List<Condition> conditions = new ArrayList<>();

  /// Throws `IllegalArgumentException` if the conditions are malformed.
  ///
  /// @param text that the key, the value or a header has to contain, ignoring case; may be empty
  public RecordFilter(String text, String where) {
    this.text = text.toLowerCase(Locale.ROOT);
    Matcher next = CONDITION.matcher(where);
    for (int end = 0; !where.substring(end).isBlank(); end = next.end()) {
      if (where.length() > MAX_CHARS
          || !next.find()
          || (next.group(1).equals("header") && next.group(2).isEmpty())) {
        throw new IllegalArgumentException(
            "'%s' is not a condition such as value.total >= 100 or header.source = \"web\". Join several with 'and'"
                .formatted(Json.excerpt(where.substring(end))));
      }
      String path = next.group(2).isEmpty() ? "" : next.group(2).substring(1);
      conditions.add(
          new Condition(
              next.group(1),
              next.group(1).equals("header")
                  ? List.of(path)
                  : path.isEmpty() ? List.of() : List.of(path.split("\\.", -1)),
              Objects.requireNonNullElse(next.group(3), ""),
              next.group(4) == null ? MissingNode.getInstance() : json(next.group(4))));
    }
  }

  /// Whether every record passes, so that none has to be decoded for the filter.
  public boolean isEmpty() {
    return text.isEmpty() && conditions.isEmpty();
  }

  /// Tests the decoded form of a record.
  public boolean test(DecodedRecord decoded) throws IOException {
    StoredRecord<byte[], byte[]> record = decoded.searched();
    if (!containsText(record)) {
      return false;
    }
    try {
      return conditions.isEmpty() || RecordMemory.within(memory -> meetsConditions(record, memory));
    } catch (RecordMemory.Exceeded e) {
      throw new SchemaException(
          "the fields of " + record.place() + " cannot be searched: " + e.getMessage(), e);
    }
  }

  private boolean meetsConditions(StoredRecord<byte[], byte[]> record, RecordMemory memory)
      throws RecordMemory.Exceeded {
    Map<String, JsonNode> parts = new HashMap<>();
    for (Condition condition : conditions) {
      JsonNode part = parts.get(condition.part);
      if (part == null) {
        part = part(record, condition.part, memory);
        parts.put(condition.part, part);
      }
      boolean isNegated = condition.operator.equals("!=");
      if (matches(part, condition, 0) == isNegated) {
        return false;
      }
    }
    return true;
  }

  /// Whether the key, the value or a header contains the text.
  public boolean containsText(StoredRecord<byte[], byte[]> record) {
    return text.isEmpty()
        || contains(record.key())
        || contains(record.value())
        || record.headers().stream()
            .anyMatch(
                header ->
                    header.name().toLowerCase(Locale.ROOT).contains(text)
                        || contains(header.value()));
  }

  private boolean contains(byte @Nullable [] bytes) {
    return bytes != null
        && new String(bytes, StandardCharsets.UTF_8).toLowerCase(Locale.ROOT).contains(text);
  }

  private static JsonNode part(
      StoredRecord<byte[], byte[]> record, String name, RecordMemory memory)
      throws RecordMemory.Exceeded {
    if (!name.equals("header")) {
      byte[] bytes = name.equals("key") ? record.key() : record.value();
      return bytes == null
          ? NullNode.getInstance()
          : json(new String(bytes, StandardCharsets.UTF_8), memory);
    }
    ObjectNode headers = JsonNodeFactory.instance.objectNode();
    record.headers().forEach(header -> headers.withArrayProperty(header.name()).add(header.text()));
    return headers;
  }

  /// Parses the text as JSON, or returns it as a string node if it is not valid JSON.
  private static JsonNode json(String text, RecordMemory memory) throws RecordMemory.Exceeded {
    try {
      return text.isEmpty() || "{[\"-0123456789tfn ".indexOf(text.charAt(0)) < 0
          ? TextNode.valueOf(text)
          : Json.tree(text, memory);
    } catch (RecordMemory.Exceeded e) {
      throw e;
    } catch (IOException e) {
      return TextNode.valueOf(text);
    }
  }

  /// The same for an operand or a number. A longer text is neither.
  private static JsonNode json(String text) {
    try {
      return json(text, new RecordMemory(1 << 20));
    } catch (RecordMemory.Exceeded e) {
      return TextNode.valueOf(text);
    }
  }

  /// For `!=`, whether the field is equal.
  private static boolean matches(JsonNode json, Condition condition, int step) {
    String name = step < condition.path.size() ? condition.path.get(step) : null;
    if (json.isArray() && name != null && name.matches("\\d{1,9}")) {
      return matches(json.path(Integer.parseInt(name)), condition, step + 1);
    } else if (json.isArray()) {
      return json.valueStream().anyMatch(item -> matches(item, condition, step));
    }
    return name == null
        ? !json.isMissingNode() && compares(json, condition)
        : matches(json.path(name), condition, step + 1);
  }

  private static boolean compares(JsonNode field, Condition condition) {
    JsonNode operand = condition.operand;
    String shown = field.isValueNode() ? field.asText() : field.toString();
    if (condition.operator.isEmpty()) {
      return !field.isNull();
    } else if (condition.operator.equals("~")) {
      return shown.toLowerCase(Locale.ROOT).contains(operand.asText().toLowerCase(Locale.ROOT));
    }
    // Headers are text, and so are the 64-bit numbers of Protobuf.
    JsonNode value = operand.isNumber() && field.isTextual() ? json(shown) : field;
    if (value.isNull() != operand.isNull() || (operand.isNumber() && !value.isNumber())) {
      return false;
    }
    int order =
        operand.isNumber()
            ? value.decimalValue().compareTo(operand.decimalValue())
            : shown.compareTo(operand.asText());
    return switch (condition.operator) {
      case "<" -> order < 0;
      case "<=" -> order <= 0;
      case ">" -> order > 0;
      case ">=" -> order >= 0;
      default -> order == 0;
    };
  }
}

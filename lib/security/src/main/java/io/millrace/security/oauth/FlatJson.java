package io.millrace.security.oauth;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.io.StringWriter;
import java.util.Map;
import java.util.TreeMap;

/// Reads and writes the JSON objects of OAuth. Only this class needs Jackson, an optional
/// dependency.
final class FlatJson {
  private static final JsonFactory JSON = new JsonFactory();

  private FlatJson() {}

  /// Returns the scalar fields of an object; none if the text is no JSON. The parser's message is
  /// dropped, because it may quote a token.
  static Map<String, String> read(String text) {
    Map<String, String> fields = new TreeMap<>();
    try (JsonParser parser = JSON.createParser(text)) {
      parser.nextToken();
      for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
        parser.nextToken();
        String value = parser.getValueAsString();
        if (value != null) {
          fields.put(name, value);
        }
        parser.skipChildren();
      }
      return fields;
    } catch (IOException e) {
      return Map.of();
    }
  }

  /// Returns an object of strings and numbers.
  static String write(Map<String, Object> fields) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = JSON.createGenerator(text)) {
      json.writeStartObject();
      for (Map.Entry<String, Object> field : fields.entrySet()) {
        json.writeObjectField(field.getKey(), field.getValue());
      }
    }
    return text.toString();
  }
}

package io.millrace.rest;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.schema.model.Json;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads the JSON of request bodies piece by piece. A tree of a whole body would take many times
/// its size.
final class JsonInput {
  static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNestingDepth(Json.MAX_DEPTH).build())
          .build();

  private JsonInput() {}

  /// Reads one field, at whose value the parser stands.
  interface FieldReader {
    void read(String name) throws IOException;
  }

  /// Passes each field of the current object to a reader, which must consume its value.
  static void fields(JsonParser json, String what, FieldReader reader) throws IOException {
    if (json.currentToken() != JsonToken.START_OBJECT) {
      throw invalid(what + " must be a JSON object");
    }
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      String name = json.currentName();
      json.nextToken();
      reader.read(name);
    }
  }

  /// Checks that the current value is an array, whose items the caller reads with [#nextItem].
  static void array(JsonParser json, String what) {
    if (json.currentToken() != JsonToken.START_ARRAY) {
      throw invalid(what + " must be a JSON array");
    }
  }

  static boolean nextItem(JsonParser json) throws IOException {
    return json.nextToken() != JsonToken.END_ARRAY;
  }

  /// Returns the current value as compact JSON, with all digits of its numbers; null for `null`.
  static byte @Nullable [] raw(JsonParser json) throws IOException {
    if (json.currentToken() == JsonToken.VALUE_NULL) {
      return null;
    }
    StringWriter text = new StringWriter();
    try (JsonGenerator out = FACTORY.createGenerator(text)) {
      int depth = 0;
      do {
        JsonToken token = json.currentToken();
        depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
        if (token.isNumeric()) {
          out.writeNumber(json.getText());
        } else {
          out.copyCurrentEvent(json);
        }
      } while (depth > 0 && json.nextToken() != null);
    }
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  /// Returns the current string; null for `null`.
  static @Nullable String text(JsonParser json, String name) throws IOException {
    if (json.currentToken() != JsonToken.VALUE_STRING
        && json.currentToken() != JsonToken.VALUE_NULL) {
      throw invalid("\"" + name + "\" must be a string");
    }
    return json.getValueAsString();
  }

  /// Returns the current number, which may be in quotes; null for `null`.
  static @Nullable Integer number(JsonParser json, String name) throws IOException {
    if (json.currentToken() == JsonToken.VALUE_NULL) {
      return null;
    } else if (!json.getText().matches("\\d{1,10}")
        || Long.parseLong(json.getText()) > Integer.MAX_VALUE) {
      throw invalid(
          "\""
              + name
              + "\" is "
              + Json.excerpt(json.getText())
              + ", but must be a whole number from 0");
    }
    return Integer.valueOf(json.getText());
  }

  /// Returns the text of a JSON string.
  static String unquoted(byte[] raw, String name) throws IOException {
    try (JsonParser json = FACTORY.createParser(raw)) {
      json.nextToken();
      return Objects.requireNonNull(text(json, name));
    }
  }

  static byte[] base64(String text, String name) {
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw invalid("\"" + name + "\" is not base64");
    }
  }

  static HttpError unknown(String name, String known) {
    return invalid("the field \"" + Json.excerpt(name) + "\" is none of " + known);
  }

  static HttpError invalid(String reason) {
    return new HttpError(HttpReply.UNPROCESSABLE, "The request is invalid: " + reason + ".");
  }

  static HttpError malformed(JsonProcessingException failure) {
    return new HttpError(
        HttpReply.BAD_REQUEST,
        "The request body is not JSON: " + Json.excerpt(failure.getOriginalMessage()));
  }
}

package io.millrace.cli.schema;

import io.millrace.cli.text.JsonLine;

/// The JSON of one key or value, which may not grow without limit: in Avro, ten bytes can be an
/// array of a billion nulls.
final class JsonOutput {
  /// Beyond this, the key or value is refused.
  private static final int MAX_CHARS = 16 << 20;

  /// Escapes make a text up to six times as long, so a long one is quoted piece by piece.
  private static final int PIECE = 1 << 16;

  private final StringBuilder text = new StringBuilder();

  void raw(String json) throws SchemaException {
    if (json.length() > MAX_CHARS - text.length()) {
      throw new SchemaException("its JSON would have more than " + MAX_CHARS + " characters");
    }
    text.append(json);
  }

  void quoted(String value) throws SchemaException {
    raw("\"");
    for (int at = 0; at < value.length(); ) {
      int end = Math.min(value.length(), at + PIECE);
      end += end < value.length() && Character.isLowSurrogate(value.charAt(end)) ? 1 : 0;
      String piece = JsonLine.quoted(value.substring(at, end));
      raw(piece.substring(1, piece.length() - 1));
      at = end;
    }
    raw("\"");
  }

  void name(String name) throws SchemaException {
    quoted(name);
    raw(":");
  }

  @Override
  public String toString() {
    return text.toString();
  }
}

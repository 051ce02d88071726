package io.millrace.cli.record;

import io.millrace.cli.client.ByteLines;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Splits input into JSON objects without reading past the next one. They may be one per line, in
/// an array, or indented over several lines as `jq` prints them.
final class JsonItems {
  /// @param line where it begins, from 1
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Item(byte[] json, int line) {}

  private final ByteLines lines;
  private final String name;
  private byte[] line = {};
  private int position;
  private int number;
  private boolean isInArray;

  /// @param name of the input, for messages
  JsonItems(ByteLines lines, String name) {
    this.lines = lines;
    this.name = name;
  }

  /// Returns null after the last item. Input that is not an object is returned too, for the parser
  /// to reject.
  @Nullable Item next() throws IOException {
    while (true) {
      position = afterBlanks(position);
      if (position == line.length) {
        if (!readLine()) {
          if (isInArray) {
            throw new IOException(name + " ends within an array of JSON");
          }
          return null;
        }
      } else if (line[position] == (isInArray ? ']' : '[')) {
        isInArray = !isInArray;
        position++;
      } else if (isInArray && line[position] == ',') {
        position++;
      } else if (line[position] == '{' && (isInArray || afterBlanks(position + 1) == line.length)) {
        return object();
      } else {
        Item rest = new Item(Arrays.copyOfRange(line, position, line.length), number);
        position = line.length;
        return rest;
      }
    }
  }

  private int afterBlanks(int from) {
    int at = from;
    while (at < line.length && (line[at] == ' ' || line[at] == '\t' || line[at] == '\r')) {
      at++;
    }
    return at;
  }

  private boolean readLine() throws IOException {
    byte[] next = lines.next();
    line = next == null ? new byte[0] : next;
    position = 0;
    number++;
    return next != null;
  }

  /// Reads up to the brace that closes the object, or as far as it can be JSON.
  private Item object() throws IOException {
    int first = number;
    ByteArrayOutputStream json = new ByteArrayOutputStream();
    int depth = 0;
    boolean isInString = false;
    do {
      int start = position;
      while (position < line.length && (depth > 0 || position == start)) {
        byte each = line[position++];
        if (each == '"') {
          isInString = !isInString;
        } else if (isInString) {
          position = each == '\\' ? Math.min(position + 1, line.length) : position;
        } else if (each == '{' || each == '}') {
          depth += each == '{' ? 1 : -1;
        }
      }
      json.write(line, start, position - start);
      json.write('\n');
    } while (depth > 0 && !isInString && readLine());
    return new Item(json.toByteArray(), first);
  }
}

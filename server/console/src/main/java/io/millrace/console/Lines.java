package io.millrace.console;

import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/// Streams lines of JSON to the browser.
record Lines(OutputStream out) {
  void add(JsonLine line) throws IOException {
    out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
  }

  void flush() throws IOException {
    out.flush();
  }
}

package io.millrace.ops.record;

import io.millrace.client.record.Header;
import io.millrace.client.record.StoredRecord;
import io.millrace.ops.text.Yaml;
import io.millrace.schema.Decoded;
import io.millrace.schema.model.Json;
import io.millrace.schema.text.JsonLine;
import io.millrace.schema.text.Printable;
import java.io.BufferedWriter;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Prints records as JSON, as YAML, or as a pattern says. Bytes go to files and pipes as they are;
/// a terminal gets them as text that it cannot take for commands.
public final class RecordPrinter {
  /// A picocli description, in which a percent sign is doubled.
  public static final String HELP =
      "text, json, jsonl, yaml, or a pattern with %%k key, %%v value, %%h headers, %%t topic,"
          + " %%p partition, %%o offset, %%d time, %%x value in hex, \\n and \\t. Default: text, which is %%v\\n";

  public static final String DECODE_HELP =
      "Shows keys and values as one of ${COMPLETION-CANDIDATES}. auto and avro make JSON of what"
          + " has a schema in a registry; avro stops at a value that has none. Default: text on a"
          + " terminal, with the schemas of the cluster's own registry, else the bytes.";

  /// What may follow a percent sign.
  private static final String FIELDS = "kvxtpodh%";

  private final OutputStream out;
  private final Writer yaml;
  private final String pattern;
  private final @Nullable Decoding decoding;

  /// A member of a group prints the records of its partitions from several threads.
  private final ReentrantLock lock = new ReentrantLock();

  private volatile boolean hasPrinted;

  /// How keys and values are shown.
  public enum Decoding {
    auto,
    text,
    hex,
    base64,
    avro;

    public boolean usesSchemas() {
      return this == auto || this == avro;
    }
  }

  /// Lets a writer hand over what it holds without a system call for each record.
  private static final class Unflushed extends FilterOutputStream {
    Unflushed(OutputStream out) {
      super(out);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      out.write(bytes, offset, length);
    }

    @Override
    public void flush() {}
  }

  public RecordPrinter(OutputStream out, String pattern, boolean isTerminal) {
    this(out, pattern, isTerminal, null);
  }

  /// @param decoding null for text on a terminal, and the bytes themselves elsewhere
  public RecordPrinter(
      OutputStream out, String pattern, boolean isTerminal, @Nullable Decoding decoding) {
    boolean isJson = List.of("json", "jsonl", "yaml").contains(pattern);
    boolean isAsUsual = decoding == null || decoding.usesSchemas();
    if (isJson && !isAsUsual) {
      throw new IllegalArgumentException(
          "--decode "
              + decoding
              + " is for patterns: -o "
              + pattern
              + " has base64 for bytes that are no text");
    }
    if (!isJson && !pattern.equals("text") && !pattern.contains("%") && !pattern.contains("\\")) {
      throw new IllegalArgumentException("-o: '" + pattern + "' is not " + readableHelp());
    }
    for (int i = 0; i + 1 < pattern.length(); i++) {
      char each = pattern.charAt(i);
      if (each == '%' && FIELDS.indexOf(pattern.charAt(i + 1)) < 0) {
        throw new IllegalArgumentException(
            "-o: %" + pattern.charAt(i + 1) + " is nothing; it takes " + readableHelp());
      }
      i += each == '%' || each == '\\' ? 1 : 0;
    }
    this.out = out;
    this.yaml =
        new BufferedWriter(new OutputStreamWriter(new Unflushed(out), StandardCharsets.UTF_8));
    this.pattern = pattern.equals("text") ? "%v\\n" : pattern;
    this.decoding = isAsUsual ? (isTerminal ? Decoding.text : null) : decoding;
  }

  public void print(StoredRecord<byte[], byte[]> record) throws IOException {
    print(new DecodedRecord(record, null, null));
  }

  public void print(DecodedRecord record) throws IOException {
    lock.lock();
    try {
      write(record);
      hasPrinted = true;
    } finally {
      lock.unlock();
    }
  }

  private void write(DecodedRecord record) throws IOException {
    if (pattern.equals("yaml")) {
      Yaml.item(json(record), yaml);
      yaml.flush();
      return;
    }
    if (pattern.equals("json")) {
      out.write(text((hasPrinted ? ",\n" : "[") + json(record)));
      return;
    }
    if (pattern.equals("jsonl")) {
      out.write((json(record) + "\n").getBytes(StandardCharsets.UTF_8));
      return;
    }
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int i = 0; i < pattern.length(); i++) {
      char each = pattern.charAt(i);
      boolean isLast = i + 1 == pattern.length();
      if (each == '%' && !isLast) {
        line.writeBytes(field(pattern.charAt(++i), record));
      } else if (each == '\\' && !isLast) {
        line.write(escaped(pattern.charAt(++i)));
      } else {
        line.writeBytes(String.valueOf(each).getBytes(StandardCharsets.UTF_8));
      }
    }
    line.writeTo(out);
  }

  /// Ends the array of `-o json`. After a failure it stays open, so that no parser mistakes it for
  /// complete output.
  public void end() throws IOException {
    if (pattern.equals("json")) {
      out.write(text(hasPrinted ? "]\n" : "[]\n"));
    } else if (pattern.equals("yaml") && !hasPrinted) {
      out.write(text(Yaml.EMPTY_LIST));
    }
  }

  private static int escaped(char each) {
    return switch (each) {
      case 'n' -> '\n';
      case 't' -> '\t';
      case 'r' -> '\r';
      case '0' -> 0;
      default -> each;
    };
  }

  private byte[] field(char verb, DecodedRecord decoded) {
    StoredRecord<byte[], byte[]> record = decoded.stored();
    return switch (verb) {
      case 'k' -> shown(record.key(), decoded.key());
      case 'v' -> shown(record.value(), decoded.value());
      case 'x' -> text(HexFormat.of().formatHex(orEmpty(record.value())));
      case 't' -> text(record.topic());
      case 'p' -> text(Integer.toString(record.partition()));
      case 'o' -> text(Long.toString(record.offset()));
      case 'd' -> text(record.time().toString());
      case 'h' -> {
        List<String> headers =
            record.headers().stream()
                .map(header -> Printable.text(header.name() + "=" + header.text()))
                .toList();
        yield text(String.join(",", headers));
      }
      case '%' -> text("%");
      default -> throw new IllegalStateException("%" + verb + " was let in");
    };
  }

  private static String readableHelp() {
    return HELP.replace("%%", "%");
  }

  private static byte[] orEmpty(byte @Nullable [] bytes) {
    return bytes == null ? new byte[0] : bytes;
  }

  private byte[] shown(byte @Nullable [] bytes, @Nullable Decoded decoded) {
    if (decoded != null) {
      return text(decoded.json());
    }
    if (decoding == null || bytes == null) {
      return orEmpty(bytes);
    }
    return switch (decoding) {
      case text, auto, avro -> printable(bytes);
      case hex -> text(HexFormat.of().formatHex(bytes));
      case base64 -> Base64.getEncoder().encode(bytes);
    };
  }

  private static byte[] printable(byte[] bytes) {
    String quoted = Printable.quoted(ByteBuffer.wrap(bytes));
    // Quotes and line ends are harmless in a value by itself.
    return text(
        quoted.substring(1, quoted.length() - 1).replace("\\\"", "\"").replace("\\\\", "\\"));
  }

  private static byte[] text(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String json(DecodedRecord decoded) {
    return json(decoded, false).toString();
  }

  /// Returns a record as `-o jsonl` prints it.
  ///
  /// @param embeds whether a key or value that is a JSON object or array is shown as that, not
  ///   quoted
  public static JsonLine json(DecodedRecord decoded, boolean embeds) {
    StoredRecord<byte[], byte[]> record = decoded.stored();
    List<String> headers = record.headers().stream().map(RecordPrinter::json).toList();
    JsonLine line =
        new JsonLine()
            .put("topic", record.topic())
            .put("partition", record.partition())
            .put("offset", record.offset())
            .put("time", record.time().toString());
    put(line, "key", record.key(), decoded.key(), embeds);
    put(line, "value", record.value(), decoded.value(), embeds);
    return line.put("headers", headers);
  }

  /// The schema ID lets `produce` encode the value again.
  private static void put(
      JsonLine line,
      String name,
      byte @Nullable [] bytes,
      @Nullable Decoded decoded,
      boolean embeds) {
    if (decoded == null) {
      (embeds ? structure(bytes) : Optional.<String>empty())
          .ifPresentOrElse(json -> line.raw(name, json), () -> line.put(name, wrap(bytes)));
      return;
    }
    line.raw(name, decoded.json()).raw(name + "Schema", decoded.schemaId().json());
    if (!decoded.message().isEmpty()) {
      line.put(name + "Message", decoded.message());
    }
  }

  /// Returns the bytes as JSON if they are an object or an array that cannot be mistaken for
  /// base64.
  private static Optional<String> structure(byte @Nullable [] bytes) {
    if (bytes == null || bytes.length < 2 || (bytes[0] != '{' && bytes[0] != '[')) {
      return Optional.empty();
    }
    try {
      return Optional.of(Json.compact(Json.utf8(ByteBuffer.wrap(bytes))))
          .filter(json -> !json.startsWith("{\"base64\":"));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static String json(Header header) {
    return "[" + JsonLine.quoted(header.name()) + "," + JsonLine.of(wrap(header.value())) + "]";
  }

  private static @Nullable ByteBuffer wrap(byte @Nullable [] bytes) {
    return bytes == null ? null : ByteBuffer.wrap(bytes);
  }
}

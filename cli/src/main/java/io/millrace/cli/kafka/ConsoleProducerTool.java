package io.millrace.cli.kafka;

import io.millrace.cli.client.ClientCommand;
import io.millrace.cli.text.Terminal;
import io.millrace.client.Client;
import io.millrace.client.Topic;
import io.millrace.client.produce.Acks;
import io.millrace.client.record.Header;
import io.millrace.client.record.NewRecord;
import io.millrace.protocol.record.Compression;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `kafka-console-producer`
final class ConsoleProducerTool {
  private static final String FLAGS =
      "bootstrap-server|broker-list= topic= command-config|producer.config= command-property|producer-property= reader-property|property= reader-config= request-required-acks= compression-codec? sync batch-size= timeout= request-timeout-ms= max-block-ms= retry-backoff-ms= message-send-max-retries= max-memory-bytes= max-partition-memory-bytes= metadata-expiry-ms= socket-buffer-size=";

  private final boolean hasKey;
  private final boolean hasHeaders;
  private final boolean ignoresErrors;
  private final String keySeparator;
  private final String headersDelimiter;
  private final Pattern headersSeparator;
  private final String headersKeySeparator;
  private final String nullMarker;
  private long lineNumber;

  private ConsoleProducerTool(ToolProperties reader) {
    hasKey = reader.isSet("parse.key", false);
    hasHeaders = reader.isSet("parse.headers", false);
    ignoresErrors = reader.isSet("ignore.error", false);
    keySeparator = reader.take("key.separator", "\t");
    headersDelimiter = reader.take("headers.delimiter", "\t");
    headersSeparator = Pattern.compile(reader.take("headers.separator", ","));
    headersKeySeparator = reader.take("headers.key.separator", ":");
    // No part of a line equals a line end.
    nullMarker = reader.take("null.marker", "\n");
    reader.takeTextCodec("key.serializer");
    reader.takeTextCodec("value.serializer");
    reader.refuseRest();
  }

  static int run(Invocation call) throws IOException {
    Flags flags = new Flags(call.args(), FLAGS);
    String name = flags.required("topic");
    var tool =
        new ConsoleProducerTool(new ToolProperties(flags, "reader-config", "reader-property"));
    var properties = new ToolProperties(flags, "command-config", "command-property");
    Acks acks = acks(flags.get("request-required-acks", properties.take("acks", "all")).strip());
    Compression codec =
        codec(flags.get("compression-codec", properties.take("compression.type", "none")).strip());
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    try (Client client =
        Target.of(call, flags, properties).client(usual -> usual.acks(acks).compression(codec))) {
      Topic<String, String> topic = client.topic(name);
      BufferedReader lines =
          new BufferedReader(new InputStreamReader(call.in(), StandardCharsets.UTF_8));
      boolean prompts = Terminal.isPresent();
      while (true) {
        if (prompts) {
          call.out().print('>');
          call.out().flush();
        }
        String line = lines.readLine();
        if (line == null) {
          break;
        }
        long number = ++tool.lineNumber;
        var sent =
            topic
                .post(tool.parse(line))
                .handle(
                    (_, e) -> {
                      if (e != null) {
                        failure.set(e);
                        call.say("line " + number + " was not sent: " + e.getMessage());
                      }
                      return e == null;
                    });
        if (flags.has("sync") && !sent.join()) {
          break;
        }
      }
      client.flush();
    }
    return failure.get() == null ? ClientCommand.OK : ClientCommand.FAILED;
  }

  private static Acks acks(String value) {
    return switch (value) {
      case "all", "-1" -> Acks.ALL;
      case "1" -> Acks.LEADER;
      case "0" -> Acks.NONE;
      default ->
          throw new IllegalArgumentException("acks must be all, -1, 0 or 1, not '" + value + "'");
    };
  }

  private static Compression codec(String value) {
    String name = value.isEmpty() ? "gzip" : value;
    return Stream.of(Compression.values())
        .filter(codec -> codec.configName().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "the compression must be none, gzip, snappy, lz4 or zstd, not '" + name + "'"));
  }

  private NewRecord<String, String> parse(String line) {
    String rest = line;
    List<Header> headers = new ArrayList<>();
    int end = hasHeaders ? find(rest, headersDelimiter, "headers delimiter") : -1;
    if (end >= 0) {
      String all = rest.substring(0, end);
      if (!all.equals(nullMarker)) {
        headersSeparator.splitAsStream(all).map(this::header).forEach(headers::add);
      }
      rest = rest.substring(end + headersDelimiter.length());
    }
    String key = null;
    end = hasKey ? find(rest, keySeparator, "key separator") : -1;
    if (end >= 0) {
      key = orNull(rest.substring(0, end));
      rest = rest.substring(end + keySeparator.length());
    }
    return new NewRecord<>(key, orNull(rest), headers, null, null);
  }

  private Header header(String pair) {
    int end = find(pair, headersKeySeparator, "header key separator");
    if (end < 0) {
      return new Header(pair, null);
    }
    String name = pair.substring(0, end);
    if (name.equals(nullMarker)) {
      throw new IllegalArgumentException(
          "a header key on line " + lineNumber + " is the null marker");
    }
    String value = orNull(pair.substring(end + headersKeySeparator.length()));
    return value == null ? new Header(name, null) : Header.of(name, value);
  }

  private int find(String text, String separator, String what) {
    int index = text.indexOf(separator);
    if (index < 0 && !ignoresErrors) {
      throw new IllegalArgumentException(
          "No " + what + " found on line number " + lineNumber + ": '" + text + "'");
    }
    return index;
  }

  private @Nullable String orNull(String text) {
    return text.equals(nullMarker) ? null : text;
  }
}

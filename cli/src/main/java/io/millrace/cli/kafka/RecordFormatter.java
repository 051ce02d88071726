package io.millrace.cli.kafka;

import io.millrace.client.Client;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.error.ClientException;
import io.millrace.client.record.Header;
import io.millrace.client.record.StoredRecord;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Prints records as the default formatter of Kafka's console consumer does.
final class RecordFormatter {
  private static final List<String> FIELDS =
      List.of("timestamp", "partition", "offset", "headers", "key", "value");

  private final List<String> fields;
  private final String keySeparator;
  private final String lineSeparator;
  private final String headersSeparator;
  private final byte[] nullLiteral;
  private final Map<String, String> timestampTypes = new HashMap<>();

  RecordFormatter(ToolProperties properties) {
    fields =
        FIELDS.stream()
            .filter(field -> properties.isSet("print." + field, field.equals("value")))
            .toList();
    keySeparator = properties.take("key.separator", "\t");
    lineSeparator = properties.take("line.separator", "\n");
    headersSeparator = properties.take("headers.separator", ",");
    nullLiteral = properties.take("null.literal", "null").getBytes(StandardCharsets.UTF_8);
    List.of("key", "value", "headers")
        .forEach(part -> properties.takeTextCodec(part + ".deserializer"));
    properties.refuseRest();
  }

  void print(Client client, StoredRecord<byte[], byte[]> record, PrintStream out) {
    for (String field : fields) {
      switch (field) {
        case "timestamp" ->
            out.print(
                record.timeMs() < 0
                    ? "NO_TIMESTAMP"
                    : timestampTypes.computeIfAbsent(
                            record.topic(), topic -> timestampType(client, topic))
                        + ":"
                        + record.timeMs());
        case "partition" -> out.print("Partition:" + record.partition());
        case "offset" -> out.print("Offset:" + record.offset());
        case "headers" -> printHeaders(record.headers(), out);
        case "key" -> print(record.key(), out);
        default -> print(record.value(), out);
      }
      out.print(field.equals(fields.getLast()) ? lineSeparator : keySeparator);
    }
  }

  private void printHeaders(List<Header> headers, PrintStream out) {
    if (headers.isEmpty()) {
      out.print("NO_HEADERS");
    }
    String separator = "";
    for (Header header : headers) {
      out.print(separator + header.name() + ":");
      print(header.value(), out);
      separator = headersSeparator;
    }
  }

  private void print(byte @Nullable [] bytes, PrintStream out) {
    out.writeBytes(bytes == null ? nullLiteral : bytes);
  }

  /// The client's records do not carry the type, so it is read from the topic's setting. A consumer
  /// may lack the permission for that, and then gets the default.
  private static String timestampType(Client client, String topic) {
    try {
      return client.admin().settings().of(SettingsOf.TOPIC, topic).stream()
              .anyMatch(
                  setting ->
                      setting.name().equals("message.timestamp.type")
                          && "LogAppendTime".equals(setting.value()))
          ? "LogAppendTime"
          : "CreateTime";
    } catch (ClientException.Refused e) {
      return "CreateTime";
    }
  }
}

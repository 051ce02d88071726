package io.millrace.rest;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.internal.record.RecordAdmission;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.Receipt;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.ops.record.JsonRecords;
import io.millrace.ops.record.SchemaCoding;
import io.millrace.ops.text.Times;
import io.millrace.schema.SchemaId;
import io.millrace.schema.model.SchemaException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `POST /topics/{topic}/records`: records as `millrace produce -i jsonl` takes them. The body is
/// one record, an array of them, or one on each line. The status is 200 only if all are stored.
final class ProducePlain {
  private ProducePlain() {}

  static HttpReply produce(RestCall call) throws IOException, InterruptedException {
    call.allowParameters("schema");
    List<JsonRecords.Line> lines = read(call.request().text(), call.lease());
    TopicView topic = call.topicToWrite();
    SchemaCoding.Choice chosen = chosen(call, topic);
    List<NewRecord<byte[], byte[]>> records = new ArrayList<>(lines.size());
    for (JsonRecords.Line line : lines) {
      SchemaCoding.Choice value = chosen == null ? line.valueSchema() : chosen;
      try {
        records.add(
            SchemaCoding.encode(
                call.lease().schemas(), topic.name(), line.record(), line.keySchema(), value));
        call.lease().addRecordBytes(Sending.size(records.getLast()) - Sending.size(line.record()));
      } catch (SchemaException e) {
        throw new SchemaException("Record " + records.size() + ": " + e.getMessage(), e);
      }
    }
    return reply(Sending.all(call.client(), topic, records));
  }

  private static List<JsonRecords.Line> read(String body, UserClients.Lease lease)
      throws IOException {
    List<JsonRecords.Line> lines = new ArrayList<>();
    char[] chars = (body.startsWith("\uFEFF") ? body.substring(1) : body).toCharArray();
    try (JsonParser json = JsonInput.FACTORY.createParser(chars)) {
      for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
        boolean isOuterArray =
            token == JsonToken.END_ARRAY
                || (token == JsonToken.START_ARRAY
                    && json.getParsingContext().getNestingDepth() == 1);
        if (!isOuterArray) {
          int start = (int) json.currentTokenLocation().getCharOffset();
          json.skipChildren();
          Sending.collect(
              lines,
              line(
                  new String(chars, start, (int) json.currentLocation().getCharOffset() - start),
                  lines.size()));
          lease.addRecordBytes(
              (long) RecordAdmission.HEADER_BYTES * lines.getLast().record().headers().size());
        }
      }
    } catch (JsonProcessingException e) {
      throw JsonInput.malformed(e);
    }
    if (lines.isEmpty()) {
      throw JsonInput.invalid("it has no record, such as {\"key\":\"apple\",\"value\":\"red\"}");
    }
    return lines;
  }

  private static JsonRecords.Line line(String text, int index) {
    try {
      return JsonRecords.parse(text, Times.WEB_ZONE);
    } catch (IOException e) {
      throw JsonInput.invalid("record " + index + ": " + e.getMessage());
    }
  }

  private static SchemaCoding.@Nullable Choice chosen(RestCall call, TopicView topic)
      throws IOException {
    String schema = call.target().text("schema", "");
    if (schema.isEmpty()) {
      return null;
    }
    int id =
        schema.equals("latest")
            ? call.lease()
                .schemas()
                .registry()
                .version(SchemaCoding.subject(topic.name(), true), schema)
                .id()
            : call.target().number("schema", 0, 1, Integer.MAX_VALUE);
    return new SchemaCoding.Choice(SchemaId.of(id), "");
  }

  private static HttpReply reply(List<Sending.Result> results) {
    ObjectNode body = RestCall.object();
    ArrayNode records = JsonNodeFactory.instance.arrayNode();
    HttpError first = null;
    for (Sending.Result result : results) {
      switch (result) {
        case Sending.Result.Stored(Receipt receipt) ->
            records
                .addObject()
                .put("partition", receipt.partition())
                .put("offset", receipt.offset());
        case Sending.Result.Failed(HttpError error) -> {
          if (first == null) {
            first = error;
            body.put("error_code", error.code())
                .put("message", "Record " + records.size() + ": " + error.getMessage());
          }
          records.addObject().put("error_code", error.code()).put("message", error.getMessage());
        }
      }
    }
    return HttpReply.of(
        first == null ? HttpReply.OK : first.status(),
        HttpReply.JSON,
        body.set("records", records) + "\n");
  }
}

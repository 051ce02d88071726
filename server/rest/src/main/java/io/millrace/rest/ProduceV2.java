package io.millrace.rest;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.Receipt;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.schema.Registry;
import io.millrace.schema.SchemaId;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// `POST /topics/{topic}` of Confluent's REST Proxy, version 2. The content type says how keys and
/// values are written. As there, the status is 200 even if records have failed: each has its error.
final class ProduceV2 {
  static final String CONTENT_TYPE = "application/vnd.kafka.v2+json";

  private static final Map<String, Embedding> EMBEDDINGS =
      Map.of(
          CONTENT_TYPE,
          Embedding.BINARY,
          "application/vnd.kafka.binary.v2+json",
          Embedding.BINARY,
          "application/vnd.kafka.json.v2+json",
          Embedding.JSON,
          "application/vnd.kafka.avro.v2+json",
          Embedding.AVRO,
          "application/vnd.kafka.jsonschema.v2+json",
          Embedding.JSONSCHEMA,
          "application/vnd.kafka.protobuf.v2+json",
          Embedding.PROTOBUF);

  /// The keys or the values of a request.
  private static final class Side {
    final String name;
    @Nullable String schema;
    @Nullable Integer id;

    Side(String name) {
      this.name = name;
    }
  }

  private final RestCall call;
  private final Embedding embedding;
  private final Side keys = new Side("key");
  private final Side values = new Side("value");

  /// With keys and values as JSON.
  private final List<NewRecord<byte[], byte[]>> records = new ArrayList<>();

  private ProduceV2(RestCall call, Embedding embedding) {
    this.call = call;
    this.embedding = embedding;
  }

  static HttpReply produce(RestCall call) throws IOException, InterruptedException {
    Embedding embedding = EMBEDDINGS.get(call.request().contentType());
    if (embedding == null) {
      throw new HttpError(
          HttpReply.UNSUPPORTED_TYPE,
          "The Content-Type is '%s', but must be one of %s. Plain JSON goes to POST /topics/{topic}/records."
              .formatted(call.request().contentType(), new TreeSet<>(EMBEDDINGS.keySet())));
    }
    ProduceV2 request = new ProduceV2(call, embedding);
    request.read();
    return request.send();
  }

  private void read() throws IOException, InterruptedException {
    try (JsonParser json = JsonInput.FACTORY.createParser(call.request().text())) {
      json.nextToken();
      JsonInput.fields(
          json,
          "the body",
          name -> {
            switch (name) {
              case "key_schema" -> keys.schema = JsonInput.text(json, name);
              case "value_schema" -> values.schema = JsonInput.text(json, name);
              case "key_schema_id" -> keys.id = JsonInput.number(json, name);
              case "value_schema_id" -> values.id = JsonInput.number(json, name);
              case "records" -> {
                for (JsonInput.array(json, "\"records\""); JsonInput.nextItem(json); ) {
                  Sending.collect(records, new Fields().read(json));
                }
              }
              default ->
                  throw JsonInput.unknown(
                      name, "records, key_schema, key_schema_id, value_schema and value_schema_id");
            }
          });
      if (json.nextToken() != null || records.isEmpty()) {
        throw JsonInput.invalid("it must be one object whose \"records\" has at least one record");
      }
    } catch (JsonProcessingException e) {
      throw JsonInput.malformed(e);
    }
  }

  /// The fields of one record.
  private static final class Fields {
    byte @Nullable [] key;
    byte @Nullable [] value;
    @Nullable Integer partition;

    NewRecord<byte[], byte[]> read(JsonParser json) throws IOException {
      JsonInput.fields(
          json,
          "a record",
          name -> {
            switch (name) {
              case "key" -> key = JsonInput.raw(json);
              case "value" -> value = JsonInput.raw(json);
              case "partition" -> partition = JsonInput.number(json, name);
              default ->
                  throw JsonInput.unknown(
                      name,
                      "key, value and partition. Version 3 and POST /topics/{topic}/records take headers");
            }
          });
      return new NewRecord<>(key, value, List.of(), partition, null);
    }
  }

  private HttpReply send() throws IOException, InterruptedException {
    TopicView topic = call.topicToWrite();
    Integer inPath =
        call.variables().containsKey("partition") ? call.partition(topic).partition() : null;
    register(keys, topic, records.stream().anyMatch(each -> each.key() != null));
    register(values, topic, records.stream().anyMatch(each -> each.value() != null));
    List<NewRecord<byte[], byte[]>> encoded = new ArrayList<>(records.size());
    for (NewRecord<byte[], byte[]> record : records) {
      Integer partition = inPath == null ? record.partition() : inPath;
      if (partition != null && partition >= topic.partitions().size()) {
        throw new HttpError(40402, String.valueOf(topic.noPartition(partition).getMessage()));
      }
      encoded.add(
          new NewRecord<>(
              encode(keys, topic, record.key(), encoded.size()),
              encode(values, topic, record.value(), encoded.size()),
              List.of(),
              partition,
              null));
      call.lease().addRecordBytes(Sending.size(encoded.getLast()) - Sending.size(record));
    }
    return reply(Sending.all(call.client(), topic, encoded));
  }

  /// Finds the ID for a side that needs one.
  private void register(Side side, TopicView topic, boolean isUsed) throws IOException {
    Optional<SchemaType> type = embedding.schemaType();
    if (type.isEmpty() && (side.schema != null || side.id != null)) {
      throw JsonInput.invalid(
          "it names a schema, but its Content-Type is not that of Avro, Protobuf or JSON Schema");
    } else if (type.isPresent() && side.id == null && side.schema != null) {
      side.id =
          call.lease()
              .schemas()
              .registry()
              .register(
                  topic.name() + "-" + side.name,
                  Registry.request(type.get(), side.schema, List.of()));
    } else if (type.isPresent() && side.id == null && isUsed) {
      throw new HttpError(
          side.name.equals("key") ? 42201 : 42202,
          "The request has %1$ss, but neither %1$s_schema nor %1$s_schema_id."
              .formatted(side.name));
    }
  }

  private byte @Nullable [] encode(Side side, TopicView topic, byte @Nullable [] json, int index)
      throws IOException {
    if (json == null || side.id == null) {
      return json == null ? null : embedding.plain(json, side.name);
    }
    try {
      return call.lease()
          .schemas()
          .encode(topic.name() + "-" + side.name, SchemaId.of(side.id), "", json)
          .joined();
    } catch (SchemaException e) {
      throw new SchemaException(
          "The " + side.name + " of record " + index + " cannot be encoded: " + e.getMessage(), e);
    }
  }

  private HttpReply reply(List<Sending.Result> results) {
    ObjectNode body = RestCall.object();
    ArrayNode offsets = body.putArray("offsets");
    int status = HttpReply.OK;
    for (Sending.Result result : results) {
      switch (result) {
        case Sending.Result.Stored(Receipt receipt) ->
            offsets
                .addObject()
                .put("partition", receipt.partition())
                .put("offset", receipt.offset())
                .putNull("error_code")
                .putNull("error");
        case Sending.Result.Failed(HttpError error) -> {
          boolean isDenied = error.status() == HttpReply.FORBIDDEN;
          status = isDenied ? HttpReply.FORBIDDEN : status;
          int code =
              isDenied ? error.code() : error.status() == HttpReply.UNAVAILABLE ? 50003 : 50002;
          offsets
              .addObject()
              .putNull("partition")
              .putNull("offset")
              .put("error_code", code)
              .put("error", error.getMessage());
        }
      }
    }
    return HttpReply.of(
        status,
        CONTENT_TYPE,
        body.put("key_schema_id", keys.id).put("value_schema_id", values.id).toString());
  }
}

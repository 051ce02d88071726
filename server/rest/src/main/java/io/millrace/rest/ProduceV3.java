package io.millrace.rest;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.Receipt;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.schema.Registry;
import io.millrace.schema.SchemaId;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaType;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `POST /v3/clusters/{cluster}/topics/{topic}/records` of Confluent's REST Proxy. The body is any
/// number of JSON objects, one for each record, and so is the response. A chunked request may go on
/// for as long as it likes: before it is read further, all its records so far are answered.
final class ProduceV3 {
  /// The defaults of a schema can make records far larger than their part of the body.
  private static final int MAX_ADDED_BYTES = 256 << 10;

  private final UserClients.Lease lease;
  private final String clusterId;
  private final TopicView topic;
  private final OutputStream out;
  private final Sending sending;

  /// What is known of the responses to the records in flight.
  private final List<ObjectNode> responses = new ArrayList<>();

  /// The schemas that the records since the last responses have named.
  private final Map<String, Registry.Entry> schemas = new HashMap<>();

  /// By how much the records in flight exceed their JSON.
  private long addedBytes;

  /// Whether the body is still charged for a record that was read whole.
  private boolean hasWholeRecord;

  private ProduceV3(UserClients.Lease lease, String clusterId, TopicView topic, OutputStream out) {
    this.lease = lease;
    this.clusterId = clusterId;
    this.topic = topic;
    this.out = out;
    this.sending = new Sending(lease.client(), topic);
  }

  static HttpReply produce(RestCall call) throws IOException, InterruptedException {
    String clusterId = call.lease().clusterId();
    if (!call.variable("cluster").equals(clusterId)) {
      throw new HttpError(
          HttpReply.NOT_FOUND,
          "This is cluster %s, not '%s'.".formatted(clusterId, call.variable("cluster")));
    }
    TopicView topic = call.topicToWrite();
    boolean isStream = call.request().headers().containsKey("transfer-encoding");
    InputStream body =
        isStream
            ? call.request().body().stream()
            : new ByteArrayInputStream(call.request().body().bytes());
    HttpReply.Content content =
        out -> {
          try (UserClients.Lease lease = call.leases().get()) {
            new ProduceV3(lease, clusterId, topic, out).run(body);
          }
        };
    return isStream
        ? HttpReply.longLived(HttpReply.JSON, content)
        : HttpReply.stream(HttpReply.JSON, content);
  }

  private void run(InputStream body) throws IOException {
    InputStream answering =
        new FilterInputStream(body) {
          @Override
          public int read(byte[] bytes, int from, int length) throws IOException {
            if (body.available() == 0 || responses.size() >= Sending.MAX_RECORDS / 2) {
              answer();
              if (hasWholeRecord) {
                // Records take memory until they are acknowledged.
                body.mark(0);
                hasWholeRecord = false;
              }
            }
            return body.read(bytes, from, length);
          }
        };
    // The parser would wait for four bytes to detect the encoding of a stream.
    try (JsonParser json =
        JsonInput.FACTORY.createParser(
            new InputStreamReader(answering, StandardCharsets.UTF_8.newDecoder()))) {
      while (json.nextToken() != null) {
        byte[] record = JsonInput.raw(json);
        hasWholeRecord = true;
        send(record == null ? new byte[0] : record);
        if (addedBytes > MAX_ADDED_BYTES) {
          answer();
        }
      }
    } catch (JsonProcessingException e) {
      fail(JsonInput.malformed(e));
    } catch (CharacterCodingException e) {
      fail(new HttpError(HttpReply.BAD_REQUEST, "The request body is not UTF-8."));
    } catch (HttpError e) {
      fail(e);
    }
    answer();
  }

  private void send(byte[] text) throws IOException {
    try (JsonParser json = JsonInput.FACTORY.createParser(text)) {
      json.nextToken();
      RecordV3 record = RecordV3.read(json);
      ObjectNode response = RestCall.object().put("timestamp", record.time.toString());
      NewRecord<byte[], byte[]> encoded =
          new NewRecord<>(
              encode(record.key, response),
              encode(record.value, response),
              record.headers,
              record.partition,
              record.time);
      responses.add(response);
      addedBytes += Math.max(0, Sending.size(encoded) - text.length);
      sending.send(encoded);
    } catch (HttpError | SchemaException | ClientException e) {
      fail(e);
    }
  }

  private void fail(Exception reason) {
    responses.add(RestCall.object());
    sending.fail(reason);
  }

  /// Returns the bytes of a key or value, and describes it in the response.
  private byte @Nullable [] encode(RecordV3.Data data, ObjectNode response) throws IOException {
    if (data.json == null) {
      return null;
    }
    ObjectNode shown = response.putObject(data.name);
    byte[] bytes;
    if (data.type != null && data.type.schemaType().isEmpty()) {
      if (data.namesSchema()) {
        throw JsonInput.invalid(
            "a " + data.name + " of type " + data.type + " cannot have a schema");
      }
      bytes = data.type.plain(data.json, "data");
      shown.put("type", data.type.name());
    } else {
      String subject = data.subject(topic.name());
      Registry.Entry schema = schema(data, subject);
      bytes = lease.schemas().encode(subject, SchemaId.of(schema.id()), "", data.json).joined();
      shown.put("type", schema.type().equals("JSON") ? Embedding.JSONSCHEMA.name() : schema.type());
      shown
          .put("subject", subject)
          .put("schema_id", schema.id())
          .put("schema_version", schema.version());
    }
    shown.put("size", bytes.length);
    return bytes;
  }

  private Registry.Entry schema(RecordV3.Data data, String subject) throws IOException {
    String key = Arrays.asList(subject, data.id, data.version, data.type, data.schema).toString();
    Registry.Entry known = schemas.get(key);
    if (known != null) {
      return known;
    }
    Registry registry = lease.schemas().registry();
    if (data.schema != null) {
      ObjectNode request = Registry.request(data.schemaType(), data.schema, List.of());
      var _ = registry.register(subject, request);
      known = registry.lookUp(subject, request);
    } else if (data.id != null) {
      Registry.Entry byId = registry.byId(SchemaId.of(data.id), subject);
      known =
          registry.lookUp(
              subject,
              Registry.request(SchemaType.valueOf(byId.type()), byId.text(), byId.references()));
    } else {
      known = registry.version(subject, data.version == null ? "latest" : data.version.toString());
    }
    schemas.put(key, known);
    return known;
  }

  /// Waits for the records in flight, and writes their responses.
  private void answer() throws IOException {
    lease.checkUser();
    List<Sending.Result> results;
    try {
      results = sending.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the server stops");
    }
    for (int i = 0; i < results.size(); i++) {
      ObjectNode response =
          switch (results.get(i)) {
            case Sending.Result.Stored(Receipt receipt) ->
                RestCall.object()
                    .put("error_code", HttpReply.OK)
                    .put("cluster_id", clusterId)
                    .put("topic_name", topic.name())
                    .put("partition_id", receipt.partition())
                    .put("offset", receipt.offset())
                    .setAll(responses.get(i));
            case Sending.Result.Failed(HttpError error) ->
                RestCall.object()
                    .put(
                        "error_code",
                        error.status() == HttpReply.UNPROCESSABLE
                            ? HttpReply.BAD_REQUEST
                            : error.code())
                    .put("message", error.getMessage());
          };
      out.write((response + "\r\n").getBytes(StandardCharsets.UTF_8));
    }
    responses.clear();
    schemas.clear();
    addedBytes = 0;
    out.flush();
  }
}

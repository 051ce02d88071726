package io.millrace.interop.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.Client;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.admin.SettingsOf;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.Web;
import io.millrace.nodes.FreePorts;
import java.io.ByteArrayInputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Records, queues and validation over HTTP, against a real process.
@Timeout(600)
@Tag("interop")
final class HttpRecordsTest {
  private static final int PORT = FreePorts.next();
  private static final Web WEB = new Web(PORT);
  private static final String AVRO =
      "{'type':'record','name':'R','fields':[{'name':'a','type':'string'}]}";

  @RegisterExtension
  static final BrokerProcessExtension BROKER =
      BrokerProcessExtension.with("http.listeners", "http://127.0.0.1:" + PORT);

  @Test
  void recordsAreReadByCursorFilterAndKey() throws Exception {
    assertThat(
            WEB.post(
                "/topics/plain/records",
                "[{'key':'a/b','value':{'n':1}},{'key':'c','value':'x'}]\n{'key':'a/b','value':{'n':2}}"))
        .startsWith("200")
        .contains("'offset':2");
    assertThat(WEB.get("/topics/plain/records?limit=1"))
        .contains("'value':{'n':1}", "'cursor':'0:1'", "'hasMore':true");
    assertThat(WEB.get("/topics/plain/records?cursor=0:1&where=value.n%3E1"))
        .contains("{'n':2}", "'cursor':'0:3'")
        .doesNotContain("'x'");
    assertThat(WEB.get("/topics/plain/keys/a%2Fb")).contains("'offset':2");
    assertThat(WEB.post("/topics/plain/records", "{'key':'a/b','value':null}")).startsWith("200");
    assertThat(WEB.get("/topics/plain/keys/a%2Fb")).startsWith("404").contains("tombstone");
    assertThat(WEB.get("/topics/plain/records?limt=1")).startsWith("400").contains("limt");
    assertThat(WEB.get("/topics/plain/records?cursor=0:99")).startsWith("409");
    assertThat(WEB.get("/topics/missing/records")).startsWith("404");
    assertThat(WEB.post("/topics/plain/records", "{'value':")).startsWith("400");
    assertThat(WEB.post("/topics/plain/records", "{'value':1}", "Origin", "http://other.example"))
        .startsWith("403");
    try (Stream<String> events =
        WEB.http()
            .send(
                WEB.request("/topics/plain/events", "Last-Event-ID", "0:1").build(),
                HttpResponse.BodyHandlers.ofLines())
            .body()) {
      assertThat(events.filter(line -> line.startsWith("data:")).findFirst().orElseThrow())
          .contains("\"offset\":1");
    }
  }

  @Test
  void confluentsVersionsTwoAndThree() throws Exception {
    String body =
        "{'value_schema':'" + AVRO.replace("'", "\\'") + "','records':[{'value':{'a':'one'}}]}";
    assertThat(
            WEB.post("/topics/proxy", body, "Content-Type", "application/vnd.kafka.avro.v2+json"))
        .startsWith("200 {'offsets':[{'partition':0,'offset':0,'error_code':null");
    String path =
        "/v3/clusters/"
            + Web.find("'cluster_id':'([^']+)'", WEB.get("/v3/clusters"))
            + "/topics/proxy/records";
    byte[] three =
        "{'value':{'data':{'a':'two'}}} {'value':{'data':{'b':1}}} {'value':{'type':'BINARY','data':'AQ=='}}"
            .replace('\'', '"')
            .getBytes(StandardCharsets.UTF_8);
    // A body of unknown length is sent in chunks.
    HttpRequest chunked =
        WEB.request(path)
            .POST(HttpRequest.BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(three)))
            .build();
    assertThat(
            WEB.http()
                .send(chunked, HttpResponse.BodyHandlers.ofString())
                .body()
                .lines()
                .map(line -> Web.find("\"error_code\":(\\d+)", line)))
        .containsExactly("200", "400", "200");
    assertThat(WEB.get("/topics/proxy/records"))
        .contains("'value':{'a':'one'},'valueSchema':", "'value':{'a':'two'}");
  }

  @Test
  void aQueueDeliversUntilItIsAcknowledged() throws Exception {
    try (Client client = Client.connect(BROKER.bootstrap())) {
      client
          .admin()
          .settings()
          .change(
              SettingsOf.GROUP,
              "workers",
              Map.of("share.auto.offset.reset", Optional.of("earliest")));
    }
    assertThat(WEB.post("/topics/jobs/records", "{'value':'job'}")).startsWith("200");
    String first =
        Web.find("'receipt':'([^']+)'", WEB.post("/queues/workers/receive?topic=jobs&wait=60", ""));
    assertThat(WEB.post("/queues/workers/acknowledge", "{'release':['" + first + "']}"))
        .startsWith("200");
    String again = WEB.post("/queues/workers/receive?topic=jobs&wait=60", "");
    assertThat(again).contains("'deliveryCount':2");
    assertThat(WEB.post("/queues/workers/acknowledge", "{'accept':['" + first + "']}"))
        .startsWith("409");
    assertThat(
            WEB.post(
                "/queues/workers/acknowledge",
                "{'accept':['" + Web.find("'receipt':'([^']+)'", again) + "']}"))
        .isEqualTo("200 {'acknowledged':1}");
    assertThat(WEB.post("/queues/workers/receive?topic=jobs", "")).isEqualTo("200 {'records':[]}");
  }

  @Test
  void theBrokerNamesTheRecordThatBreaksItsSchema() throws Exception {
    int id =
        Integer.parseInt(
            Web.find(
                "'id':(\\d+)",
                WEB.post("/subjects/checked-value/versions", Web.schema("AVRO", AVRO))));
    int other =
        Integer.parseInt(
            Web.find(
                "'id':(\\d+)",
                WEB.post("/subjects/other-value/versions", Web.schema("AVRO", "'long'"))));
    try (Client client = Client.connect(BROKER.bootstrap());
        var producer =
            new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", BROKER.bootstrap()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
      client.admin().topics().create(NewTopic.of("checked"));
      client
          .admin()
          .settings()
          .change(
              SettingsOf.TOPIC, "checked", Map.of("value.schema.validation", Optional.of("full")));
      Map<String, byte[]> bad =
          Map.of(
              "has no schema ID",
              new byte[] {'x'},
              "the registry lacks",
              value(999, 0),
              "no version of subject 'checked-value'",
              value(other, 0),
              "field a needs 3 bytes",
              value(id, 6));
      bad.forEach(
          (reason, value) ->
              assertThatThrownBy(() -> producer.send(new ProducerRecord<>("checked", value)).get())
                  .hasCauseInstanceOf(InvalidRecordException.class)
                  .hasMessageContaining(reason));
      assertThat(producer.send(new ProducerRecord<>("checked", value(id, 0))).get().offset())
          .isZero();
      assertThat(
              producer.send(new ProducerRecord<>("checked", new byte[] {1}, null)).get().offset())
          .isOne();
    }
    assertThat(
            WEB.post(
                "/topics/checked/records",
                "[{'value':'bare'},{'value':{'a':'x'},'valueSchema':" + id + "}]"))
        .startsWith("422")
        .contains("Record 0", "'offset':2");
    assertThat(WEB.post("/topics/_schemas/records", "{'key':'k','value':'v'}"))
        .contains("only the built-in schema registry");
  }

  private static byte[] value(int id, int payload) {
    return ByteBuffer.allocate(6).put((byte) 0).putInt(id).put((byte) payload).array();
  }

  @Test
  void aBodyBeyondTheLimitIsRefused() throws Exception {
    assertThat(WEB.post("/topics/plain/records", " ".repeat((16 << 20) + 1)))
        .startsWith("413")
        .contains("http.max.request.bytes");
  }
}

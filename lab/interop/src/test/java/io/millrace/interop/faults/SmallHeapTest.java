package io.millrace.interop.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.peer.Repository;
import io.millrace.interop.Web;
import io.millrace.nodes.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A broker with a heap of 64 MB validates and shows records that are small on the wire and huge in
/// memory, several at a time, and serves wide topics.
@Timeout(600)
@Tag("interop")
final class SmallHeapTest {
  private static final int PORT = FreePorts.next();
  private static final String BOOTSTRAP = "127.0.0.1:" + FreePorts.next();
  private static final Web WEB = new Web(PORT);
  private static final String[] CHANGE = {"X-Millrace-Console", "1"};
  private static final String BUSY = "reads as many large records over HTTP as its heap allows";
  private static final String UNREAD = "Other clients have yet to read";
  private static final int AT_ONCE = 6;

  @TempDir static Path folder;
  private static Process node;

  @BeforeAll
  static void start() throws IOException {
    node =
        new ProcessBuilder(
                Repository.find().launcher().toString(),
                "server",
                "--heap",
                "64m",
                "--data",
                folder.resolve("data").toString(),
                "--set",
                "listeners=PLAINTEXT://" + BOOTSTRAP,
                "--set",
                "log.cleaner.backoff.ms=1000",
                "--set",
                "http.listeners=http://127.0.0.1:" + PORT)
            .redirectError(folder.resolve("log").toFile())
            .start();
    assertThat(node.inputReader(UTF_8).readLine()).contains("is ready");
  }

  @AfterEach
  void theHeapWasEnough() throws IOException {
    assertThat(Files.readString(folder.resolve("log"))).doesNotContain("OutOfMemory");
    assertThat(node.isAlive()).isTrue();
  }

  @AfterAll
  static void stop() throws InterruptedException {
    node.destroyForcibly().waitFor();
  }

  /// Returns the ID.
  private static int register(String topic, String type, String schema) throws Exception {
    return Integer.parseInt(
        Web.find(
            "'id':(\\d+)",
            WEB.post("/subjects/" + topic + "-value/versions", Web.schema(type, schema))));
  }

  private static ProducerRecord<byte[], byte[]> record(String topic, int id, byte[] payload) {
    return new ProducerRecord<>(
        topic,
        ByteBuffer.allocate(5 + payload.length).put((byte) 0).putInt(id).put(payload).array());
  }

  private static byte[] list(String item, int count) {
    return ("[" + String.join(",", Collections.nCopies(count, item)) + "]").getBytes(UTF_8);
  }

  /// Returns `stored`, or why not.
  private static String send(ProducerRecord<byte[], byte[]> record) throws InterruptedException {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            BOOTSTRAP,
            "compression.type",
            "zstd",
            "max.request.size",
            32 << 20);
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      producer.send(record).get();
      return "stored";
    } catch (ExecutionException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private static List<String> atOnce(Callable<String> call) throws Exception {
    // On a slow machine, a request may wait for the others' memory until it is told to try again.
    Callable<String> patient =
        () -> {
          String result = call.call();
          for (int retry = 0;
              retry < AT_ONCE && (result.contains(BUSY) || result.contains(UNREAD));
              retry++) {
            Thread.sleep(1000); // as Retry-After says

            result = call.call();
          }
          return result;
        };
    return crowd(AT_ONCE, patient).stream()
        .map(result -> result.substring(0, Math.min(500, result.length())))
        .toList();
  }

  @Test
  void validation() throws Exception {
    int id =
        register("checked", "JSON", "{'items':{'required':['a','b','c'],'not':{'type':'null'}}}");
    WEB.post("/api/create-topic?topic=checked", "", CHANGE);
    WEB.post("/api/set?topic=checked&name=value.schema.validation&value=full", "", CHANGE);

    assertThat(
            atOnce(
                () -> send(record("checked", id, list("{\"a\":1,\"b\":\"C\",\"c\":2}", 25_000)))))
        .containsOnly("stored");
    assertThat(atOnce(() -> send(record("checked", id, list("{}", 50_000)))))
        .allMatch(each -> each.contains("required property"));
    for (int count : new int[] {300_000, 5_000_000}) {
      byte[] payload = list("{}", count);
      assertThat(atOnce(() -> send(record("checked", id, payload))))
          .allMatch(each -> each.contains("KiB of memory"));
    }
  }

  @Test
  void compaction() throws Exception {
    var huge = new ProducerRecord<>("keyed", 0, new byte[1], new byte[30_000_000]);
    var small = new ProducerRecord<>("keyed", 0, new byte[1], new byte[1]);
    assertThat(send(huge)).isEqualTo("stored");
    WEB.post("/api/set?topic=keyed&name=segment.ms&value=1", "", CHANGE);
    WEB.post("/api/set?topic=keyed&name=cleanup.policy&value=compact", "", CHANGE);
    while (node.isAlive()
        && !Files.readString(folder.resolve("log")).contains("keyed-0 is not compacted any more")) {
      assertThat(send(small)).isEqualTo("stored");
      Thread.sleep(500);
    }
    assertThat(send(huge)).contains("--heap");
  }

  @Test
  void hugeBatches() throws Exception {
    WEB.post("/api/create-topic?topic=batches", "", CHANGE);
    WEB.post("/api/set?topic=batches&name=max.message.bytes&value=50000000", "", CHANGE);
    byte[] noise = new byte[12_000_000];
    new Random(1).nextBytes(noise);
    assertThat(send(new ProducerRecord<>("batches", 0, new byte[1], noise))).isEqualTo("stored");
    var partition = new TopicPartition("batches", 0);
    Callable<String> search =
        () -> {
          try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", BOOTSTRAP))) {
            var found = admin.listOffsets(Map.of(partition, OffsetSpec.forTimestamp(1)));
            return "at " + found.partitionResult(partition).get().offset();
          }
        };
    assertThat(crowd(12, search)).containsOnly("at 0");

    WEB.post("/api/set?topic=batches&name=segment.ms&value=1", "", CHANGE);
    WEB.post("/api/set?topic=batches&name=cleanup.policy&value=compact", "", CHANGE);
    var small = new ProducerRecord<>("batches", 0, new byte[1], new byte[1]);
    while (node.isAlive()
        && !Files.readString(folder.resolve("log")).contains("a compacted topic allows")) {
      assertThat(send(small)).isEqualTo("stored");
      Thread.sleep(500);
    }
  }

  @Test
  void reading() throws Exception {
    int nulls = register("nulls", "AVRO", "{'type':'array','items':'null'}");
    int messages =
        register("messages", "PROTOBUF", "syntax='proto3'; message M {repeated M ms=1;}");
    ProducerRecord<byte[], byte[]> headers = new ProducerRecord<>("headers", new byte[0]);
    IntStream.range(0, 400_000).forEach(_ -> headers.headers().add("", null));
    for (ProducerRecord<byte[], byte[]> record :
        List.of(
            record("nulls", nulls, HexFormat.of().parseHex("80ea3000")),
            record("nulls", nulls, HexFormat.of().parseHex("80a8d6b90700")),
            record("messages", messages, HexFormat.of().parseHex("00" + "0a00".repeat(400_000))),
            new ProducerRecord<byte[], byte[]>("objects", list("{}", 300_000)),
            new ProducerRecord<byte[], byte[]>("controls", new byte[1_000_000]),
            new ProducerRecord<byte[], byte[]>("zeros", new byte[30_000_000]),
            headers)) {
      assertThat(send(record)).isEqualTo("stored");
    }
    for (String topic : List.of("nulls", "messages", "objects", "controls")) {
      assertThat(atOnce(() -> WEB.get("/topics/" + topic + "/records")))
          .as(topic)
          .allMatch(each -> each.contains("'offset':0"));
      assertThat(atOnce(() -> WEB.post("/api/page?topic=" + topic, "", CHANGE)))
          .as(topic)
          .noneMatch(each -> each.contains("'error'"));
    }
    assertThat(atOnce(() -> WEB.get("/topics/objects/records?where=value.a")))
        .allMatch(each -> each.contains("objects-0@0 cannot be searched"));
    for (String topic : List.of("zeros", "headers")) {
      assertThat(atOnce(() -> WEB.get("/topics/" + topic + "/records")))
          .allMatch(each -> each.contains("millrace consume"));
      assertThat(WEB.post("/api/page?topic=" + topic, "", CHANGE)).contains("millrace consume");
    }
  }

  @Test
  void readsThatEndWithinACompressedBatchLeakNoNativeMemory() throws Exception {
    assertThat(send(new ProducerRecord<>("partly", list("{}", 30_000)))).isEqualTo("stored");
    long beforeKib = 0;
    for (int i = 0; i < 1_000; i++) {
      beforeKib = i == 200 ? residentKib() : beforeKib;
      assertThat(WEB.get("/topics/partly/records?limit=1")).startsWith("200");
    }
    // Each leaked context would have more than the 90 KB of the record.
    assertThat(residentKib() - beforeKib).isLessThan(800 * 45);
  }

  private static long residentKib() throws IOException {
    Process ps = new ProcessBuilder("ps", "-o", "rss=", "-p", String.valueOf(node.pid())).start();
    return Long.parseLong(ps.inputReader(UTF_8).readLine().strip());
  }

  private static List<String> crowd(int count, Callable<String> call) throws Exception {
    List<String> results = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(count)) {
      for (Future<String> each : threads.invokeAll(Collections.nCopies(count, call))) {
        results.add(each.get());
      }
    }
    return results;
  }

  @Test
  void allAdmittedReadersPageThroughRecordsThatAreJustSmall() throws Exception {
    WEB.post("/api/create-topic?topic=pages&partitions=4", "", CHANGE);
    for (int i = 0; i < 100; i++) {
      String record = "{'partition':%d,'value':'%s'}".formatted(i % 4, "x".repeat(120_000));
      assertThat(WEB.post("/topics/pages/records", record)).startsWith("200");
    }
    assertThat(
            crowd(
                16, () -> WEB.post("/api/page?topic=pages", "", CHANGE).lines().toList().getLast()))
        .containsOnly("{'done':true}");
  }

  @Test
  void writing() throws Exception {
    register(
        "filled",
        "AVRO",
        "{'type':'record','name':'R','fields':[{'name':'a','type':'string','default':'"
            + "x".repeat(100_000)
            + "'}]}");
    assertThat(WEB.post("/topics/filled/records?schema=latest", "{'value':{}}".repeat(10_000)))
        .startsWith("413");
    assertThat(WEB.post("/topics/filled/records", "{'value':'" + "x".repeat(15_000_000) + "'}"))
        .startsWith("413");
    assertThat(
            WEB.post(
                "/topics/filled/records",
                ("{'value':1,'headers':{" + "'':0,".repeat(30_000) + "'':0}}").repeat(25)))
        .startsWith("413");
  }

  @Test
  void manyTopicsAndPartitionsTakeFewRequests() throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", BOOTSTRAP))) {
      admin
          .createTopics(
              IntStream.range(0, 200)
                  .mapToObj(i -> new NewTopic("t" + i, i == 0 ? 1000 : 1, (short) 1))
                  .toList())
          .all()
          .get();
    }
    assertThat(
            WEB.post(
                "/topics/t0/records", "{'value':'a','partition':999}{'value':'b','partition':999}"))
        .startsWith("200");
    assertThat(crowd(100, () -> WEB.get("/api/partitions?topic=t0").lines().toList().getLast()))
        .anyMatch(last -> last.contains("999"))
        .allMatch(last -> last.contains("999") || last.contains("is busy"));
    long before = requests();

    assertThat(WEB.get("/api/topics")).contains("'t199'");
    String cursor = Web.find("'cursor':'([^']+)'", WEB.get("/topics/t0/records?limit=1"));
    assertThat(WEB.get("/topics/t0/records?cursor=" + cursor))
        .contains("'value':'b'")
        .doesNotContain("'value':'a'");
    String plain =
        IntStream.range(0, 1000)
            .mapToObj(i -> i + "%3A" + i / 999)
            .collect(Collectors.joining("%2C"));
    assertThat(WEB.get("/topics/t0/records?cursor=" + plain))
        .contains("'value':'b'")
        .doesNotContain("'value':'a'");
    assertThat(WEB.post("/api/trim?topic=t0&before=end", "", CHANGE)).contains("'records':2");

    assertThat(requests() - before).isBetween(1L, 100L);
  }

  private static long requests() throws Exception {
    return WEB.get("/metrics")
        .lines()
        .filter(line -> line.startsWith("kafka_network_requestmetrics_requests_total"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }
}

package io.millrace.interop.tables;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.bench.BrokerKind;
import io.millrace.bench.peer.Repository;
import io.millrace.client.Client;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.internal.access.Machinery;
import io.millrace.client.record.Format;
import io.millrace.client.record.NewRecord;
import io.millrace.formats.ClusterRegistry;
import io.millrace.interop.KafkaJs;
import io.millrace.interop.Shell;
import io.millrace.interop.Web;
import io.millrace.interop.tables.SchemaChanges.History;
import io.millrace.interop.tables.SchemaChanges.Step;
import io.millrace.nodes.FreePorts;
import io.millrace.nodes.NodeProcess;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.DescribeTablesResponse.DescribedTable;
import io.millrace.schema.Registry;
import io.millrace.schema.SchemaId;
import io.millrace.schema.Schemas;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Apache Spark and icebird, which shares no code with the writer, read what `millrace consume`
/// reads. Spark starts once, so all its queries run before the tests.
@Tag("integrations")
@Timeout(900)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before all tests
final class TableReadersTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  private static final List<History> HISTORIES =
      List.of(SchemaChanges.AVRO, SchemaChanges.PROTOBUF, SchemaChanges.JSON);

  private static final String ALL = "select * from topics.%s order by kafka.offset";
  private static final String TYPES =
      "select price, ratio, day, at, clock from topics.types order by kafka.offset";
  private static final String DAYS =
      "select count(*) n, count(distinct kafka.timestamp) times from topics.days";
  private static final String BAD =
      "select string(kafka.value) value, kafka.error from topics.days where kafka.error is not null";
  private static final String WRITE = "delete from topics.json";
  private static final String TABLES = "show tables in topics";

  /// Each has rows, and must not open the file that is missing.
  private static final List<String> PRUNED =
      List.of(
          "select id from topics.pruned where id > 100",
          "select id from topics.pruned where name = 'zebra, with more than sixteen characters'",
          "select id from topics.pruned where kafka.offset >= 1",
          "select id from topics.pruned where kafka.timestamp >= '2026-01-02'");

  private static final String UNPRUNED = "select id from topics.pruned where id > 0";

  private static final List<String> FILTERS =
      List.of(
          "avro where id >= 6",
          "avro where id = 5000000000",
          "avro where price < 2",
          "avro where name like 'B%'",
          "avro where name is null",
          "avro where pay.long = 12",
          "proto where big = 77",
          "json where to.zip = 150",
          "types where price = -1.25",
          "types where price < -2",
          "types where isnan(ratio)",
          "types where ratio > 0",
          "types where day = '1970-01-02'",
          "days where kafka.timestamp < '1990-01-01'");

  private final Web web = new Web(FreePorts.next());
  private NodeProcess node;
  private Shell shell;
  private Client client;
  private Map<String, List<String>> answers;
  private String earlier;

  @BeforeAll
  void fillAndQuery(@TempDir Path folder) throws Exception {
    node =
        BrokerKind.MILLRACE_FSYNC.create(
            Repository.find(),
            folder.resolve("node"),
            Map.of(
                "http.listeners", "http://127.0.0.1:" + web.port(),
                "remote.storage.url", "file:" + folder.resolve("store")));
    node.start();
    shell = new Shell(folder, node.bootstrap());
    client = Client.connect(node.bootstrap());
    List<String> queries = new ArrayList<>(List.of(TYPES, DAYS, BAD, WRITE, TABLES, UNPRUNED));
    for (History history : HISTORIES) {
      fill(history);
      queries.add(ALL.formatted(history.topic()));
    }
    fill(SchemaChanges.TYPES);
    fillWithDays();
    fillAndLoseAFile(folder);
    queries.addAll(PRUNED);
    for (String filter : FILTERS) {
      queries.addAll(List.of(pushed(filter), scanned(filter)));
    }
    JsonNode first = metadata("avro").path("snapshots").path(1);
    earlier =
        "select * from topics.avro version as of %d order by id"
            .formatted(first.path("snapshot-id").asLong());
    queries.addAll(List.of(earlier, asOf(first)));
    answers = Spark.query(shell, "http://127.0.0.1:" + web.port() + "/iceberg", queries);
  }

  @AfterAll
  void stop() throws IOException {
    try (NodeProcess _ = node) {
      client.close();
    }
  }

  private static String pushed(String filter) {
    return "select kafka.offset from topics." + filter + " order by 1";
  }

  /// No filter passes a limit.
  private static String scanned(String filter) {
    return pushed(filter).replaceFirst("topics\\.(\\w+)", "(select * from topics.$1 limit 1000)");
  }

  private static String asOf(JsonNode snapshot) {
    return "select * from topics.avro timestamp as of '%s' order by id"
        .formatted(Instant.ofEpochMilli(snapshot.path("timestamp-ms").asLong()));
  }

  private JsonNode metadata(String table) throws Exception {
    return JSON.readTree(
            web.send("GET", "/iceberg/v1/namespaces/topics/tables/" + table, "").body())
        .path("metadata");
  }

  private void create(String topic) {
    client
        .admin()
        .topics()
        .create(
            new NewTopic(
                topic,
                1,
                1,
                Map.of(
                    "table.enable",
                    "true",
                    "table.commit.interval.ms",
                    "100",
                    "retention.ms",
                    "-1")));
  }

  private byte[] encode(History history, Step step) throws IOException {
    Registry registry = ClusterRegistry.of(client);
    String subject = history.topic() + "-value";
    registry.call(
        "PUT", "/config/" + subject, JSON.createObjectNode().put("compatibility", "NONE"));
    int id =
        registry.register(
            subject, Registry.request(history.type(), step.schema().replace('\'', '"'), List.of()));
    byte[] record = step.record().replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    return new Schemas(registry).encode(subject, SchemaId.of(id), "", record).joined();
  }

  private void send(String topic, byte[] value, Instant time) {
    var _ =
        client
            .topic(topic, Format.text(), Format.bytes())
            .send(NewRecord.of("k", value).withTime(time));
  }

  /// Each record gets a commit, so that files with all schemas are merged, and some are not.
  private void fill(History history) throws Exception {
    create(history.topic());
    long rows = 0;
    for (Step step : history.steps()) {
      send(history.topic(), encode(history, step), Instant.now());
      long expected = ++rows;
      await(history.topic(), table -> table.rows() == expected);
    }
  }

  private DescribedTable await(String topic, Predicate<DescribedTable> isDone) throws Exception {
    while (true) {
      List<DescribedTable> tables =
          new ClusterOperations(Machinery.of(client)).tables().describe(topic);
      assertThat(tables).allMatch(each -> each.problem().isEmpty());
      if (!tables.isEmpty() && isDone.test(tables.getFirst())) {
        return tables.getFirst();
      }
      Thread.sleep(50);
    }
  }

  /// More days than may have open files, and a record that is not Avro.
  private void fillWithDays() throws Exception {
    client.admin().topics().create(new NewTopic("days", 1, 1, Map.of("retention.ms", "-1")));
    History days = new History("days", SchemaChanges.AVRO.type(), List.of());
    byte[] value = encode(days, SchemaChanges.AVRO.steps().getFirst());
    for (int year = 1980; year < 2000; year++) {
      send("days", value, Instant.parse(year + "-06-01T12:00:00Z"));
    }
    send("days", "plain".getBytes(StandardCharsets.UTF_8), Instant.parse("2001-06-01T12:00:00Z"));
    shell.run("millrace topic set days table.enable=true").good();
    await("days", table -> table.rows() == 21);
  }

  private void fillAndLoseAFile(Path folder) throws Exception {
    create("pruned");
    History pruned = new History("pruned", SchemaChanges.AVRO.type(), List.of());
    String schema = SchemaChanges.AVRO.steps().get(3).schema();
    send(
        "pruned",
        encode(pruned, new Step(schema, "{'id':1,'name':'ant'}", Map.of())),
        Instant.parse("2026-01-01T00:00:00Z"));
    await("pruned", table -> table.rows() == 1);
    try (var files = Files.walk(folder.resolve("store/tables"))) {
      Files.delete(
          files
              .filter(each -> each.toString().matches(".*/pruned-.*parquet"))
              .findFirst()
              .orElseThrow());
    }
    send(
        "pruned",
        encode(
            pruned,
            new Step(
                schema, "{'id':200,'name':'zebra, with more than sixteen characters'}", Map.of())),
        Instant.parse("2026-01-02T00:00:00Z"));
    await("pruned", table -> table.rows() == 2);
  }

  private List<String> answer(String query) {
    return Objects.requireNonNull(answers.get(query));
  }

  /// The values that are not null, by path. Protobuf's JSON has large numbers as text.
  private static void flatten(
      JsonNode value,
      String field,
      String path,
      Map<String, String> columns,
      Map<String, String> leaves) {
    if (value.isObject()) {
      for (var each : value.properties()) {
        String inner = field + "/" + each.getKey();
        flatten(
            each.getValue(),
            inner,
            path + "/" + columns.getOrDefault(inner, each.getKey()),
            columns,
            leaves);
      }
    } else if (value.isArray()) {
      for (int i = 0; i < value.size(); i++) {
        flatten(value.get(i), field, path + "/" + i, columns, leaves);
      }
    } else if (!value.isNull()) {
      leaves.put(
          path,
          value.isNumber()
              ? new BigDecimal(value.asText()).stripTrailingZeros().toPlainString()
              : value.asText());
    }
  }

  private List<Map<String, String>> consumed(History history) throws Exception {
    List<Map<String, String>> records = new ArrayList<>();
    for (String line :
        shell
            .run("millrace consume " + history.topic() + " --decode auto -o jsonl")
            .good()
            .lines()
            .toList()) {
      JsonNode record = JSON.readTree(line);
      Map<String, String> leaves = new TreeMap<>();
      flatten(record.path("value"), "", "", history.steps().get(records.size()).columns(), leaves);
      leaves.put(
          "place",
          record.path("partition")
              + "@"
              + record.path("offset")
              + " "
              + Instant.parse(record.path("time").asText()));
      records.add(leaves);
    }
    assertThat(records).hasSize(11);
    return records;
  }

  private static List<Map<String, String>> rows(List<String> lines) throws IOException {
    List<Map<String, String>> rows = new ArrayList<>();
    for (String line : lines) {
      assertThat(line).startsWith("{");
      JsonNode row = JSON.readTree(line);
      JsonNode kafka = row.path("kafka");
      Map<String, String> leaves = new TreeMap<>();
      flatten(row, "", "", Map.of(), leaves);
      leaves.keySet().removeIf(path -> path.startsWith("/kafka/"));
      leaves.put(
          "place",
          kafka.path("partition")
              + "@"
              + kafka.path("offset")
              + " "
              + Instant.parse(kafka.path("timestamp").asText()));
      rows.add(leaves);
    }
    return rows;
  }

  @Test
  void sparkAgreesWithAConsumerThroughTenChangesOfEachSchema() throws Exception {
    for (History history : HISTORIES) {
      assertThat(rows(answer(ALL.formatted(history.topic()))))
          .as(history.topic())
          .isEqualTo(consumed(history));
    }
  }

  /// It finds only the columns at the top by their ids, so it cannot follow Protobuf's renamed
  /// field.
  @Test
  void anIndependentReaderAgrees() throws Exception {
    Path reader = KafkaJs.install("icebird", "read.js");
    for (History history : List.of(SchemaChanges.AVRO, SchemaChanges.JSON)) {
      String metadata = await(history.topic(), _ -> true).metadata();
      assertThat(
              rows(shell.run("node '%s' '%s'".formatted(reader, metadata)).good().lines().toList()))
          .as(history.topic())
          .containsExactlyInAnyOrderElementsOf(consumed(history));
    }
  }

  @Test
  void logicalTypesArriveAsSuch() {
    assertThat(answer(TYPES))
        .containsExactly(
            "{\"price\":-1.25,\"ratio\":\"NaN\"}",
            "{\"price\":-12345678901234567890.50,\"ratio\":0.5,\"day\":\"1970-01-02\",\"at\":\"1970-01-01T00:00:01.500Z\",\"clock\":\"00:01:00\"}");
  }

  @Test
  void aFilterFindsWhatAFullScanFinds() {
    for (String filter : FILTERS) {
      assertThat(answer(pushed(filter)))
          .as(filter)
          .isNotEmpty()
          .allMatch(row -> row.startsWith("{"))
          .isEqualTo(answer(scanned(filter)));
    }
  }

  @Test
  void statisticsAndPartitionsPruneFiles() {
    PRUNED.forEach(query -> assertThat(answer(query)).as(query).containsExactly("{\"id\":200}"));
    assertThat(answer(UNPRUNED)).singleElement().asString().contains("failed", "does not exist");
  }

  @Test
  void anEarlierSnapshotHasItsRowsAndItsColumns() throws Exception {
    assertThat(answer(earlier)).hasSize(2).allMatch(row -> row.contains("\"who\":"));
    assertThat(answer(asOf(metadata("avro").path("snapshots").path(1)))).isEqualTo(answer(earlier));
  }

  @Test
  void scatteredDaysAndABadRecordKeepTheirRows() throws Exception {
    assertThat(answer(DAYS)).containsExactly("{\"n\":21,\"times\":21}");
    assertThat(answer(BAD))
        .containsExactly(
            "{\"value\":\"plain\",\"error\":\"it does not begin with a zero and the ID of a schema\"}");
    assertThat(shell.run("millrace table status days").good())
        .containsPattern("days +active +21 +0 +0 s +1\n");
    assertThat(web.get("/metrics"))
        .contains("millrace_table_bad_records_total{table='days',topic='days'} 1");
  }

  @Test
  void theCatalogListsTablesAndTakesNoWrites() throws Exception {
    assertThat(answer(TABLES)).hasSize(6);
    assertThat(answer(WRITE)).singleElement().asString().startsWith("failed");
    assertThat(await("json", _ -> true).rows()).isEqualTo(11);
    assertThat(shell.run("millrace table list").good())
        .containsPattern("json +active +11 .*metadata.json");
    assertThat(shell.run("millrace table drop json").err()).contains("the 11 rows", "--yes");
  }
}

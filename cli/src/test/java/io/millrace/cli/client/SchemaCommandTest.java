package io.millrace.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.record.Consume;
import io.millrace.cli.record.Find;
import io.millrace.cli.record.Produce;
import io.millrace.cli.topic.TopicList;
import io.millrace.client.record.Format;
import io.millrace.client.record.Header;
import io.millrace.client.record.NewRecord;
import io.millrace.schema.StandInRegistry;
import io.millrace.test.TestBroker;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// `--decode` and `--schema`, with a broker and a registry that requires authentication.
@Tag("slow")
final class SchemaCommandTest {
  private static final String PLUM = "{\"name\":\"plum\",\"n\":2}";
  private static final String PLUM_BYTES = "000000000708706c756d0204";

  @TempDir static Path folder;
  private static TestBroker broker;
  private static StandInRegistry registry;
  private static String config;

  @BeforeAll
  static void start() throws IOException {
    broker = TestBroker.start();
    registry = new StandInRegistry();
    registry.require("Basic YTpi");
    registry.add(
        7,
        "fruit-value",
        "AVRO",
        "{'type':'record','name':'Fruit','fields':[{'name':'name','type':'string'},"
            + "{'name':'n','type':['null','int'],'default':null}]}");
    registry.add(8, "fruit-key", "AVRO", "'string'");
    registry.add(9, "proto-value", "PROTOBUF", "message M {}");
    registry.add(10, "json-value", "JSON", "{}");
    config =
        "--config="
            + file(
                "schema.registry.url=" + registry.url(),
                "basic.auth.credentials.source=USER_INFO",
                "basic.auth.user.info=a:b");
  }

  @AfterAll
  static void stop() {
    registry.close();
    broker.close();
  }

  private record Result(int exitCode, String out, String err) {}

  private static Result run(ClientCommand command, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    command.printTo(out);
    List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--bootstrap=" + broker.bootstrap());
    int exitCode =
        new CommandLine(command)
            .setErr(new PrintWriter(err))
            .setParameterExceptionHandler(
                (mistake, _) -> {
                  err.write(mistake.getMessage());
                  return ClientCommand.FAILED;
                })
            .execute(all.toArray(String[]::new));
    return new Result(exitCode, out.toString(StandardCharsets.UTF_8), err.toString());
  }

  private static String good(ClientCommand command, String... arguments) {
    Result result = run(command, arguments);
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result.out();
  }

  private static String mistake(ClientCommand command, String... arguments) {
    Result result = run(command, arguments);
    assertThat(result.exitCode()).as(result.err()).isOne();
    return result.err();
  }

  private static String file(String... lines) throws IOException {
    return Files.write(Files.createTempFile(folder, "", ""), List.of(lines)).toString();
  }

  private static void send(String topic, String keyHex, String valueHex) {
    broker
        .client()
        .topic(topic, Format.bytes(), Format.bytes())
        .send(HexFormat.of().parseHex(keyHex), HexFormat.of().parseHex(valueHex));
  }

  @Test
  void linesOfJsonBecomeAvro() throws IOException {
    String lines = file("a=" + PLUM, "b={\"name\":\"fig\"}", "c=");
    good(new Produce(), "fruit", lines, "--schema=latest", "-s", "=", "--null", config);
    assertThat(good(new Consume(), "fruit", "--decode=hex"))
        .isEqualTo(PLUM_BYTES + "\n00000000070666696700\n\n");
    assertThat(good(new Consume(), "fruit", "--decode=avro", "-o", "%k %v\\n", config))
        .isEqualTo("a " + PLUM + "\nb {\"name\":\"fig\",\"n\":null}\nc \n");
    assertThat(mistake(new Produce(), "fruit", file("", "{\"name\":1}"), "--schema=7", config))
        .contains("line 2 of", "schema 7: .name is 1, but must be string");
    assertThat(mistake(new Produce(), "other", lines, "--schema=latest", config))
        .contains("has no subject 'other-value'");
    assertThat(mistake(new Produce(), "fruit", lines, "--schema=0")).contains("neither latest");
  }

  @Test
  void theSchemaBytesHasNoLength() throws IOException {
    registry.add(11, "blobs-value", "AVRO", "'bytes'");
    String text = "\"" + "h".repeat(100) + "\"";
    good(new Produce(), "blobs", file(text, "\"\""), "--schema=latest", config);
    assertThat(good(new Consume(), "blobs", "--decode=hex"))
        .isEqualTo("000000000b" + "68".repeat(100) + "\n000000000b\n");
    assertThat(good(new Consume(), "blobs", "--decode=avro", config)).isEqualTo(text + "\n\"\"\n");
  }

  @Test
  void idsMayBeInHeaders() throws IOException {
    String guid = "00000000-0000-0001-0000-000000000002";
    registry.answer("/schemas/guids/" + guid, 200, "{\"schema\":\"\\\"string\\\"\"}");
    HexFormat hex = HexFormat.of();
    List<Header> headers =
        List.of(
            new Header("__key_schema_id", hex.parseHex("01" + guid.replace("-", ""))),
            new Header("__value_schema_id", hex.parseHex("0000000007")));
    broker
        .client()
        .topic("headed", Format.bytes(), Format.bytes())
        .send(
            new NewRecord<>(
                hex.parseHex("026b"), hex.parseHex(PLUM_BYTES.substring(10)), headers, null, null));
    String lines = good(new Consume(), "headed", "--decode=avro", "-o=jsonl", config);
    assertThat(lines).contains("\"key\":\"k\",\"keySchema\":\"" + guid + "\",\"value\":" + PLUM);
    good(new Produce(), "headed-copy", file(lines), "-i=jsonl", config);
    assertThat(good(new Consume(), "headed-copy", "-o=jsonl").replace("-copy", ""))
        .isEqualTo(good(new Consume(), "headed", "-o=jsonl"));
  }

  @Test
  void eachContextHasItsOwnIds() throws IOException {
    String inner = "{'type':'enum','name':'E','symbols':['A','B']}";
    registry.add(20, ":.eu:inner", "AVRO", inner);
    String outer =
        "{\"id\":7,\"subject\":\":.eu:far-value\",\"schema\":\"\\\"E\\\"\",\"references\":[{\"subject\":\"inner\",\"version\":1}]}";
    registry.answer("/schemas/ids/7?subject=far-value", 200, outer);
    registry.answer("/schemas/ids/7?subject=:.eu:near-value", 200, outer);
    registry.answer("/subjects/:.eu:near-value/versions/latest", 200, outer);
    send("far", "6b", "000000000702");
    send("home", "6b", PLUM_BYTES);
    assertThat(good(new Consume(), "far", "home", "--decode=avro", config).lines())
        .containsExactlyInAnyOrder("\"B\"", PLUM);
    good(new Produce(), "near", file("\"B\""), "--schema=latest", "--schema-context=eu", config);
    assertThat(good(new Consume(), "near", "--decode=hex")).isEqualTo("000000000702\n");
  }

  @Test
  void decodedLinesMakeTheSameBytesAgain() throws IOException {
    send("from", "0000000008026b", PLUM_BYTES);
    // Text that plain lines take for base64, and a line longer than the parser's buffer.
    byte[] json = "{\"base64\":\"AA==\"}".getBytes(StandardCharsets.UTF_8);
    send(
        "from", "0000000008e0d403" + "6b".repeat(30_000), "0000000008e0d403" + "76".repeat(30_000));
    send("from", "6b", "000000000a" + HexFormat.of().formatHex(json));
    send("from", "000000000a37", "ff");
    String lines = good(new Consume(), "from", "--decode=auto", "-o=jsonl", config);
    assertThat(lines)
        .contains("\"key\":\"k\",\"keySchema\":8,\"value\":" + PLUM + ",\"valueSchema\":7,");
    good(new Produce(), "to", "-i=jsonl", file(lines), config);
    assertThat(good(new Consume(), "to", "--decode=hex", "-o=%k %v\\n"))
        .isEqualTo(good(new Consume(), "from", "--decode=hex", "-o=%k %v\\n"));
    assertThat(mistake(new Produce(), "to", "-i=jsonl", file(lines))).contains("--registry URL");
  }

  @Test
  void searchesSeeWhatIsDecoded() {
    send("sought", "0000000008026b", PLUM_BYTES);
    send("sought", "6c", "00000000070666696700");
    assertThat(good(new Find(), "sought", "--key=k", "--decode=avro", "-o=yaml", config))
        .endsWith(
            """
              key: k
              keySchema: 8
              value:
                name: plum
                "n": 2
              valueSchema: 7
              headers: []
            """);
    assertThat(good(new Consume(), "sought", "--decode=avro", "--key=k", "--grep=:2", config))
        .isEqualTo(PLUM + "\n");
    assertThat(good(new Consume(), "sought", "--key=none", "-o=yaml")).isEqualTo("[]\n");
    assertThat(good(new TopicList(), "sought", "-o=yaml"))
        .isEqualTo("- topic: sought\n  partitions: 1\n  replicas: 1\n");
  }

  @Test
  void avroStopsWhereAutoGoesOn() {
    send("mixed", "0000006300000000", PLUM_BYTES);
    send("mixed", "0000006300000001", "6869");
    Result auto = run(new Consume(), "mixed", "--decode=auto", config);
    assertThat(auto.out()).isEqualTo(PLUM + "\nhi\n");
    assertThat(auto.err()).contains("the key of mixed-0@0", "no schema 25344").hasLineCount(1);
    Result avro = run(new Consume(), "mixed", "--decode=avro", "-g=strict", config);
    assertThat(avro.exitCode()).isOne();
    assertThat(avro.err()).contains("the value of mixed-0@1", "--decode auto");
    assertThat(broker.client().admin().groups().offsets("strict").values())
        .as("what was not printed is not committed")
        .allMatch(offset -> offset <= 1);
  }

  @Test
  void whatCannotWorkIsSaid() {
    send("proto", "6b", "00000000090008");
    assertThat(run(new Consume(), "proto", "--decode=auto", config).err())
        .contains("the value of proto-0@0", "does not fit schema 9");
    assertThat(mistake(new Consume(), "proto", "--decode=avro")).contains("--registry URL");
    assertThat(run(new Consume(), "proto", "--decode=auto").err()).contains("--registry URL");
    assertThat(mistake(new Consume(), "proto", "--decode=auto", "--registry", registry.url()))
        .contains("without credentials (HTTP 401)", "basic.auth.user.info");
    assertThat(mistake(new Consume(), "proto", "--registry", registry.url()))
        .contains("--decode auto or avro");
  }
}

package io.millrace.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Http;
import io.millrace.host.jdk.JdkHost;
import io.millrace.schema.model.SchemaException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class SchemasTest {
  private static final Http HTTP = new JdkHost((task, failure) -> failure.printStackTrace()).http();

  private final StandInRegistry registry = new StandInRegistry();
  private final Schemas schemas = new Schemas(new Registry(HTTP, at(registry.url())));

  SchemasTest() throws IOException {}

  @AfterEach
  void stop() {
    registry.close();
  }

  private static RegistrySettings at(String url) {
    return RegistrySettings.of(url, Map.of(), Map.of()).orElseThrow();
  }

  private static byte[] hex(String hex) {
    return HexFormat.of().parseHex(hex);
  }

  @Test
  void referencesAreFollowedAndEverythingIsFetchedOnce() throws IOException {
    registry.add(1, "a/b c", "AVRO", "{'type':'enum','name':'x.E','symbols':['A','B']}");
    registry.add(
        2,
        "inner",
        "AVRO",
        "{'type':'record','name':'x.I','fields':[{'name':'e','type':'E'}]}",
        "a/b c");
    registry.add(
        3,
        "outer",
        "AVRO",
        "{'type':'record','name':'O','fields':[{'name':'i','type':'x.I'},{'name':'e','type':'x.E'}]}",
        "inner",
        "a/b c");
    for (int i = 0; i < 2; i++) {
      assertThat(schemas.decode("", hex("00000000030200")).json())
          .isEqualTo("{\"i\":{\"e\":\"B\"},\"e\":\"A\"}");
      assertThatThrownBy(() -> schemas.schema("", SchemaId.of(9)))
          .hasMessageEndingWith("has no schema 9");
    }
    assertThat(registry.requests())
        .containsExactly(
            "/schemas/ids/3",
            "/subjects/inner/versions/1?deleted=true",
            "/subjects/a%2Fb%20c/versions/1?deleted=true",
            "/schemas/ids/9");
    registry.add(4, "events", "AVRO", "['x.I','x.E']", "inner");
    assertThat(schemas.decode("", hex("00000000040202")).json()).isEqualTo("{\"x.E\":\"B\"}");
  }

  @Test
  void badSchemasAreNamed() {
    registry.add(1, "circle", "AVRO", "['Nothing']", "circle");
    registry.add(2, "lost", "AVRO", "'int'", "gone");
    registry.add(3, "junk", "AVRO", "{");
    assertThatThrownBy(() -> schemas.schema("", SchemaId.of(1)))
        .hasMessageStartingWith("schema 1 cannot be used");
    assertThatThrownBy(() -> schemas.schema("", SchemaId.of(2)))
        .hasMessageContaining("version 1 of subject 'gone'");
    assertThatThrownBy(() -> schemas.schema("", SchemaId.of(3)))
        .hasMessageStartingWith("schema 3 cannot be used");
  }

  @Test
  void jsonBehindTheHeaderBecomesOneHarmlessLine() throws IOException {
    registry.add(1, "json", "JSON", "{}");
    String json = "\0\0\0\0\1{ \"a\":\n[1.10, \"\233\", {}] }";
    assertThat(schemas.decode("", json.getBytes(StandardCharsets.UTF_8)).json())
        .isEqualTo("{\"a\":[1.10,\"\\u009b\",{}]}");
    assertThatThrownBy(() -> schemas.decode("", hex("0000000001" + "5b".repeat(10_000))))
        .isInstanceOf(SchemaException.class);
  }

  @Test
  void whatIsNoAnswerOfARegistryIsNotTakenForAMissingSchema() {
    registry.answer("/schemas/ids/1", 404, "<html>");
    registry.answer("/schemas/ids/2", 500, "{\"error_code\":50001,\"message\":\"store\"}");
    registry.answer("/schemas/ids/3", 200, " ".repeat((4 << 20) + 1));
    registry.answer("/schemas/ids/4", 302, "moved");
    assertThatThrownBy(() -> schemas.schema("", SchemaId.of(1)))
        .isNotInstanceOf(SchemaException.class)
        .hasMessageContaining("HTTP 404");
    assertThatThrownBy(() -> schemas.schema("", SchemaId.of(2)))
        .hasMessageContaining("HTTP 500 (store)");
    assertThatThrownBy(() -> schemas.schema("", SchemaId.of(3)))
        .hasMessageContaining("more than 4194304 bytes");
    assertThatThrownBy(() -> schemas.schema("", SchemaId.of(4))).hasMessageContaining("HTTP 302");
    assertThat(registry.requests()).doesNotContain("/moved");
  }

  @Test
  void theNextNodeIsAskedWhenOneFails() throws IOException {
    registry.answer("/failing/schemas/ids/1", 503, "no");
    registry.add(1, "s", "AVRO", "'int'");
    Schemas two =
        new Schemas(new Registry(HTTP, at(registry.url() + "/failing, " + registry.url() + "/")));
    assertThat(two.decode("", hex("000000000102")).json()).isEqualTo("1");
  }

  @Test
  void silenceHasALimit() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Schemas waiting =
          new Schemas(
              new Registry(
                  HTTP, at("http://127.0.0.1:" + silent.getLocalPort()), Duration.ofMillis(20)));
      assertThatThrownBy(() -> waiting.schema("", SchemaId.of(1)))
          .hasMessageContaining("not responded in 20 ms");
    }
  }

  private static RegistrySettings.Node node(
      @Nullable String option, String variable, Map<String, String> file) {
    return RegistrySettings.of(option, Map.of(RegistrySettings.VARIABLE, variable), file)
        .orElseThrow()
        .nodes()
        .getFirst();
  }

  @Test
  void aLoginGoesOnlyToTheRegistryOfItsFile() {
    var file = Map.of("schema.registry.url", "https://own", "basic.auth.user.info", "a:b");
    assertThat(node(null, "", file))
        .isEqualTo(new RegistrySettings.Node("https://own", "Basic YTpi"));
    assertThat(node("https://own/", "http://other", file).authorization()).isEqualTo("Basic YTpi");
    assertThat(node(null, "http://other", file))
        .isEqualTo(new RegistrySettings.Node("http://other", null));
    assertThat(node("http://any", "", Map.of("bearer.auth.token", "t")).authorization())
        .isEqualTo("Bearer t");
    assertThat(RegistrySettings.of(null, Map.of(), Map.of())).isEmpty();
  }

  @Test
  void passwordsAreNeverShown() {
    assertThat(node(null, "http://a:%62@own", Map.of()))
        .isEqualTo(new RegistrySettings.Node("http://own", "Basic YTpi"));
    assertThatThrownBy(() -> at("http://a:secret@own"))
        .hasMessageContaining("basic.auth.user.info")
        .hasMessageNotContaining("secret");
    for (String bad : new String[] {"http://a:secret @own", "http://a:secret,x@own"}) {
      assertThatThrownBy(() -> node(null, bad, Map.of())).hasMessageNotContaining("secret");
    }
    assertThatThrownBy(() -> at("localhost:8081")).hasMessageContaining("such as http://");
  }
}

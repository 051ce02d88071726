package io.millrace.interop.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.peer.Repository;
import io.millrace.interop.Web;
import io.millrace.nodes.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// HTTP on a node whose only listener needs a password: every request acts as its user.
@Timeout(600)
@Tag("interop")
final class HttpUsersTest {
  private static final int PORT = FreePorts.next();
  private static final Web WEB = new Web(PORT);
  private static final String[] CHANGE = {"X-Millrace-Console", "1"};

  @Test
  void aclsDecideForRecordsSchemasAndTheConsole(@TempDir Path data) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(Repository.find().launcher().toString(), "server", "--data", data.toString()));
    for (String setting :
        List.of(
            "listeners=SASL_PLAINTEXT://127.0.0.1:0",
            "sasl.enabled.mechanisms=SCRAM-SHA-512",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "initial.administrator=root:secret",
            "http.listeners=http://127.0.0.1:" + PORT)) {
      command.addAll(List.of("--set", setting));
    }
    Process node =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    try {
      assertThat(node.inputReader(StandardCharsets.UTF_8).readLine()).contains("is ready");
      useAsUsers();
    } finally {
      node.destroyForcibly().waitFor();
    }
  }

  private static void useAsUsers() throws Exception {
    for (String path : List.of("/subjects", "/topics", "/api/topics")) {
      assertThat(WEB.get(path)).startsWith("401");
      assertThat(WEB.get(path, basic("root", "wrong"))).startsWith("401");
    }
    String root = signIn("root", "secret");
    assertThat(WEB.post("/api/create-topic?topic=own", "", "Cookie", root))
        .as("no guard header")
        .startsWith("403");
    for (String change :
        List.of(
            "create-topic?topic=own",
            "create-topic?topic=secret",
            "set-user?user=ann",
            "add-rule?user=ann&operation=read,write&resource=topic:own")) {
      assertThat(WEB.post("/api/" + change, "word", "Cookie", root, CHANGE[0], CHANGE[1]))
          .contains("'done':true");
    }
    String[] ann = basic("ann", "word");
    String hidden =
        Web.find(
            "'id':(\\d+)",
            WEB.post(
                "/subjects/secret-value/versions",
                Web.schema("AVRO", "'int'"),
                basic("root", "secret")));
    assertThat(WEB.post("/subjects/own-value/versions", Web.schema("AVRO", "'long'"), ann))
        .startsWith("200");
    assertThat(WEB.get("/subjects", ann)).isEqualTo("200 ['own-value']");
    assertThat(WEB.get("/schemas/ids/" + hidden, ann)).startsWith("403");
    assertThat(WEB.call("DELETE", "/subjects/own-value", "", ann)).startsWith("403");
    assertThat(WEB.call("PUT", "/config", "{'compatibility':'NONE'}", ann)).startsWith("403");
    assertThat(WEB.post("/topics/own/records", "{'value':1}", ann)).startsWith("200");
    assertThat(WEB.post("/topics/secret/records", "{'value':1}", ann)).startsWith("403");

    String session = signIn("ann", "word");
    assertThat(WEB.get("/api/topics", "Cookie", session)).doesNotContain("secret");
    assertThat(WEB.get("/api/session", "Cookie", session)).contains("'user':'ann'");
    assertThat(WEB.get("/api/session", "Cookie", session, "Sec-Fetch-Site", "cross-site"))
        .startsWith("403");
    assertThat(
            WEB.send("GET", "/", "").headers().firstValue("Content-Security-Policy").orElseThrow())
        .contains("frame-ancestors 'none'");
    assertThat(WEB.post("/api/set-user?user=ann", "other", "Cookie", root, CHANGE[0], CHANGE[1]))
        .contains("'done':true");
    assertThat(WEB.get("/api/session", "Cookie", session))
        .as("after a change of the password")
        .startsWith("401");
    assertThat(WEB.get("/subjects", ann)).startsWith("401");
    assertThat(WEB.post("/api/sign-out", "", "Cookie", root, CHANGE[0], CHANGE[1]))
        .startsWith("200");
    assertThat(WEB.get("/api/session", "Cookie", root)).startsWith("401");
  }

  private static String signIn(String user, String password) throws Exception {
    String cookie =
        WEB.send("POST", "/api/sign-in", user + "\n" + password, CHANGE)
            .headers()
            .firstValue("Set-Cookie")
            .orElseThrow();
    assertThat(cookie).contains("HttpOnly", "SameSite=Strict");
    return cookie.substring(0, cookie.indexOf(';'));
  }

  private static String[] basic(String user, String password) {
    return new String[] {
      "Authorization",
      "Basic "
          + Base64.getEncoder()
              .encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8))
    };
  }
}

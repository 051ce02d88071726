package io.millrace.interop.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.BrokerKind;
import io.millrace.bench.peer.Repository;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.Shell;
import io.millrace.interop.Web;
import io.millrace.nodes.FreePorts;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A mirror that copies schemas over HTTP.
@Tag("integrations")
final class RegistryCopyTest {
  private static final String ITEM = "{'type':'record','name':'Item','fields':[]}";
  private final Web old = new Web(FreePorts.next());
  private final Web own = new Web(FreePorts.next());

  private static NodeProcess node(Path folder, Web web) throws IOException {
    return BrokerKind.MILLRACE_FSYNC.create(
        Repository.find(), folder, Map.of("http.listeners", "http://127.0.0.1:" + web.port()));
  }

  private static String register(Web web, String subject, String schema) throws Exception {
    return web.post("/subjects/" + subject + "/versions", Web.schema("AVRO", schema));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void schemasKeepTheirIdsAndNoIdIsGivenTwice(boolean isLost, @TempDir Path folder)
      throws Exception {
    try (NodeProcess source = node(folder.resolve("source"), old);
        NodeProcess target = node(folder.resolve("target"), own)) {
      source.start();
      target.start();
      Shell shell = new Shell(folder, target.bootstrap());
      String order =
          Web.schema("AVRO", "['null','Item']")
              .replaceFirst("}$", ",'references':[{'name':'Item','subject':'z','version':1}]}");
      assertThat(
              List.of(
                  register(old, "gone", "'int'"),
                  old.call("DELETE", "/subjects/gone", ""),
                  register(old, "z", ITEM),
                  old.post("/subjects/a%2Fb/versions", order),
                  register(old, ":.other:c", "'long'"),
                  old.call("PUT", "/config/z", "{'compatibility':'FULL'}"),
                  old.call("PUT", "/config/:.other:", "{'compatibility':'NONE','normalize':true}"),
                  register(own, "mine", "'bytes'")))
          .allMatch(each -> each.startsWith("200"));
      String from =
          " --from %s --registry http://127.0.0.1:%d".formatted(source.bootstrap(), old.port());

      assertThat(shell.run("millrace mirror check" + from).out())
          .contains("a/b, gone, z, :.other:c");
      assertThat(
              shell
                  .run(
                      "millrace topic create t -b "
                          + source.bootstrap()
                          + " && millrace mirror add old"
                          + from)
                  .good())
          .contains("Mirroring 1 topic", "version 1 of subject 'gone' is not copied");
      assertThat(register(own, "early", "'float'")).contains("IMPORT");
      assertThat(shell.run("millrace mirror promote old").err()).contains("id 1 is not permitted");
      var _ = shell.run("millrace schema delete mine --permanent --yes").good();
      assertThat(register(old, "late", "'double'")).startsWith("200");
      if (isLost) {
        KafkaClients.await(() -> content(own).equals(content(old)));
      }
      List<String> expected = content(old);
      if (isLost) {
        source.kill();
      }
      String command =
          "millrace mirror " + (isLost ? "failover old --yes" : "promote old --quiet-time 0");
      assertThat(shell.run(command + " && " + command).good())
          .containsOnlyOnce("Register new ones here");

      assertThat(content(own)).isEqualTo(expected);
      assertThat(register(own, "new", "'float'")).contains("'id':200001");
      assertThat(register(own, ":.other:new", "'float'")).contains("'id':200001");
    }
  }

  private static List<String> content(Web web) throws Exception {
    return List.of(
        web.get("/schemas?deleted=true"),
        web.get("/subjects"),
        web.get("/config/z"),
        web.get("/config/:.other:"));
  }
}

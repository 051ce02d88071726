package io.millrace.interop.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.BrokerKind;
import io.millrace.bench.peer.Repository;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.Shell;
import io.millrace.interop.security.TestIssuer;
import io.millrace.nodes.NodeProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The commands with a source that asks for authentication.
@Tag("integrations")
final class SecuredSourceTest {
  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required ";

  @RegisterExtension
  static final BrokerProcessExtension BROKER =
      BrokerProcessExtension.with(
          "config.providers",
          "dir",
          "config.providers.dir.class",
          "org.apache.kafka.common.config.provider.DirectoryConfigProvider");

  private static String settings(String password) {
    return "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=%susername=\"ann\" password=\"%s\";"
        .formatted(LOGIN, password);
  }

  @Test
  void schemasAreCopiedAndTheirIdsAreNotGivenAgain(@TempDir Path folder) throws Exception {
    Files.writeString(folder.resolve("secret"), "hunter2");
    Files.writeString(folder.resolve("right"), settings("hunter2"));
    Files.writeString(folder.resolve("wrong"), settings("hunter3"));
    Files.writeString(folder.resolve("placeholder"), settings("${dir:" + folder + ":secret}"));
    Files.writeString(folder.resolve("one.avsc"), "\"string\"");
    Files.writeString(folder.resolve("two.avsc"), "\"long\"");
    Shell shell = new Shell(folder, BROKER.bootstrap());
    try (NodeProcess source =
        BrokerKind.MILLRACE_FSYNC.create(
            Repository.find(),
            folder.resolve("source"),
            Map.of(
                "listener.security.protocol.map",
                "PLAINTEXT:SASL_PLAINTEXT",
                "sasl.enabled.mechanisms",
                "PLAIN",
                "sasl.jaas.config",
                LOGIN + "user_ann=\"hunter2\";"))) {
      source.start();
      var _ =
          shell
              .run("millrace schema add one one.avsc --config right -b " + source.bootstrap())
              .good();
      String add = "millrace mirror add east --from " + source.bootstrap() + " --from-config ";
      assertThat(shell.run(add + "wrong").err())
          .containsIgnoringCase("authentication")
          .doesNotContain("hunter");
      assertThat(shell.run(add + "placeholder").good()).contains("Mirroring 1 topic");

      KafkaClients.await(() -> shell.run("millrace schema get one").out().contains("string"));
      assertThat(shell.run("millrace mirror status").good())
          .containsPattern("_schemas +1 +mirroring")
          .doesNotContain("hunter");
      assertThat(shell.run("millrace schema add two two.avsc").err()).contains("is mirrored");
    }
    assertThat(shell.run("millrace mirror failover east").err()).contains("add --yes");
    assertThat(shell.run("millrace mirror failover east --yes").good())
        .contains("Failed over 1 topic");
    assertThat(shell.run("millrace schema add two two.avsc").good()).containsPattern("[1-9]00001");
  }

  @Test
  void aSourceWithTlsTakesScramAndTokens(@TempDir Path folder) throws Exception {
    Path keys = Repository.find().root().resolve("lib/security/src/test/resources/keys");
    Shell shell = new Shell(folder, BROKER.bootstrap());
    try (TestIssuer issuer = new TestIssuer()) {
      Map<String, String> settings = new TreeMap<>(issuer.brokerSettings());
      settings.put("listener.security.protocol.map", "PLAINTEXT:SASL_SSL");
      settings.put("ssl.keystore.location", keys.resolve("server.pem").toString());
      settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-512,OAUTHBEARER");
      settings.put("initial.administrator", "ann:hunter2");
      String tls =
          "security.protocol=SASL_SSL\nssl.truststore.location=" + keys.resolve("ca.pem") + "\n";
      String oauth = tls + "sasl.mechanism=OAUTHBEARER\nsasl.oauthbearer.token";
      Files.writeString(folder.resolve("jwt"), issuer.token(Map.of("sub", "ann")));
      Files.writeString(
          folder.resolve("scram"),
          tls
              + "sasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=M required username=\"ann\" password=\"hunter2\";");
      Files.writeString(folder.resolve("issuer"), tls + issuer.clientSettings("ann", "secret"));
      Files.writeString(folder.resolve("wrong"), tls + issuer.clientSettings("ann", "hunter3"));
      Files.writeString(folder.resolve("token"), oauth + "=${dir:" + folder + ":jwt}");
      Files.writeString(folder.resolve("file"), oauth + ".endpoint.url=file:" + folder + "/jwt");
      try (NodeProcess source =
          BrokerKind.MILLRACE_FSYNC.create(Repository.find(), folder.resolve("source"), settings)) {
        source.start();
        String add = "millrace mirror add tls --from " + source.bootstrap() + " --from-config ";
        assertThat(shell.run(add + "wrong").err())
            .contains("invalid_client")
            .doesNotContain("hunter");
        assertThat(shell.run(add + "file").err()).contains("reads no token from a file");
        var _ =
            shell
                .run("millrace topic create secured -p 1 --config scram -b " + source.bootstrap())
                .good();
        for (String way : List.of("scram", "issuer", "token")) {
          var _ = shell.run(add + way + " && echo " + way + " | millrace produce secured").good();
        }
        assertThat(shell.run("millrace mirror verify tls").good()).contains("secured: 3 batches");
        var _ =
            shell
                .run("millrace mirror promote tls --quiet-time 0 && millrace mirror remove tls")
                .good();
      }
    }
  }
}

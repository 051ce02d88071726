package io.millrace.interop.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.BrokerKind;
import io.millrace.bench.peer.Repository;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.Shell;
import io.millrace.nodes.NodeProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The commands with a source that asks for a password, and has schemas.
@Tag("interop")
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
}

package io.millrace.interop.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Client;
import io.millrace.interop.BrokerProcessExtension;
import io.millrace.interop.KafkaClients;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Rotates the nodes' password by the steps in docs/security.md.
@Timeout(600)
@Tag("interop")
final class NodePasswordTest {
  @Test
  void eachNodeReturnsWithTheSecondUser() throws Exception {
    Path folder = BrokerProcessExtension.emptyFolder("NodePasswordTest");
    Path secrets = folder.resolve("secrets.properties");
    useUser(secrets, "first");
    Map<String, String> settings =
        Map.of(
            "config.providers", "file",
            "config.providers.file.class",
                "org.apache.kafka.common.config.provider.FileConfigProvider",
            "sasl.jaas.config", "${file:" + secrets + ":jaas}",
            "super.users", "User:admin;User:first;User:second");
    try (SecuredNodes nodes = new SecuredNodes(folder, 3, settings)) {
      nodes.cluster.start();
      try (Client client = nodes.admin()) {
        client.admin().users().set("second", "second-secret");
        client.admin().users().set("first", "first-secret");
      }
      // As for the change of super.users. The node has both users afterwards.
      assertThat(nodes.cluster.node(1).stop()).isZero();
      nodes.cluster.node(1).start();
      useUser(secrets, "second");

      for (NodeProcess node : nodes.cluster.nodes()) {
        assertThat(node.stop()).isZero();
        node.start();
      }

      try (Client client = nodes.admin()) {
        client.admin().users().delete("first");
        KafkaClients.await(
            "the first user is gone", () -> !client.admin().users().list().containsKey("first"));
      }
    }
  }

  private static void useUser(Path secrets, String user) throws IOException {
    Files.writeString(
        secrets,
        "jaas=ScramLoginModule required username=\"%s\" password=\"%s-secret\" user_admin=secret;"
            .formatted(user, user));
  }
}

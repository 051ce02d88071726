package io.millrace.interop.security;

import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.interop.KafkaClients;
import io.millrace.interop.TestCluster;
import io.millrace.interop.Web;
import io.millrace.security.ClientSecurity;
import io.millrace.security.sasl.Credentials;
import io.millrace.security.sasl.Scram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Nodes with ACLs and an HTTP listener each. `admin` has the password `secret`.
public final class SecuredNodes implements AutoCloseable {
  public final TestCluster cluster;
  public final List<Web> webs;
  private final Path folder;

  SecuredNodes(Path folder, int count, Map<String, String> more) throws IOException {
    this(folder, count, "http", more);
  }

  /// @param scheme of the HTTP listeners; `https` needs a key store among the settings
  public SecuredNodes(Path folder, int count, String scheme, Map<String, String> more)
      throws IOException {
    this.folder = folder;
    Map<String, String> settings = new TreeMap<>();
    settings.put(
        "listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT");
    settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-512");
    settings.put(
        "sasl.jaas.config",
        "ScramLoginModule required username=node password=node user_admin=secret;");
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", "User:admin;Group:admins");
    settings.put("delegation.token.secret.key", "secret");
    // Other tests share the processors. A fenced broker would lose leaderships that tests expect.
    settings.put("broker.session.timeout.ms", "30000");
    settings.putAll(more);
    // Kerberos needs host names.
    cluster =
        TestCluster.millrace()
            .nodes(count)
            .host("localhost")
            .http(scheme)
            .settings(settings)
            .create(folder);
    webs = cluster.webs();
  }

  /// The settings for tokens that have their groups in the claim `groups`.
  static Map<String, String> withTokens(TestIssuer issuer) {
    Map<String, String> settings = new TreeMap<>(issuer.brokerSettings());
    settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-512,OAUTHBEARER");
    settings.put("sasl.oauthbearer.groups.claim.name", "groups");
    return settings;
  }

  Client connect(Credentials credentials) {
    return Client.connect(settings(credentials));
  }

  public ClientSettings settings(Credentials credentials) {
    return ClientSettings.of(cluster.bootstrap())
        .security(new ClientSecurity(Optional.empty(), Optional.of(credentials)));
  }

  public Client admin() {
    return connect(Credentials.scram(Scram.SHA_512, "admin", "secret"));
  }

  /// Waits until the first node has logged a text.
  void awaitLogged(String text) throws Exception {
    KafkaClients.await(
        "the log has: " + text,
        () -> Files.readString(folder.resolve("node-1/server.log")).contains(text));
  }

  @Override
  public void close() {
    cluster.close();
  }
}

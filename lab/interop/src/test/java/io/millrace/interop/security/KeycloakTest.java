package io.millrace.interop.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bench.peer.Repository;
import io.millrace.interop.Shell;
import io.millrace.interop.tools.Browser;
import io.millrace.nodes.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Keycloak as the provider: for Chromium behind a proxy that ends TLS, and for a command.
/// `build/test interop` installs it.
@Timeout(900)
@Tag("integrations")
final class KeycloakTest {
  @Test
  void peopleAndProgramsSignIn(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws Exception {
    int port = FreePorts.next();
    String keycloak = "http://127.0.0.1:" + port;
    String issuer = keycloak + "/realms/company";
    // Another host name makes it another site for the browser.
    String console = "https://localhost:" + FreePorts.next() + "/millrace/";
    Process provider = start(folder, port);
    try (SecuredNodes nodes =
        new SecuredNodes(
            folder,
            1,
            Map.of(
                "console.url",
                console,
                "console.sso.issuer",
                issuer,
                "console.sso.client.id",
                "console",
                "console.sso.client.secret",
                "a secret+%",
                "console.sso.user.claim",
                "preferred_username",
                "console.sso.recheck.ms",
                "0",
                "listener.name.plaintext.sasl.enabled.mechanisms",
                "SCRAM-SHA-512,OAUTHBEARER",
                "listener.name.plaintext.oauthbearer.sasl.jaas.config",
                "OAuthBearerLoginModule required oauth.jwks.endpoint.uri=\"%s/protocol/openid-connect/certs\" oauth.valid.issuer.uri=\"%s\" oauth.username.claim=preferred_username oauth.groups.claim=\"$.realm_access.roles\";"
                    .formatted(issuer, issuer)))) {
      nodes.cluster.start();
      while (!Files.readString(folder.resolve("keycloak.log")).contains("Listening on")) {
        assertThat(provider.waitFor(Duration.ofMillis(200)))
            .as("Keycloak has ended: see %s", folder)
            .isFalse();
      }
      Browser.play(
          "single-sign-on.js",
          console,
          "" + nodes.webs.getFirst().port(),
          keycloak,
          Repository.find().root() + "/lib/security/src/test/resources/keys/server.pem");
      nodes.awaitLogged("No ACL names User:sso/ann or one of its groups: [guests]");

      Files.writeString(
          folder.resolve("job"),
          "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\nsasl.jaas.config=M required clientId=job clientSecret=secret;\nsasl.oauthbearer.token.endpoint.url="
              + issuer
              + "/protocol/openid-connect/token");
      assertThat(
              new Shell(folder, nodes.cluster.bootstrap())
                  .run("millrace whoami --config job")
                  .good())
          .contains("service-account-job", "default-roles-company (from the token)");
    } finally {
      provider.descendants().forEach(ProcessHandle::destroyForcibly);
      provider.destroyForcibly().waitFor();
    }
  }

  /// By default it would listen on every address.
  private static Process start(Path folder, int port) throws IOException {
    ProcessBuilder command =
        new ProcessBuilder(
            "kc.sh",
            "start-dev",
            "--http-host=127.0.0.1",
            "--http-port=" + port,
            "--cache=local",
            "--db=dev-mem",
            "--bootstrap-admin-username=admin",
            "--bootstrap-admin-password=admin");
    command.environment().put("JAVA_HOME", System.getProperty("java.home"));
    command.environment().put("JAVA_OPTS_APPEND", "-XX:TieredStopAtLevel=1");
    return command
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("keycloak.log").toFile())
        .start();
  }
}

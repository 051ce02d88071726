package io.millrace.security.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Host;
import io.millrace.host.jdk.JdkHost;
import io.millrace.security.TestKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class PeerCheckTest {
  private final Host host = new JdkHost((_, _) -> {});
  private final List<String> warnings = new ArrayList<>();

  private Tls tls(StoreSource own, String trusted, TlsSettings.ClientCertificates clients)
      throws IOException {
    TlsSettings settings = TlsSettings.client().withOwn(own).withClients(clients);
    return new Tls(
        host.disk(),
        host.clock(),
        trusted.isEmpty() ? settings : settings.withTrusted(TestKeys.pem(trusted)),
        warnings::add,
        Tls.NameCheck.ANY,
        Optional.of(new PeerCheck(Optional.of("localhost"))));
  }

  @ParameterizedTest
  @CsvSource({
    "server-only.pem, second-ca.pem, REQUIRED, lacks clientAuth",
    "server-only.pem, second-ca.pem, REQUESTED, lacks clientAuth",
    "server-only.pem, '', REQUIRED, lacks clientAuth",
    "client-only.pem, second-ca.pem, NONE, lacks serverAuth",
    "expired.pem, ca.pem, REQUIRED, expired at 2021",
    "second.pem, ca.pem, REQUIRED, lacks CN=Second authority",
    "elsewhere.pem, ca.pem, NONE, has to name that host",
    "revoked.pem, second-ca-with-crl.pem, REQUIRED, is revoked"
  })
  void namesWhatNodesWouldRefuse(
      String own, String trusted, TlsSettings.ClientCertificates clients, String reason)
      throws IOException {
    assertThat(tls(TestKeys.pem(own), trusted, clients).peerFaults())
        .singleElement()
        .asString()
        .contains(reason);
  }

  /// The last two trust single certificates: their own, and only that of another node.
  @ParameterizedTest
  @CsvSource({
    "server.pem, ca.pem, REQUIRED",
    "server.pem, '', NONE",
    "server-only.pem, second-ca.pem, NONE",
    "second.pem, second-ca-with-crl.pem, REQUIRED",
    "server-only.pem, server-only.pem, REQUIRED",
    "server.pem, second.pem, REQUIRED"
  })
  void findsNothingInWhatWorks(String own, String trusted, TlsSettings.ClientCertificates clients)
      throws IOException {
    assertThat(tls(TestKeys.pem(own), trusted, clients).peerFaults()).isEmpty();
  }

  @Test
  void aRenewedFileThatNodesWouldRefuseIsNotUsed(@TempDir Path directory) throws IOException {
    Path live = Files.copy(TestKeys.file("second.pem"), directory.resolve("live.pem"));
    Tls tls = tls(StoreSource.pem(live), "second-ca.pem", TlsSettings.ClientCertificates.REQUIRED);
    Files.copy(TestKeys.file("server-only.pem"), live, StandardCopyOption.REPLACE_EXISTING);
    tls.reload();
    tls.reload();
    assertThat(tls.peerFaults()).isEmpty();
    assertThat(warnings).singleElement().asString().contains("lacks clientAuth");
  }
}

package io.millrace.security.tls;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Host;
import io.millrace.host.jdk.JdkHost;
import io.millrace.security.TestKeys;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ReplacementTest {
  private static TlsSettings stores(String own, String trusted) {
    return TlsSettings.client().withOwn(TestKeys.pem(own)).withTrusted(TestKeys.pem(trusted));
  }

  private static void replace(String own, String trusted, Replacement rules) throws IOException {
    Host host = new JdkHost((_, _) -> {});
    new Tls(host.disk(), host.clock(), stores("server.pem", "ca.pem"), _ -> {})
        .checkStores(stores(own, trusted), rules);
  }

  @Test
  void namesChangeOnlyIfThatIsAllowed() {
    assertThatCode(() -> replace("renewed.pem", "ca.pem", new Replacement(false, false, true)))
        .doesNotThrowAnyException();
    assertThatThrownBy(
            () -> replace("elsewhere.pem", "ca.pem", new Replacement(false, true, false)))
        .hasMessageContaining("ssl.allow.dn.changes");
    assertThatThrownBy(
            () -> replace("elsewhere.pem", "ca.pem", new Replacement(true, false, false)))
        .hasMessageContaining("ssl.allow.san.changes");
  }

  @Test
  void nodesKeepTrustingEachOther() {
    assertThatCode(
            () -> replace("mallory.pem", "foreign-ca.pem", new Replacement(true, true, false)))
        .doesNotThrowAnyException();
    assertThatThrownBy(() -> replace("mallory.pem", "ca.pem", new Replacement(true, true, true)))
        .hasMessageContaining("would not trust the new certificate");
    assertThatThrownBy(
            () -> replace("server.pem", "foreign-ca.pem", new Replacement(true, true, true)))
        .hasMessageContaining("lacks the CA");
  }
}

package io.millrace.security.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.security.TestKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.security.interfaces.ECPrivateKey;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Keys that OpenSSL has encrypted.
class EncryptedKeysTest {
  private static List<String> keys() throws IOException {
    String all = Files.readString(TestKeys.file("alice-encrypted.pem"));
    return List.of(all.substring("# ".length()).split("\n# ", -1));
  }

  private static ECPrivateKey open(String text, String password) throws TlsException {
    return (ECPrivateKey) PemText.read("f", text, Optional.of(password)).key().orElseThrow();
  }

  @Test
  void everyFormOpensWithItsPasswordOnly() throws IOException {
    ECPrivateKey plain = open(Files.readString(TestKeys.file("alice.pem")), "");
    assertThat(keys()).hasSize(10);
    for (String key : keys().subList(0, 9)) {
      assertThat(open(key, "secret").getS()).as(key).isEqualTo(plain.getS());
      assertThat(open(key.replace('\n', ' '), "secret").getS()).as(key).isEqualTo(plain.getS());
      for (int i = 0; i < 5; i++) {
        String wrong = "wrong" + i;
        assertThatThrownBy(() -> open(key, wrong))
            .hasMessage("f has a private key that the configured password does not decrypt");
      }
    }
  }

  @Test
  void anUnsupportedFormIsNotTakenForAWrongPassword() {
    assertThatThrownBy(() -> open(keys().getLast(), "secret"))
        .hasMessageContaining("unsupported encryption; convert it with openssl pkcs8");
  }
}

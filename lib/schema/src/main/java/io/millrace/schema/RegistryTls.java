package io.millrace.schema;

import io.millrace.host.Http;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/// The settings `schema.registry.ssl.*`: the trust store and the client certificate.
final class RegistryTls {
  private static final String TRUSTED = "schema.registry.ssl.truststore.location";
  private static final String OWN = "schema.registry.ssl.keystore.location";

  private RegistryTls() {}

  /// Empty if the file has no such settings.
  ///
  /// @throws IllegalArgumentException with a message for the user
  static Optional<Http.Security> of(Map<String, String> file) {
    KeyStore trusted = store(file, TRUSTED);
    KeyStore own = store(file, OWN);
    if (trusted == null && own == null) {
      return Optional.empty();
    }
    try {
      TrustManager[] trust = null;
      if (trusted != null) {
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(trusted);
        trust = factory.getTrustManagers();
      }
      KeyManager[] keys = null;
      if (own != null) {
        var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        String ofStore = file.getOrDefault(passwordOf(OWN), "");
        factory.init(
            own, file.getOrDefault("schema.registry.ssl.key.password", ofStore).toCharArray());
        keys = factory.getKeyManagers();
      }
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys, trust, null);
      return Optional.of(new Http.Security(context, context.getDefaultSSLParameters()));
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "the keys of schema.registry.ssl.* cannot be used: " + e.getMessage(), e);
    }
  }

  /// Returns the password setting that belongs to a location setting.
  private static String passwordOf(String setting) {
    return setting.replace(".location", ".password");
  }

  /// The type is detected from the content. The JDK's store for PKCS12 reads JKS too.
  private static @Nullable KeyStore store(Map<String, String> file, String setting) {
    String location = file.getOrDefault(setting, "").strip();
    if (location.isEmpty()) {
      return null;
    }
    String what = setting + ": '" + location + "' ";
    try {
      byte[] bytes = Files.readAllBytes(Path.of(location));
      KeyStore store = KeyStore.getInstance("PKCS12");
      // PEM is ASCII, so a file that was saved as UTF-16 differs only by its zeros.
      String text = new String(bytes, StandardCharsets.ISO_8859_1).replace("\0", "");
      int pem = text.indexOf("-----BEGIN ");
      if (pem < 0) {
        String password = file.get(passwordOf(setting));
        store.load(
            new ByteArrayInputStream(bytes), password == null ? null : password.toCharArray());
      } else if (setting.equals(OWN)) {
        throw new IllegalArgumentException(what + "is PEM, but must be PKCS12 or JKS");
      } else {
        store.load(null, null);
        for (Certificate each :
            CertificateFactory.getInstance("X.509")
                .generateCertificates(
                    new ByteArrayInputStream(
                        text.substring(pem).getBytes(StandardCharsets.ISO_8859_1)))) {
          store.setCertificateEntry("authority-" + store.size(), each);
        }
      }
      return store;
    } catch (NoSuchFileException e) {
      throw new IllegalArgumentException(what + "is no file", e);
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException(what + "cannot be read: " + e.getMessage(), e);
    }
  }
}

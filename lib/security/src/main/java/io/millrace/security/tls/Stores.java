package io.millrace.security.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Builds JDK key stores from the content of a [StoreSource].
final class Stores {
  private Stores() {}

  /// A key store, with the password of its keys.
  record Keys(KeyStore store, String password) {
    char[] chars() {
      return password.toCharArray();
    }
  }

  /// The private key with its certificates, from the bytes of `source`.
  static Keys keys(StoreSource source, ByteBuffer bytes) throws TlsException {
    if (!isPem(source, bytes)) {
      String password = source.keyPassword().or(source::password).orElse("");
      Keys keys = new Keys(load(source, bytes), password);
      ensureKey(source, keys);
      return keys;
    }
    PemText pem =
        PemText.read(source.toString(), text(bytes), source.keyPassword().or(source::password));
    if (pem.key().isEmpty()) {
      throw new TlsException(source + " has no private key");
    }
    if (pem.certificates().isEmpty()) {
      throw new TlsException(source + " has no certificate for its private key");
    }
    String password = "in memory only";
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setKeyEntry(
          "key",
          pem.key().get(),
          password.toCharArray(),
          chain(source, pem.key().get(), pem.certificates()).toArray(Certificate[]::new));
      return new Keys(store, password);
    } catch (IOException | GeneralSecurityException e) {
      throw new TlsException(source + " cannot be used: " + e.getMessage(), e);
    }
  }

  /// CA certificates, with the revocation lists of a PEM file.
  record Authorities(KeyStore store, Revocations revocations) {}

  /// Parses the CA certificates in the bytes of `source`.
  static Authorities authorities(StoreSource source, ByteBuffer bytes) throws TlsException {
    if (!isPem(source, bytes)) {
      return new Authorities(load(source, bytes), new Revocations(List.of()));
    }
    PemText pem = PemText.read(source.toString(), text(bytes), Optional.empty());
    if (pem.certificates().isEmpty()) {
      throw new TlsException(source + " has no certificate");
    }
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      Revocations revocations = new Revocations(pem.revocations());
      for (int i = 0; i < pem.certificates().size(); i++) {
        // Certificates in the store are trusted without a revocation check.
        if (!revocations.contains(pem.certificates().get(i))) {
          store.setCertificateEntry("authority-" + i, pem.certificates().get(i));
        }
      }
      return new Authorities(store, revocations);
    } catch (IOException | GeneralSecurityException e) {
      throw new TlsException(source + " cannot be used: " + e.getMessage(), e);
    }
  }

  /// Detects PEM regardless of the configured type: Kafka's default is JKS, and PEM is easy to
  /// recognise.
  private static boolean isPem(StoreSource source, ByteBuffer bytes) {
    return source.isPem() || text(bytes).contains("-----BEGIN ");
  }

  private static ByteArrayInputStream stream(ByteBuffer bytes) {
    byte[] copy = new byte[bytes.remaining()];
    bytes.duplicate().get(copy);
    return new ByteArrayInputStream(copy);
  }

  /// PEM is ASCII, so a file that was saved as UTF-16 differs only by its zeros.
  private static String text(ByteBuffer bytes) {
    return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString().replace("\0", "");
  }

  private static KeyStore load(StoreSource source, ByteBuffer bytes) throws TlsException {
    try {
      KeyStore store = KeyStore.getInstance(source.type().toUpperCase(Locale.ROOT));
      char @Nullable [] password = source.password().map(String::toCharArray).orElse(null);
      store.load(stream(bytes), password);
      return store;
    } catch (IOException | GeneralSecurityException e) {
      throw new TlsException(source + " cannot be read: " + e.getMessage(), e);
    }
  }

  private static void ensureKey(StoreSource source, Keys keys) throws TlsException {
    try {
      for (String alias : Collections.list(keys.store().aliases())) {
        if (keys.store().isKeyEntry(alias)) {
          keys.store().getKey(alias, keys.chars()); // throws if the password is wrong
          return;
        }
      }
    } catch (GeneralSecurityException e) {
      throw new TlsException(
          source + " has a private key that the configured password does not decrypt", e);
    }
    throw new TlsException(source + " has no private key");
  }

  /// Orders the chain: the key's certificate, then its issuer's, and so on. Some files use another
  /// order, which clients would reject.
  private static List<X509Certificate> chain(
      StoreSource source, PrivateKey key, List<X509Certificate> given) throws TlsException {
    X509Certificate next =
        given.stream()
            .filter(certificate -> belongTogether(key, certificate.getPublicKey()))
            .findFirst()
            .orElseThrow(
                () ->
                    new TlsException(source + " has no certificate that matches its private key"));
    List<X509Certificate> chain = new ArrayList<>();
    while (next != null && !chain.contains(next)) {
      chain.add(next);
      X509Certificate last = next;
      next =
          given.stream()
              .filter(other -> other.getSubjectX500Principal().equals(issuer(last)))
              .findFirst()
              .orElse(null);
    }
    return chain;
  }

  private static Object issuer(X509Certificate certificate) {
    return certificate.getIssuerX500Principal();
  }

  private static boolean belongTogether(PrivateKey secret, PublicKey open) {
    if (!secret.getAlgorithm().equals(open.getAlgorithm())) {
      return false;
    }
    String algorithm =
        switch (secret.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> secret.getAlgorithm();
        };
    try {
      byte[] sample = {1, 2, 3};
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(secret);
      signature.update(sample);
      byte[] signed = signature.sign();
      signature.initVerify(open);
      signature.update(sample);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}

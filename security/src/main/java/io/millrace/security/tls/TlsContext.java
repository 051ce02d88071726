package io.millrace.security.tls;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// Keys and certificates as they were at one time, ready for use.
///
/// @param chains the own certificates, each with those of its issuers
/// @param trust checks certificates; empty if the authorities are those of the JDK
/// @param trustsNobody whether there is a source of authorities that has none
record TlsContext(
    SSLContext context,
    List<KeyManager> keyManagers,
    List<List<X509Certificate>> chains,
    Optional<X509TrustManager> trust,
    boolean trustsNobody) {

  /// @param own the bytes of the source of that name, if there is one
  /// @param trusted the same
  static TlsContext of(TlsSettings settings, Optional<ByteBuffer> own, Optional<ByteBuffer> trusted)
      throws TlsException {
    try {
      KeyManager @Nullable [] keyManagers = null;
      List<List<X509Certificate>> chains = List.of();
      if (own.isPresent()) {
        Stores.Keys keys = Stores.keys(settings.own().orElseThrow(), own.get());
        // That of PKIX decrypts the key again and again, which takes longer than a handshake.
        KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
        factory.init(keys.store(), keys.chars());
        keyManagers = factory.getKeyManagers();
        chains = chains(keys.store());
      }
      TrustManager @Nullable [] trustManagers = null;
      boolean trustsNobody = false;
      if (trusted.isPresent()) {
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        Stores.Authorities authorities =
            Stores.authorities(settings.trusted().orElseThrow(), trusted.get());
        trustsNobody = authorities.store().size() == 0;
        authorities.revocations().configure(factory, authorities.store());
        trustManagers = factory.getTrustManagers();
      }
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keyManagers, trustManagers, null);
      return new TlsContext(
          context,
          keyManagers == null ? List.of() : List.of(keyManagers),
          chains,
          Optional.ofNullable(trustManagers).map(all -> (X509TrustManager) all[0]),
          trustsNobody);
    } catch (GeneralSecurityException e) {
      throw new TlsException("TLS cannot be set up: " + e.getMessage(), e);
    }
  }

  /// Returns a context that accepts a trusted certificate for any host name. The HTTP client of the
  /// JDK always asks for the check of the name, so only the trust manager can leave it out.
  SSLContext ignoringHostNames() throws TlsException {
    try {
      TrustManagerFactory defaults = TrustManagerFactory.getInstance("PKIX");
      defaults.init((KeyStore) null);
      X509TrustManager chainCheck = trust.orElse((X509TrustManager) defaults.getTrustManagers()[0]);
      SSLContext lenient = SSLContext.getInstance("TLS");
      lenient.init(
          keyManagers.toArray(KeyManager[]::new),
          new TrustManager[] {new AnyHostTrust(chainCheck)},
          null);
      return lenient;
    } catch (GeneralSecurityException e) {
      throw new TlsException("TLS cannot be set up: " + e.getMessage(), e);
    }
  }

  private static List<List<X509Certificate>> chains(KeyStore store)
      throws GeneralSecurityException {
    List<List<X509Certificate>> chains = new ArrayList<>();
    for (String alias : Collections.list(store.aliases())) {
      if (store.isKeyEntry(alias) && store.getCertificate(alias) instanceof X509Certificate) {
        chains.add(
            Stream.of(store.getCertificateChain(alias)).map(X509Certificate.class::cast).toList());
      }
    }
    return chains;
  }

  /// When the first of the own certificates ceases to be valid.
  Optional<Instant> end() {
    return chains.stream()
        .map(chain -> chain.getFirst().getNotAfter().toInstant())
        .min(Comparator.naturalOrder());
  }

  /// Whether this side accepts a certificate of a server with `other`. False if that is up to the
  /// authorities of the JDK.
  boolean trusts(TlsContext other) {
    return trust.isPresent()
        && other.chains().stream().anyMatch(chain -> trusts(trust.get(), chain));
  }

  private static boolean trusts(X509TrustManager trust, List<X509Certificate> chain) {
    if (trust.getAcceptedIssuers().length == 0) {
      return false;
    }
    try {
      trust.checkServerTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
      return true;
    } catch (CertificateException e) {
      return false;
    }
  }
}

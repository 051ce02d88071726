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

/// A snapshot of keys and certificates, ready for use.
///
/// @param chains this side's certificate chains
/// @param trust checks certificates; empty to use the JDK's default CAs
/// @param trustsNobody whether a trust store is configured but contains no CA
record TlsContext(
    SSLContext context,
    List<KeyManager> keyManagers,
    List<List<X509Certificate>> chains,
    Optional<X509TrustManager> trust,
    boolean trustsNobody) {

  /// @param own the bytes of the key store, if configured
  /// @param trusted the bytes of the trust store, if configured
  static TlsContext of(TlsSettings settings, Optional<ByteBuffer> own, Optional<ByteBuffer> trusted)
      throws TlsException {
    try {
      KeyManager @Nullable [] keyManagers = null;
      List<List<X509Certificate>> chains = List.of();
      if (own.isPresent()) {
        Stores.Keys keys = Stores.keys(settings.own().orElseThrow(), own.get());
        // The PKIX key manager decrypts the key repeatedly, which takes longer than a handshake.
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
  /// JDK always requests host name verification, so only the trust manager can skip it.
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

  /// The earliest expiry of this side's certificates.
  Optional<Instant> expiry() {
    return chains.stream()
        .map(chain -> chain.getFirst().getNotAfter().toInstant())
        .min(Comparator.naturalOrder());
  }

  /// Whether this side trusts the certificate of a server that uses `other`. False if that depends
  /// on the JDK's default CAs.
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

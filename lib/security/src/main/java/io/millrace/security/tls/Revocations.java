package io.millrace.security.tls;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathValidatorException;
import java.security.cert.Certificate;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXCertPathChecker;
import java.security.cert.X509CRL;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.TrustManagerFactory;

/// Rejects certificates that are on a revocation list (CRL) in the trust store. The JDK's own check
/// would also reject all certificates of a CA whose list is missing or outdated.
final class Revocations extends PKIXCertPathChecker {
  private final List<X509CRL> lists;

  Revocations(List<X509CRL> lists) {
    this.lists = List.copyOf(lists);
  }

  boolean contains(Certificate certificate) {
    return lists.stream().anyMatch(list -> list.isRevoked(certificate));
  }

  /// Configures a factory to trust the certificates that these CAs have issued and not revoked.
  void configure(TrustManagerFactory factory, KeyStore authorities)
      throws GeneralSecurityException {
    if (lists.isEmpty() || authorities.size() == 0) {
      factory.init(authorities);
      return;
    }
    PKIXBuilderParameters parameters =
        new PKIXBuilderParameters(authorities, new X509CertSelector());
    parameters.setRevocationEnabled(false);
    parameters.addCertPathChecker(this);
    factory.init(new CertPathTrustManagerParameters(parameters));
  }

  @Override
  public void check(Certificate certificate, Collection<String> unresolved)
      throws CertPathValidatorException {
    if (contains(certificate)) {
      throw new CertPathValidatorException(
          "the certificate of "
              + ((X509Certificate) certificate).getSubjectX500Principal().getName()
              + " is revoked");
    }
  }

  @Override
  public void init(boolean isForward) {}

  @Override
  public boolean isForwardCheckingSupported() {
    return true;
  }

  @Override
  public Set<String> getSupportedExtensions() {
    return Set.of();
  }
}

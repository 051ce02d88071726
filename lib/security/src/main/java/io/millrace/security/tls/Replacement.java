package io.millrace.security.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// The checks that run before new keys or certificates replace those in use. They keep an operator
/// from locking out clients and nodes with the wrong file.
///
/// @param allowsOtherName `ssl.allow.dn.changes`
/// @param allowsFewerHosts `ssl.allow.san.changes`
/// @param isBetweenNodes whether nodes with the old and the new settings have to trust each other
public record Replacement(
    boolean allowsOtherName, boolean allowsFewerHosts, boolean isBetweenNodes) {

  void check(TlsContext old, TlsContext next) throws TlsException {
    for (List<X509Certificate> chain : old.chains()) {
      checkNames(chain.getFirst(), next);
    }
    if (isBetweenNodes && old.trusts(old)) {
      if (!old.trusts(next)) {
        throw new TlsException(
            "other nodes would not trust the new certificate: add its CA to the trust stores"
                + " first");
      }
      if (!next.trusts(old)) {
        throw new TlsException(
            "the new trust store lacks the CA of the nodes' current certificates");
      }
    }
  }

  private void checkNames(X509Certificate old, TlsContext next) throws TlsException {
    String name = old.getSubjectX500Principal().getName();
    List<X509Certificate> successors =
        next.chains().stream()
            .map(List::getFirst)
            .filter(
                each ->
                    allowsOtherName
                        || each.getSubjectX500Principal().equals(old.getSubjectX500Principal()))
            .toList();
    if (successors.isEmpty()) {
      throw new TlsException(
          "the new key store has no certificate for %s; ssl.allow.dn.changes=true allows that"
              .formatted(name));
    }
    if (!allowsFewerHosts
        && successors.stream().noneMatch(each -> hosts(each).containsAll(hosts(old)))) {
      throw new TlsException(
          "the new certificate lacks alternative names of %s; ssl.allow.san.changes=true allows that"
              .formatted(name));
    }
  }

  private static List<String> hosts(X509Certificate certificate) {
    try {
      Collection<List<?>> names =
          Optional.ofNullable(certificate.getSubjectAlternativeNames()).orElse(List.of());
      // Rare kinds of names are bytes, which cannot be compared as text.
      return names.stream()
          .filter(name -> name.get(1) instanceof String)
          .map(Object::toString)
          .toList();
    } catch (GeneralSecurityException e) {
      return List.of();
    }
  }
}

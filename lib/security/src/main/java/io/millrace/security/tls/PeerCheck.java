package io.millrace.security.tls;

import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;

/// Finds the reasons why nodes with the same trust store and settings would reject this node's
/// certificate. A node presents it as a server, and also as a client if the listener uses mTLS.
///
/// @param host the host name under which other nodes reach the listener; empty if this node only
///   connects to it
public record PeerCheck(Optional<String> host) {
  private static final String ANY_USAGE = "2.5.29.37.0";

  private enum Side {
    SERVER("serverAuth", "1.3.6.1.5.5.7.3.1"),
    CLIENT("clientAuth", "1.3.6.1.5.5.7.3.2");

    private final String usage;
    private final String oid;

    Side(String usage, String oid) {
      this.usage = usage;
      this.oid = oid;
    }
  }

  /// Returns the reasons, each with its remedy. They name no file, so that the results for two key
  /// stores can be compared.
  List<String> faults(TlsContext context, TlsSettings settings, Tls.NameCheck names) {
    Set<String> faults = new LinkedHashSet<>();
    if (host.isPresent()) {
      ofAll(context, chain -> fault(context, chain, Side.SERVER)).ifPresent(faults::add);
      TrialHandshake.fault(context, settings, host.get()).ifPresent(faults::add);
    }
    if (settings.clients() != TlsSettings.ClientCertificates.NONE) {
      ofAll(context, chain -> fault(context, chain, Side.CLIENT)).ifPresent(faults::add);
      if (host.isPresent()) {
        ofAll(context, chain -> nameFault(names, chain.getFirst())).ifPresent(faults::add);
      }
    }
    return new ArrayList<>(faults);
  }

  /// A key store may have one certificate for each purpose.
  private static Optional<String> ofAll(
      TlsContext context, Function<List<X509Certificate>, Optional<String>> check) {
    List<Optional<String>> found = context.chains().stream().map(check).toList();
    return found.isEmpty() || found.contains(Optional.<String>empty())
        ? Optional.empty()
        : found.getFirst();
  }

  private static Optional<String> nameFault(Tls.NameCheck names, X509Certificate own) {
    try {
      names.check(own.getSubjectX500Principal());
      return Optional.empty();
    } catch (TlsException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private Optional<String> fault(TlsContext context, List<X509Certificate> chain, Side side) {
    Optional<String> refusal = context.trust().flatMap(trust -> refusal(trust, chain, side));
    if (context.trust().isPresent()
        && (refusal.isEmpty() || isPinned(context.trust().get(), chain))) {
      return Optional.empty();
    }
    X509Certificate own = chain.getFirst();
    // The trust store of a node that only connects need not contain the CA of client certificates.
    return ofValidity(own)
        .or(() -> ofUsage(own, side))
        .or(
            () ->
                refusal
                    .filter(any -> host.isPresent())
                    .map(reason -> untrusted(context.trust().orElseThrow(), chain, reason)));
  }

  private static Optional<String> refusal(
      X509TrustManager trust, List<X509Certificate> chain, Side side) {
    if (trust.getAcceptedIssuers().length == 0) {
      return Optional.of("the trust store is empty");
    }
    try {
      if (side == Side.SERVER) {
        trust.checkServerTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
      } else {
        trust.checkClientTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
      }
      return Optional.empty();
    } catch (CertificateException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private static String untrusted(
      X509TrustManager trust, List<X509Certificate> chain, String reason) {
    return hasIssuer(trust, chain)
        ? "the trust store rejects the certificate: " + reason
        : "the trust store lacks %s, which has issued the certificate: the trust stores of all nodes need it"
            .formatted(chain.getLast().getIssuerX500Principal().getName());
  }

  /// Whether the trust store may pin the other nodes' certificates but not this node's own. Then
  /// this node cannot know what they accept.
  private static boolean isPinned(X509TrustManager trust, List<X509Certificate> chain) {
    X509Certificate own = chain.getFirst();
    return own.getSubjectX500Principal().equals(own.getIssuerX500Principal())
        || (!hasIssuer(trust, chain)
            && Stream.of(trust.getAcceptedIssuers())
                .anyMatch(each -> each.getBasicConstraints() < 0));
  }

  private static boolean hasIssuer(X509TrustManager trust, List<X509Certificate> chain) {
    return Stream.of(trust.getAcceptedIssuers())
        .map(X509Certificate::getSubjectX500Principal)
        .anyMatch(
            name -> chain.stream().anyMatch(each -> each.getIssuerX500Principal().equals(name)));
  }

  /// Uses the JDK's clock, as a handshake does.
  private static Optional<String> ofValidity(X509Certificate own) {
    try {
      own.checkValidity();
      return Optional.empty();
    } catch (CertificateExpiredException e) {
      return Optional.of(
          "the certificate expired at " + own.getNotAfter().toInstant() + ": renew it");
    } catch (CertificateNotYetValidException e) {
      return Optional.of(
          "the certificate is not valid before "
              + own.getNotBefore().toInstant()
              + ": wait, or correct the clock");
    }
  }

  private static Optional<String> ofUsage(X509Certificate own, Side side) {
    try {
      List<String> usages = own.getExtendedKeyUsage();
      return usages == null || usages.contains(side.oid) || usages.contains(ANY_USAGE)
          ? Optional.empty()
          : Optional.of(
              "the certificate's extendedKeyUsage lacks %s: have one issued with serverAuth and clientAuth"
                  .formatted(side.usage));
    } catch (CertificateParsingException e) {
      return Optional.of("the certificate's extendedKeyUsage cannot be read");
    }
  }
}

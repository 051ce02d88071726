package io.millrace.security.sasl;

import io.millrace.host.Host;
import java.io.IOException;

/// Credentials that come from a third party, such as an issuer of tokens.
public interface FetchedCredentials extends Credentials {
  /// Gets the credentials now, so that a program can report wrong settings before it connects.
  void prefetch(Host host) throws IOException;

  @Override
  ClientExchange begin(Host host, String server, String nonce) throws IOException;

  @Override
  default ClientExchange begin(String nonce) {
    throw new UnsupportedOperationException(mechanism() + " needs the overload with a host");
  }
}

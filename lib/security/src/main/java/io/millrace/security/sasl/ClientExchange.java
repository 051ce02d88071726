package io.millrace.security.sasl;

/// The client side of one SASL authentication.
public interface ClientExchange {
  /// Returns the client's initial message.
  byte[] first();

  /// Whether the client has finished the exchange. The server may still reject it.
  boolean isDone();

  /// Returns the response to a challenge. Throws [LoginException] if the server fails to
  /// authenticate itself.
  byte[] next(byte[] challenge) throws LoginException;
}

package io.millrace.listeners.pages;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/// The name and password in an `Authorization` header (RFC 7617).
record BasicCredentials(String user, String password) {
  static final String CHALLENGE = "Basic realm=\"millrace\", charset=\"UTF-8\"";

  private static final String SCHEME = "basic ";

  /// Empty if the header has another scheme, or is malformed.
  static Optional<BasicCredentials> of(String header) {
    if (!header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      return Optional.empty();
    }
    try {
      String pair =
          new String(
              Base64.getDecoder().decode(header.substring(SCHEME.length()).strip()),
              StandardCharsets.UTF_8);
      int colon = pair.indexOf(':');
      return colon > 0
          ? Optional.of(new BasicCredentials(pair.substring(0, colon), pair.substring(colon + 1)))
          : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty(); // not Base64
    }
  }

  /// Omits the password.
  @Override
  public String toString() {
    return user;
  }
}

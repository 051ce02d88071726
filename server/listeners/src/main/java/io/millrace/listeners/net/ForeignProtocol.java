package io.millrace.listeners.net;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;

/// Recognises clients that speak another protocol, by the four bytes that would be the length of
/// their first request.
final class ForeignProtocol {
  private static final int TLS_HANDSHAKE = 0x1603;
  private static final int TLS_ALERT = 0x1503;
  private static final int PROXY_V2 = 0x0d0a0d0a;

  /// A TLS alert. Without it a client only sees a closed connection, and retries.
  private static final byte[] HANDSHAKE_FAILURE = {0x15, 0x03, 0x01, 0x00, 0x02, 0x02, 0x28};

  private static final String NO_HTTP =
      """
      HTTP/1.1 400 Bad Request\r
      Content-Type: text/plain\r
      Connection: close\r
      \r
      This port speaks the Kafka protocol, not HTTP.
      """;

  private ForeignProtocol() {}

  /// The protocol that the client seems to speak, and advice for its user.
  static Optional<String> describe(int firstBytes) {
    if (firstBytes >>> 16 == TLS_HANDSHAKE || firstBytes >>> 16 == TLS_ALERT) {
      return Optional.of(
          "it speaks TLS, and this listener does not; set security.protocol=PLAINTEXT in the"
              + " client");
    }
    if (firstBytes == PROXY_V2) {
      return Optional.of(proxy());
    }
    return switch (text(firstBytes)) {
      case "GET ", "HEAD", "POST", "PUT ", "DELE", "OPTI", "PATC", "TRAC", "CONN", "PRI " ->
          Optional.of(
              "it speaks HTTP, and this listener the Kafka protocol; a browser or a health check"
                  + " over HTTP cannot use it");
      case "SSH-" -> Optional.of("it speaks SSH, and this listener the Kafka protocol");
      case "PROX" -> Optional.of(proxy());
      default -> Optional.empty();
    };
  }

  /// The protocol of a client that did not start with TLS, and advice for its user.
  static String describeWithoutTls(int firstBytes) {
    return switch (firstBytes >>> 24) {
      case 0 ->
          "it speaks the Kafka protocol without TLS; set security.protocol=SSL, or SASL_SSL, in the"
              + " client";
      default -> describe(firstBytes).orElse("it does not speak TLS");
    };
  }

  /// Returns a rejection in the client's own protocol, if there is one.
  ///
  /// @param isTls whether the connection should have begun with TLS
  static Optional<ByteBuffer> goodbye(int firstBytes, boolean isTls) {
    if (!isTls && firstBytes >>> 16 == TLS_HANDSHAKE) {
      return Optional.of(ByteBuffer.wrap(HANDSHAKE_FAILURE));
    }
    return switch (text(firstBytes)) {
      case "GET ", "HEAD", "POST", "PUT ", "DELE", "OPTI", "PATC", "TRAC", "CONN" ->
          Optional.of(ByteBuffer.wrap(NO_HTTP.getBytes(StandardCharsets.US_ASCII)));
      default -> Optional.empty();
    };
  }

  private static String proxy() {
    return "it sends a PROXY protocol header; turn that off in the load balancer";
  }

  private static String text(int bytes) {
    StringBuilder text = new StringBuilder(4);
    for (int shift = 24; shift >= 0; shift -= 8) {
      text.append((char) ((bytes >>> shift) & 0xff));
    }
    return text.toString().toUpperCase(Locale.ROOT);
  }
}

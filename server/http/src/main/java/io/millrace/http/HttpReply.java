package io.millrace.http;

import io.millrace.host.Net;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// The response to one request. The connection is closed afterwards.
public final class HttpReply {
  public static final int OK = 200;
  public static final int UNAUTHORIZED = 401;
  public static final int FORBIDDEN = 403;
  public static final int NOT_FOUND = 404;
  public static final int UNAVAILABLE = 503;

  private static final int BAD_REQUEST = 400;
  private static final int METHOD_NOT_ALLOWED = 405;

  /// Pages may only load resources from this server, and must not be framed by other pages.
  private static final String ALWAYS =
      """
      X-Content-Type-Options: nosniff\r
      Content-Security-Policy: default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'\r
      Referrer-Policy: no-referrer\r
      Cache-Control: no-store\r
      Connection: close\r
      """;

  private final Net.Connection socket;
  private final HttpRequest request;

  HttpReply(Net.Connection socket, HttpRequest request) {
    this.socket = socket;
    this.request = request;
  }

  /// Sends a short text.
  public void text(int status, String text) throws IOException {
    send(status, "text/plain; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
  }

  /// Sends a file that a browser may show.
  public void file(String contentType, byte[] content) throws IOException {
    send(OK, contentType, content);
  }

  private void send(int status, String contentType, byte[] body) throws IOException {
    ByteBuffer head = head(status, contentType, "Content-Length: " + body.length + "\r\n");
    if (request.isHead()) {
      socket.write(head);
    } else {
      socket.write(head, ByteBuffer.wrap(body));
    }
  }

  /// Begins a successful response of unknown length. The caller closes the stream only when the
  /// body is complete, because a client treats an unterminated response as a failure.
  public OutputStream stream(String contentType) throws IOException {
    socket.write(
        head(OK, contentType, request.acceptsChunked() ? "Transfer-Encoding: chunked\r\n" : ""));
    return new Body(socket, request);
  }

  void refuseMalformed() throws IOException {
    text(BAD_REQUEST, "The request is malformed or too large.\n");
  }

  /// Rejects the request method, for a read-only page.
  public void refuseMethod() throws IOException {
    text(METHOD_NOT_ALLOWED, "This page is read-only: use GET.\n");
  }

  private static ByteBuffer head(int status, String contentType, String more) {
    String reason =
        switch (status) {
          case OK -> "OK";
          case BAD_REQUEST -> "Bad Request";
          case UNAUTHORIZED ->
              "Unauthorized\r\nWWW-Authenticate: Basic realm=\"millrace\", charset=\"UTF-8\"";
          case FORBIDDEN -> "Forbidden";
          case NOT_FOUND -> "Not Found";
          case METHOD_NOT_ALLOWED -> "Method Not Allowed\r\nAllow: GET, HEAD";
          case UNAVAILABLE -> "Service Unavailable";
          default -> throw new IllegalArgumentException("no reason for status " + status);
        };
    String head =
        "HTTP/1.1 %d %s\r\nContent-Type: %s\r\n%s%s\r\n"
            .formatted(status, reason, contentType, more, ALWAYS);
    return ByteBuffer.wrap(head.getBytes(StandardCharsets.ISO_8859_1));
  }

  /// Sends the body in chunks, so that a long page needs little memory.
  private static final class Body extends OutputStream {
    private static final byte[] LINE_END = {'\r', '\n'};

    private final Net.Connection socket;
    private final HttpRequest request;
    private final ByteBuffer piece = ByteBuffer.allocate(32 << 10);
    private boolean isClosed;

    Body(Net.Connection socket, HttpRequest request) {
      this.socket = socket;
      this.request = request;
    }

    @Override
    public void write(int value) throws IOException {
      if (!piece.hasRemaining()) {
        flush();
      }
      piece.put((byte) value);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      int done = 0;
      while (done < length) {
        if (!piece.hasRemaining()) {
          flush();
        }
        int count = Math.min(length - done, piece.remaining());
        piece.put(bytes, from + done, count);
        done += count;
      }
    }

    @Override
    public void flush() throws IOException {
      piece.flip();
      if (piece.hasRemaining() && !request.isHead()) {
        if (request.acceptsChunked()) {
          socket.write(size(piece.remaining()), piece, ByteBuffer.wrap(LINE_END));
        } else {
          socket.write(piece);
        }
      }
      piece.clear();
    }

    private static ByteBuffer size(int bytes) {
      return ByteBuffer.wrap(
          (Integer.toHexString(bytes) + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
    }

    @Override
    public void close() throws IOException {
      if (isClosed) {
        return;
      }
      isClosed = true;
      flush();
      if (request.acceptsChunked() && !request.isHead()) {
        socket.write(size(0), ByteBuffer.wrap(LINE_END));
      }
    }
  }
}

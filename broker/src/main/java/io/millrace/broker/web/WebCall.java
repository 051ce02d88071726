package io.millrace.broker.web;

import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.StopSignal;
import io.millrace.security.tls.Tls;
import io.millrace.security.tls.TlsSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends a request to an external server at a `https` or `http` URL.
///
/// @param tls for `https`
public record WebCall(Host host, URI uri, TlsSettings tls) {
  private static final Logger LOG = LoggerFactory.getLogger(WebCall.class);
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final int MAX_BYTES = 1 << 20;
  private static final String LINE_END = "\r\n";
  private static final String END_OF_HEADERS = LINE_END + LINE_END;
  private static final Pattern CHUNKED = Pattern.compile("(?im)^transfer-encoding:.*chunked\\s*$");
  private static final Pattern CHUNK_SIZE = Pattern.compile("0*([0-9a-fA-F]{1,6})[^\r\n]*\r\n");
  private static final Pattern REDIRECT = Pattern.compile("HTTP/1\\.[01] 30[12378]\\b");
  private static final Pattern LOCATION = Pattern.compile("(?im)^location:[ \t]*(\\S+)");
  private static final int MAX_REDIRECTS = 5;

  /// A call that trusts the authorities of the JDK.
  public WebCall(Host host, URI uri) {
    this(host, uri, TlsSettings.client());
  }

  /// Returns the body of the answer, after redirects. Throws `IOException` with a line for people.
  ///
  /// @param headers go to every server on the way, so they must not be secrets
  public String get(Map<String, String> headers) throws IOException {
    WebCall call = this;
    for (int redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
      String response = call.send("GET", headers, new byte[0]);
      Matcher location = LOCATION.matcher(response.split(END_OF_HEADERS, 2)[0]);
      if (!REDIRECT.matcher(response).lookingAt() || !location.find()) {
        return body(response);
      }
      call = new WebCall(host, call.target(location.group(1)), tls);
    }
    throw new IOException("the server redirects more than " + MAX_REDIRECTS + " times");
  }

  /// Where a redirect leads. Never from `https` to `http`, where the answer could be forged.
  private URI target(String location) throws IOException {
    URI target;
    try {
      target = uri.resolve(location);
    } catch (IllegalArgumentException e) {
      throw new IOException("the server redirects to '" + location + "', which is no URL", e);
    }
    boolean isSafe =
        "https".equals(target.getScheme()) || uri.getScheme().equals(target.getScheme());
    if (!isSafe || target.getHost() == null) {
      throw new IOException(
          "the server redirects from %s to '%s', which is not followed"
              .formatted(uri.getScheme(), location));
    }
    return target;
  }

  /// Returns the body of the answer. Throws `IOException` with a line for people.
  public String post(Map<String, String> headers, byte[] body) throws IOException {
    return body(send("POST", headers, body));
  }

  /// Asks once on a connection, and returns the whole answer. Some proxies refuse HTTP 1.0, in
  /// which there are no chunks.
  private String send(String method, Map<String, String> headers, byte[] body) throws IOException {
    boolean isEncrypted = uri.getScheme().equals("https");
    int port = uri.getPort() >= 0 ? uri.getPort() : isEncrypted ? 443 : 80;
    Net net =
        isEncrypted
            ? new Tls(host.disk(), host.clock(), tls, LOG::warn).over(host.net())
            : host.net();
    Deadline deadline = host.clock().deadlineIn(LIMIT);
    StopSignal done = new StopSignal(host.clock());
    try (Net.Connection connection = net.connect(new Net.Endpoint(uri.getHost(), port), deadline)) {
      host.tasks()
          .start(
              "limit of " + uri.getHost(),
              () -> {
                if (!done.await(deadline)) {
                  end(connection);
                }
              });
      connection.write(
          ByteBuffer.wrap(head(method, headers, body).getBytes(StandardCharsets.UTF_8)));
      if (body.length > 0) {
        connection.write(ByteBuffer.wrap(body));
      }
      return readAll(connection);
    } catch (ClosedChannelException e) {
      throw new SocketTimeoutException(
          "there was no answer within " + LIMIT.toSeconds() + " seconds");
    } finally {
      done.give();
    }
  }

  private String head(String method, Map<String, String> headers, byte[] body) {
    String path = uri.getRawPath() == null || uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
    String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
    StringBuilder head = new StringBuilder();
    head.append(method).append(' ').append(path).append(query).append(" HTTP/1.1\r\n");
    head.append("Host: ").append(uri.getHost());
    head.append(uri.getPort() < 0 ? "" : ":" + uri.getPort()).append("\r\n");
    head.append("Connection: close\r\n");
    headers.forEach((name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
    if (body.length > 0) {
      head.append("Content-Length: ").append(body.length).append("\r\n");
    }
    return head.append("\r\n").toString();
  }

  /// Closes a connection in use. Whoever reads from it gets an exception.
  private static void end(Net.Connection connection) throws IOException {
    connection.close();
  }

  /// Each character stands for a byte.
  private static String readAll(Net.Connection connection) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    ByteBuffer piece = ByteBuffer.allocate(16 << 10);
    while (connection.read(piece.clear()) >= 0) {
      all.write(piece.array(), 0, piece.position());
      if (all.size() > MAX_BYTES) {
        throw new IOException("it has more than " + MAX_BYTES + " bytes");
      }
    }
    return all.toString(StandardCharsets.ISO_8859_1);
  }

  private static String body(String response) throws IOException {
    String status = response.lines().findFirst().orElse("no answer");
    int end = response.indexOf(END_OF_HEADERS);
    if (!status.matches("HTTP/1\\.[01] 2\\d\\d.*") || end < 0) {
      throw new IOException("the server answered '" + status + "'");
    }
    String body = response.substring(end + END_OF_HEADERS.length());
    boolean hasChunks = CHUNKED.matcher(response.substring(0, end)).find();
    return new String(
        (hasChunks ? joined(body) : body).getBytes(StandardCharsets.ISO_8859_1),
        StandardCharsets.UTF_8);
  }

  /// The content of chunks. Each begins with a line that has its size; the last one is empty.
  private static String joined(String chunks) throws IOException {
    StringBuilder all = new StringBuilder();
    Matcher size = CHUNK_SIZE.matcher(chunks);
    for (int next = 0;
        next <= chunks.length() && size.region(next, chunks.length()).lookingAt(); ) {
      int end = size.end() + Integer.parseInt(size.group(1), 16);
      if (end == size.end()) {
        return all.toString();
      }
      if (end > chunks.length()) {
        break;
      }
      all.append(chunks, size.end(), end);
      next = end + LINE_END.length();
    }
    throw new IOException("the answer broke off");
  }
}

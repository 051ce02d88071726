package io.millrace.http;

import io.millrace.host.Clock;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpVersion;
import org.apache.hc.core5.http.MalformedChunkCodingException;
import org.apache.hc.core5.http.MessageConstraintException;
import org.apache.hc.core5.http.ProtocolException;
import org.apache.hc.core5.http.RequestHeaderFieldsTooLargeException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpServerConnection;
import org.apache.hc.core5.http.impl.io.DefaultHttpRequestParserFactory;
import org.apache.hc.core5.http.impl.io.HttpService;
import org.apache.hc.core5.http.io.HttpServerRequestHandler;
import org.apache.hc.core5.http.io.entity.AbstractHttpEntity;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpResponse;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.http.protocol.HttpCoreContext;
import org.apache.hc.core5.http.protocol.HttpProcessorBuilder;
import org.apache.hc.core5.http.protocol.ResponseConnControl;
import org.apache.hc.core5.http.protocol.ResponseContent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One client's connection. Apache HttpCore parses its requests and frames the responses; this
/// class passes them to and from the [Pages].
final class WebConnection implements HttpServerRequestHandler {
  private static final Logger LOG = LoggerFactory.getLogger(WebConnection.class);

  private static final Http1Config CONFIG =
      Http1Config.custom()
          .setMaxLineLength(HttpLimits.MAX_LINE_BYTES)
          .setMaxHeaderCount(HttpLimits.MAX_HEADERS)
          .setBufferSize(8 << 10)
          .setChunkSizeHint(8 << 10)
          .build();

  /// Pages may only load resources from this server, and must not be framed by other pages.
  private static final List<Map.Entry<String, String>> DEFAULT_HEADERS =
      List.of(
          Map.entry("X-Content-Type-Options", "nosniff"),
          Map.entry(
              "Content-Security-Policy",
              "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"),
          Map.entry("X-Frame-Options", "DENY"),
          Map.entry("Referrer-Policy", "no-referrer"),
          Map.entry("Cache-Control", "no-store"));

  /// How long the rest of a refused request is discarded. Closing with unread bytes would reset the
  /// connection, and the client might never see the refusal.
  private static final Duration LINGER = Duration.ofSeconds(5);

  private final PeerSocket socket;
  private final HttpRequest.Sender sender;
  private final Pages pages;
  private final Allowances allowances;
  private final Clock clock;
  private final WebWatcher watcher;
  private boolean hasUnreadInput;

  WebConnection(
      PeerSocket socket,
      HttpRequest.Entrance entrance,
      Pages pages,
      Allowances allowances,
      Clock clock,
      WebWatcher watcher)
      throws IOException {
    this.socket = socket;
    this.sender =
        new HttpRequest.Sender(
            socket.remote().host(), socket.connection().certifiedName(), entrance);
    this.pages = pages;
    this.allowances = allowances;
    this.clock = clock;
    this.watcher = watcher;
  }

  /// Serves requests until either side ends the connection.
  void run() throws IOException {
    Connection connection = new Connection(socket);
    connection.bind(socket);
    HttpService service =
        new HttpService(
            HttpProcessorBuilder.create()
                .add(new ResponseContent())
                .add(new ResponseConnControl())
                .build(),
            this) {
          @Override
          protected void handleException(HttpException failure, ClassicHttpResponse response) {
            hasUnreadInput = true;
            watcher.noteMalformed();
            String message =
                "The request is not valid HTTP/1.1, or has more than %d headers, a line of more than %d bytes or a head of more than %d."
                    .formatted(
                        HttpLimits.MAX_HEADERS - 1,
                        HttpLimits.MAX_LINE_BYTES,
                        HttpLimits.MAX_HEAD_BYTES);
            fill(
                response,
                new HttpError(HttpReply.BAD_REQUEST, message).with("Connection", "close").reply());
          }
        };
    try {
      while (!connection.hasEnded) {
        socket.restartPatience(HttpLimits.PATIENCE);
        service.handleRequest(connection, HttpCoreContext.create());
      }
    } catch (HttpException e) {
      throw new IOException(e);
    }
    socket.connection().finish();
    if (hasUnreadInput) {
      socket.restartPatience(LINGER);
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
    }
  }

  /// Leaves the socket open when the library ends the connection.
  private static final class Connection extends DefaultBHttpServerConnection {
    private final PeerSocket socket;
    boolean hasEnded;

    Connection(PeerSocket socket) {
      // The default parser would ignore the limit on headers.
      super(
          "http",
          Http1Config.copy(CONFIG).setMaxHeaderCount(HttpLimits.MAX_TRAILERS + 1).build(),
          null,
          null,
          null,
          null,
          new DefaultHttpRequestParserFactory(CONFIG),
          null);
      this.socket = socket;
    }

    @Override
    public @Nullable ClassicHttpRequest receiveRequestHeader() throws HttpException, IOException {
      socket.beginHead();
      try {
        return super.receiveRequestHeader();
      } catch (MessageConstraintException e) {
        throw new RequestHeaderFieldsTooLargeException(String.valueOf(e.getMessage()), e);
      } finally {
        socket.endHead();
      }
    }

    @Override
    public void close() throws IOException {
      flush();
      hasEnded = true;
    }
  }

  @Override
  public void handle(ClassicHttpRequest message, ResponseTrigger trigger, HttpContext context)
      throws HttpException, IOException {
    long beginNanos = clock.nanos();
    Map<String, String> headers = new HashMap<>();
    for (Header header : message.getHeaders()) {
      headers.merge(
          header.getName().toLowerCase(Locale.ROOT), header.getValue(), (a, b) -> a + "; " + b);
    }
    if (headers.containsKey("content-length") && headers.containsKey("transfer-encoding")) {
      throw new ProtocolException("a proxy may see another end of this request than we do");
    }
    boolean isInvited = "100-continue".equalsIgnoreCase(headers.get("expect"));
    RequestBody body =
        new RequestBody(
            message.getEntity(), socket, allowances, isInvited ? () -> invite(trigger) : null);
    Target target;
    try {
      target = Target.parse(message.getPath());
    } catch (HttpError e) {
      target = null; // the response has the error
    }
    HttpReply reply = HttpReply.text(HttpReply.SERVER_ERROR, "");
    try {
      reply = answer(message, target, headers, body);
      if (target == null) {
        watcher.noteMalformed();
      } else {
        watcher.noteResponse(target.segments(), reply.status());
      }
      ClassicHttpResponse response = new BasicClassicHttpResponse(reply.status());
      fill(response, reply);
      if (!body.isSkippable()) {
        hasUnreadInput = true;
        response.setHeader("Connection", "close");
        message.setEntity(null); // the library would read all of it
      }
      if (!headers.containsKey("host")) {
        // Only hand-written requests lack it, such as a probe's, and those read until the close.
        response.setHeader("Connection", "close");
      }
      if (message.getVersion().lessEquals(HttpVersion.HTTP_1_0) && reply.content() != null) {
        response.setVersion(HttpVersion.HTTP_1_0); // which has no chunks
      }
      trigger.submitResponse(response);
      if (target != null && !reply.isLongLived()) {
        watcher.noteDuration(target.segments(), clock.nanos() - beginNanos);
      }
    } finally {
      body.release();
      allowances.responses().remove(socket);
      if (reply.isLongLived()) {
        allowances.closeStream();
        watcher.noteStreams(-1);
      }
    }
  }

  private static void invite(ResponseTrigger trigger) throws IOException {
    try {
      trigger.sendInformation(new BasicClassicHttpResponse(100));
    } catch (HttpException e) {
      throw new IOException(e);
    }
  }

  /// Returns the reply of the pages, or the refusal.
  ///
  /// @param target null if it is malformed, so that parsing it again throws the error
  private HttpReply answer(
      ClassicHttpRequest message,
      @Nullable Target target,
      Map<String, String> headers,
      RequestBody body)
      throws IOException {
    try {
      allowances.countRequest(sender.host());
      HttpRequest request =
          new HttpRequest(
              message.getMethod(),
              target != null ? target : Target.parse(message.getPath()),
              headers,
              body,
              sender);
      HttpReply reply = pages.answer(request);
      if (reply.isLongLived()) {
        allowances.openStream();
        watcher.noteStreams(1);
      } else {
        allowances.responses().add(socket, reply.bytes().length, request.isReadOnly());
      }
      return reply;
    } catch (HttpError e) {
      e.limit().ifPresent(watcher::noteRefusal);
      return e.reply();
    } catch (MalformedChunkCodingException | MessageConstraintException e) {
      return new HttpError(HttpReply.BAD_REQUEST, "The chunks of the request body are malformed.")
          .reply();
    } catch (InterruptedException e) {
      throw stopping();
    } catch (RuntimeException e) {
      LOG.error("Cannot respond to the web client at {}", socket.remote(), e);
      return new HttpError(
              HttpReply.SERVER_ERROR, "The request has failed. The node's log has the reason.")
          .reply();
    }
  }

  private static InterruptedIOException stopping() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("the server stops");
  }

  private void fill(ClassicHttpResponse response, HttpReply reply) {
    response.setCode(reply.status());
    DEFAULT_HEADERS.forEach(header -> response.addHeader(header.getKey(), header.getValue()));
    reply.headers().forEach(response::setHeader);
    HttpReply.Content content = reply.content();
    if (reply.status() != HttpReply.NO_CONTENT && reply.status() != HttpReply.NOT_MODIFIED) {
      response.setHeader("Content-Type", reply.contentType());
      response.setEntity(
          content == null
              ? new ByteArrayEntity(reply.bytes(), null)
              : new Streamed(content, socket));
    }
  }

  /// A body that is written as it is produced.
  private static final class Streamed extends AbstractHttpEntity {
    private final HttpReply.Content content;
    private final PeerSocket socket;

    Streamed(HttpReply.Content content, PeerSocket socket) {
      super((String) null, null, true);
      this.content = content;
      this.socket = socket;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
      boolean isComplete = false;
      try {
        content.writeTo(out);
        isComplete = true;
      } catch (InterruptedException e) {
        throw stopping();
      } finally {
        if (!isComplete) {
          socket.close(); // the library would send the last chunk, as for a complete response
        }
      }
    }

    @Override
    public long getContentLength() {
      return -1;
    }

    @Override
    public InputStream getContent() {
      throw new UnsupportedOperationException("a response is only written");
    }

    @Override
    public boolean isStreaming() {
      return false;
    }

    @Override
    public void close() {}
  }
}

package io.millrace.bucket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ServerSocketFactory;

/// A TCP proxy on 127.0.0.1 in front of an HTTP server there. It has one fault at a time, which
/// applies to open connections too. Each connection counts its bytes from when the fault was set.
public final class FaultyProxy implements Closeable {
  private static final int BUFFER_BYTES = 64 * 1024;
  private static final Pattern CONTENT_LENGTH = Pattern.compile("(?i)\r\nContent-Length: *(\\d+)");

  private final ServerSocket listener;
  private final int targetPort;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final AtomicLong hits = new AtomicLong();
  private volatile Phase phase = new Phase(new None(), new CountDownLatch(1));
  private volatile String lastAnswered = "";

  /// The direction of bytes.
  public enum Direction {
    REQUESTS,
    RESPONSES
  }

  private sealed interface Fault {}

  private record None() implements Fault {}

  private record Slow(long bytesPerSecond) implements Fault {}

  private record Hang(Direction direction, long afterBytes) implements Fault {}

  private record Cut(Direction direction, long afterBytes) implements Fault {}

  private record Answer(String response) implements Fault {}

  private record Phase(Fault fault, CountDownLatch ended) {}

  public FaultyProxy(int targetPort) throws IOException {
    this(targetPort, ServerSocketFactory.getDefault());
  }

  /// A proxy that listens with sockets of `factory`, for example to terminate TLS.
  public FaultyProxy(int targetPort, ServerSocketFactory factory) throws IOException {
    listener = factory.createServerSocket();
    this.targetPort = targetPort;
    // Otherwise the kernel would take megabytes of a request that hangs.
    listener.setReceiveBufferSize(4 * BUFFER_BYTES);
    listener.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
    Thread.ofPlatform().daemon().name("proxy").start(this::accept);
  }

  public int port() {
    return listener.getLocalPort();
  }

  /// Forwards everything again, including what hangs.
  public void heal() {
    set(new None());
  }

  /// Limits each direction of each connection.
  public void slow(long bytesPerSecond) {
    set(new Slow(bytesPerSecond));
  }

  /// Stops reading in one direction, and keeps the connection open.
  public void hang(Direction direction, long afterBytes) {
    set(new Hang(direction, afterBytes));
  }

  /// Closes a connection after some bytes in one direction. `cut(RESPONSES, 0)` loses the responses
  /// to requests that take effect.
  public void cut(Direction direction, long afterBytes) {
    set(new Cut(direction, afterBytes));
  }

  /// Answers every request with 503 SlowDown.
  public void throttle() {
    fail(503, "SlowDown");
  }

  /// Answers every request with an error of S3, such as 403 and `AccessDenied`.
  public void fail(int status, String code) {
    answer(status, "<Error><Code>" + code + "</Code><Message>Injected</Message></Error>");
  }

  /// Answers every request itself.
  ///
  /// @param headers each as `Name: value`
  public void answer(int status, String body, String... headers) {
    StringBuilder response = new StringBuilder("HTTP/1.1 " + status + " Injected\r\n");
    for (String header : headers) {
      response.append(header).append("\r\n");
    }
    set(
        new Answer(
            response
                + "Connection: close\r\nContent-Length: "
                + body.length()
                + "\r\n\r\n"
                + body));
  }

  /// How often a request was answered by the proxy, or a connection hung or was cut.
  public long hits() {
    return hits.get();
  }

  /// The request line and the headers of the last request that the proxy answered itself.
  public String lastAnswered() {
    return lastAnswered;
  }

  private synchronized void set(Fault fault) {
    Phase previous = phase;
    phase = new Phase(fault, new CountDownLatch(1));
    previous.ended.countDown();
  }

  private void accept() {
    while (!listener.isClosed()) {
      Socket server = new Socket();
      try {
        Socket client = listener.accept();
        sockets.add(client);
        sockets.add(server);
        Thread.ofPlatform().daemon().name("proxy requests").start(() -> serve(client, server));
      } catch (IOException e) {
        drop(server); // the proxy was closed
      }
    }
  }

  private void serve(Socket client, Socket server) {
    try {
      server.connect(new InetSocketAddress(listener.getInetAddress(), targetPort));
      server.setTcpNoDelay(true);
      client.setTcpNoDelay(true);
    } catch (IOException e) {
      drop(client);
      drop(server);
      return;
    }
    Thread.ofPlatform()
        .daemon()
        .name("proxy responses")
        .start(() -> pump(server, client, Direction.RESPONSES));
    pump(client, server, Direction.REQUESTS);
  }

  private void pump(Socket from, Socket to, Direction direction) {
    try {
      forward(from, to, direction);
    } catch (IOException | InterruptedException e) {
      // One side has gone, and the other learns it from the close below.
    } finally {
      drop(from);
      drop(to);
    }
  }

  private void forward(Socket from, Socket to, Direction direction)
      throws IOException, InterruptedException {
    byte[] buffer = new byte[BUFFER_BYTES];
    Phase current = phase;
    long passed = 0;
    for (int count; (count = from.getInputStream().read(buffer)) > 0; passed += count) {
      if (!current.equals(phase)) {
        current = phase;
        passed = 0;
      }
      long end = passed + count;
      int sent = 0;
      switch (current.fault) {
        case Slow slow -> Thread.sleep(Duration.ofSeconds(count).dividedBy(slow.bytesPerSecond));
        case Hang hang when hang.direction == direction && end > hang.afterBytes -> {
          sent = (int) (hang.afterBytes - passed);
          to.getOutputStream().write(buffer, 0, sent);
          hits.incrementAndGet();
          current.ended.await();
        }
        case Cut cut when cut.direction == direction && end > cut.afterBytes -> {
          to.getOutputStream().write(buffer, 0, (int) (cut.afterBytes - passed));
          hits.incrementAndGet();
          return;
        }
        case Answer answer when direction == Direction.REQUESTS -> {
          InputStream begun = new ByteArrayInputStream(buffer, 0, count);
          lastAnswered = readRequest(new SequenceInputStream(begun, from.getInputStream()));
          hits.incrementAndGet();
          from.getOutputStream().write(answer.response.getBytes(ISO_8859_1));
          return;
        }
        case None _, Hang _, Cut _, Answer _ -> {}
      }
      to.getOutputStream().write(buffer, sent, count - sent);
    }
  }

  /// Returns the head. Skips the body, unless the client waits for permission to send it.
  private static String readRequest(InputStream request) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      int next = request.read();
      if (next < 0 || head.length() == BUFFER_BYTES) {
        throw new EOFException("the fault began in the middle of a request");
      }
      head.append((char) next);
    }
    Matcher length = CONTENT_LENGTH.matcher(head);
    if (length.find() && head.indexOf("100-continue") < 0) {
      request.skipNBytes(Long.parseLong(length.group(1)));
    }
    return head.toString();
  }

  private void drop(Socket socket) {
    sockets.remove(socket);
    try {
      socket.close();
    } catch (IOException e) {
      // It is unusable either way.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    sockets.forEach(this::drop);
    heal();
  }
}

package io.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The limits of the server, as a client on a raw socket meets them.
@Timeout(300)
final class WebServerTest {
  /// More than the buffers of a connection take.
  private static final int LARGE_BYTES = 16 << 20;

  private final Host host = new JdkHost((_, _) -> {});
  private final Semaphore entered = new Semaphore(0);
  private final CountDownLatch released = new CountDownLatch(1);
  private final List<Closeable> open = new ArrayList<>();
  private int port;

  @AfterEach
  void stop() throws IOException {
    released.countDown();
    for (Closeable each : open) {
      each.close();
    }
  }

  private void start(HttpLimits limits) throws IOException {
    WebServer server = new WebServer(host, limits);
    open.add(server);
    Net.Listener listener = host.net().listen(new Net.Endpoint("127.0.0.1", 0));
    port = listener.endpoint().port();
    server.serve(listener, new HttpRequest.Entrance(true, false), this::answer);
  }

  private HttpReply answer(HttpRequest request) throws IOException, InterruptedException {
    if (request.target().path().equals("/upload")) {
      request.body().stream().readNBytes(1500);
      entered.release();
    }
    String body = request.text();
    return switch (request.target().path()) {
      case "/busy" -> {
        hold();
        yield HttpReply.text(HttpReply.OK, body);
      }
      case "/large" -> HttpReply.of(HttpReply.OK, HttpReply.JSON, new byte[LARGE_BYTES]);
      case "/events" -> HttpReply.longLived("text/event-stream", _ -> hold());
      default -> HttpReply.text(HttpReply.OK, "got " + body);
    };
  }

  private void hold() throws InterruptedException {
    entered.release();
    released.await();
  }

  private Socket send(String text) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    open.add(socket);

    socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    return socket;
  }

  private String exchange(String text) throws IOException {
    Socket socket = send(text);
    socket.shutdownOutput();
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static String request(String path, String headers) {
    return "POST " + path + " HTTP/1.1\r\nHost: a\r\n" + headers + "\r\n";
  }

  private static String last(String path) {
    return request(path, "Connection: close\r\n");
  }

  @Test
  void oneConnectionCarriesSeveralRequestsAndChunks() throws IOException {
    start(HttpLimits.DEFAULT);

    String chunked =
        request("/", "Transfer-Encoding: chunked\r\n") + "1\r\na\r\n2\r\nbc\r\n0\r\n\r\n";

    assertThat(exchange(chunked + last("/"))).containsSubsequence("200", "got abc", "200", "got ");
  }

  @Test
  void refusesHeadsAndBodiesThatAreTooLargeOrAmbiguous() throws IOException {
    start(new HttpLimits(10, 4, 1000, 1000));

    String longest = "a".repeat(HttpLimits.MAX_LINE_BYTES - 100);
    assertThat(exchange(last("/" + longest))).startsWith("HTTP/1.1 200");
    assertThat(exchange(last("/" + longest + "a".repeat(200)))).startsWith("HTTP/1.1 400");
    assertThat(exchange(request("/", ("A: " + longest + "\r\n").repeat(3))))
        .startsWith("HTTP/1.1 400");
    assertThat(exchange(request("/", "A: b\r\n".repeat(70)))).startsWith("HTTP/1.1 400");
    assertThat(exchange(request("/", "Content-Length: 1\r\nTransfer-Encoding: chunked\r\n")))
        .startsWith("HTTP/1.1 400");
    assertThat(exchange(request("/", "Connection: close\r\nContent-Length: 5\r\n") + "12345"))
        .startsWith("HTTP/1.1 413");
    assertThat(
            exchange(
                request("/", "Connection: close\r\nTransfer-Encoding: chunked\r\n")
                    + "5\r\n12345\r\n0\r\n\r\n"))
        .startsWith("HTTP/1.1 413");
  }

  @Test
  void refusesAConnectionWhileAllOthersAreBusy() throws Exception {
    start(new HttpLimits(1, 4, 1000, 1000));
    send(last("/busy"));
    entered.acquire();

    assertThat(exchange(last("/"))).startsWith("HTTP/1.1 503").contains("http.max.connections");
  }

  @Test
  void aStalledUploadLosesItsMemoryToOthers() throws Exception {
    start(new HttpLimits(10, 2000, 1000, 1000));
    Socket stalled = send(request("/upload", "Content-Length: 2000\r\n") + "a".repeat(1500));
    entered.acquire();

    assertThat(exchange(request("/", "Content-Length: 500\r\n") + "b".repeat(500)))
        .startsWith("HTTP/1.1 200");
    assertThat(stalled.getInputStream().readAllBytes()).isEmpty();
  }

  @Test
  void anUnreadResponseLosesItsMemoryToOthers() throws Exception {
    start(new HttpLimits(10, 2000, LARGE_BYTES / 4, 1000));
    String large = last("/large").replace("POST", "GET");
    long beginNanos = System.nanoTime();
    Socket stalled = send(large);
    assertThat(stalled.getInputStream().read()).isEqualTo('H');

    while (exchange(large).startsWith("HTTP/1.1 503")) {
      Thread.sleep(100);
    }

    assertThat(stalled.getInputStream().readAllBytes().length).isLessThan(LARGE_BYTES);
    assertThat(Duration.ofNanos(System.nanoTime() - beginNanos))
        .as("a short pause is no stall")
        .isGreaterThan(Duration.ofSeconds(10));
  }

  @Test
  void halfOfTheConnectionsMayStream() throws Exception {
    start(new HttpLimits(3, 4, 1000, 1000));
    send(last("/events"));
    entered.acquire();

    assertThat(exchange(last("/events"))).startsWith("HTTP/1.1 503").contains("1 streaming");
    assertThat(exchange(last("/"))).startsWith("HTTP/1.1 200");
  }

  @Test
  void refusesRequestsBeyondTheRate() throws IOException {
    start(new HttpLimits(10, 4, 1000, 1));

    assertThat(exchange(request("/", "").repeat(100) + last("/")))
        .startsWith("HTTP/1.1 200")
        .contains("HTTP/1.1 429", "http.max.request.rate");
  }

  @Test
  void unfinishedLargeHeadsAreClosedBeyondTheirMemory() throws Exception {
    start(new HttpLimits(100, 4, 1000, 1000));
    String path = "/" + "a".repeat(HttpLimits.MAX_LINE_BYTES - 100);
    CountDownLatch closed = new CountDownLatch(20);
    for (int i = 0; i < 40; i++) {
      Socket socket = send("");
      Thread.startVirtualThread(
          () -> {
            try {
              socket.getOutputStream().write(("GET " + path).getBytes(StandardCharsets.UTF_8));
              socket.getInputStream().readAllBytes();
            } catch (IOException e) {
              // reset
            }
            closed.countDown();
          });
    }
    assertThat(closed.await(HttpLimits.PATIENCE.toSeconds() - 10, TimeUnit.SECONDS)).isTrue();
  }
}

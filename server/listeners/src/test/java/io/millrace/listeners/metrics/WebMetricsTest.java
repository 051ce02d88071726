package io.millrace.listeners.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.http.HttpLimits;
import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import io.millrace.http.WebServer;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The metrics of a server, as clients on raw sockets change them.
@Timeout(300)
final class WebMetricsTest {
  private final Host host = new JdkHost((_, _) -> {});
  private final Semaphore entered = new Semaphore(0);
  private final CountDownLatch released = new CountDownLatch(1);
  private final List<Closeable> open = new ArrayList<>();
  private WebMetrics metrics = metrics(1);
  private int port;

  @AfterEach
  void stop() throws IOException {
    released.countDown();
    for (Closeable each : open) {
      each.close();
    }
  }

  private WebMetrics metrics(int maxConnections) {
    return new WebMetrics(
        host.clock(), Map.of("iceberg", WebArea.CATALOG), maxConnections, _ -> {});
  }

  private void start(HttpLimits limits) throws IOException {
    metrics = metrics(limits.maxConnections());
    WebServer server = new WebServer(host, limits, metrics);
    open.add(server);
    Net.Listener listener = host.net().listen(new Net.Endpoint("127.0.0.1", 0));
    port = listener.endpoint().port();
    server.serve(listener, new HttpRequest.Entrance(true, false), this::answer);
  }

  private HttpReply answer(HttpRequest request) throws IOException, InterruptedException {
    var _ = request.text();
    if (request.target().flag("stream")) {
      return HttpReply.longLived("text/event-stream", _ -> hold());
    } else if (request.target().flag("busy")) {
      hold();
    }
    return HttpReply.text(request.target().number("status", HttpReply.OK, 200, 599), "");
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

  /// Returns when the server has ended the connection, and so has recorded all about its requests.
  private String exchange(String text) throws IOException {
    Socket socket = send(text);
    socket.shutdownOutput();
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static String post(String path, String body) {
    return "POST %s HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
        .formatted(path, body.length(), body);
  }

  /// The samples that begin with `millrace_http_` and a text, without both and without zeros.
  private List<String> counted(String name) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (TextExposition page = new TextExposition(out)) {
      metrics.writeTo(page);
    }
    String prefix = "millrace_http_" + name;
    return out.toString(StandardCharsets.UTF_8)
        .lines()
        .filter(line -> line.startsWith(prefix) && !line.matches(".* (0|0\\.0|NaN)"))
        .map(line -> line.substring(prefix.length()).replace("\"", "").strip())
        .toList();
  }

  @Test
  void requestsAreCountedByAreaAndStatus() throws IOException {
    start(HttpLimits.DEFAULT);
    for (String path :
        List.of(
            "/",
            "/api/topics",
            "/console.js?status=304",
            "/topics/a/records",
            "/v3/clusters?status=503",
            "/queues/a/receive?status=409",
            "/iceberg/v1/config",
            "/metrics",
            "/readyz",
            "/some/other.js?status=404",
            "/%zz")) {
      exchange(post(path, ""));
    }
    exchange("nonsense\r\n\r\n");

    assertThat(counted("requests_total"))
        .containsExactly(
            "{area=console,status=2xx} 2",
            "{area=console,status=3xx} 1",
            "{area=records,status=2xx} 1",
            "{area=records,status=5xx} 1",
            "{area=queues,status=4xx} 1",
            "{area=catalog,status=2xx} 1",
            "{area=metrics,status=2xx} 1",
            "{area=health,status=2xx} 1",
            "{area=other,status=4xx} 3");
    assertThat(counted("request_duration_seconds_count"))
        .contains("{area=console} 3", "{area=records} 2");
    assertThat(counted("request_duration_seconds{area=\"health\",")).hasSize(3);
  }

  @Test
  void aLongLivedResponseIsCountedButNotTimed() throws Exception {
    start(new HttpLimits(3, 4, 1000, 1000));
    Socket stream = send(post("/topics/a/events?stream=true", ""));
    entered.acquire();
    assertThat(counted("streams")).containsExactly("1");
    assertThat(counted("connections")).containsExactly("1");
    assertThat(counted("max_connections")).containsExactly("3");

    exchange(post("/api/records?stream=true", ""));
    released.countDown();
    var _ = stream.getInputStream().readAllBytes();

    assertThat(counted("streams")).isEmpty();
    assertThat(counted("refusals_total")).containsExactly("{limit=streams} 1");
    assertThat(counted("requests_total"))
        .containsExactly("{area=console,status=5xx} 1", "{area=records,status=2xx} 1");
    assertThat(counted("request_duration_seconds_count")).containsExactly("{area=console} 1");
    while (!counted("connections").isEmpty()) {
      Thread.sleep(10);
    }
  }

  @Test
  void theLimitOfConnectionsEvictsOneThatWaitsAndThenRefuses() throws Exception {
    start(new HttpLimits(1, 4, 1000, 1000));
    send("");
    send(post("/?busy=true", ""));
    entered.acquire();
    assertThat(exchange(post("/", ""))).startsWith("HTTP/1.1 503");

    assertThat(counted("evicted_connections_total")).containsExactly("1");
    assertThat(counted("refusals_total")).containsExactly("{limit=connections} 1");
  }

  @Test
  void refusalsForSizeAndRateNameTheirLimit() throws IOException {
    start(new HttpLimits(10, 4, 1000, 1));
    exchange(post("/", "12345"));
    String responses = exchange("GET / HTTP/1.1\r\nHost: a\r\n\r\n".repeat(100) + post("/", ""));

    int refused = responses.split("HTTP/1.1 429", -1).length - 1;
    assertThat(counted("refusals_total"))
        .containsExactly("{limit=request_rate} " + refused, "{limit=body_size} 1");
  }
}

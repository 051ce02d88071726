package io.millrace.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.millrace.host.Host;
import io.millrace.host.Http;
import io.millrace.host.jdk.JdkHost;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Calls with the real client, to a server on the loopback address.
final class WebCallTest {
  private final Host host = new JdkHost((_, _) -> {});
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private HttpServer server;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private URI uri() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/keys");
  }

  /// Responds with chunked encoding.
  private WebCall answering(int status, String location, byte[] body) {
    server.createContext(
        "/",
        (HttpExchange exchange) -> {
          requests.add(
              exchange.getRequestMethod()
                  + " "
                  + exchange.getRequestURI()
                  + " "
                  + exchange.getRequestHeaders().getFirst("Accept"));
          exchange.getResponseHeaders().add("Location", location);
          exchange.sendResponseHeaders(status, 0);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    return new WebCall(host, uri());
  }

  @Test
  void returnsTheBodyAsText() throws IOException {
    WebCall call = answering(200, "/ignored", "m\u00e4h".getBytes(UTF_8));

    assertThat(call.get(Map.of("Accept", "text/plain"))).isEqualTo("m\u00e4h");
    assertThat(requests).containsExactly("GET /keys text/plain");
  }

  @Test
  void followsAFewRedirectsOfAGet() {
    WebCall call = answering(302, "/other?a=b", new byte[0]);

    assertThatThrownBy(() -> call.get(Map.of())).hasMessageContaining("more than 5 times");
    assertThat(requests).hasSize(6).last().asString().startsWith("GET /other?a=b ");
    assertThatThrownBy(() -> call.post(Map.of(), new byte[0])).hasMessageContaining("302");
  }

  @Test
  void followsNoRedirectToAnotherScheme() {
    WebCall call = answering(301, "file:///keys", new byte[0]);

    assertThatThrownBy(() -> call.get(Map.of())).hasMessageContaining("is not followed");
  }

  @Test
  void refusesAnOversizedResponse() {
    WebCall call = answering(200, "/ignored", new byte[2 << 20]);

    assertThatThrownBy(() -> call.get(Map.of())).hasMessageContaining("more than 1048576 bytes");
  }

  @Test
  void aResponseThatNeverEndsTimesOut() {
    server.createContext("/", exchange -> exchange.sendResponseHeaders(200, 0));
    var request =
        new Http.Request(
            "GET",
            uri(),
            Map.of(),
            ByteBuffer.allocate(0),
            Optional.empty(),
            Duration.ofMillis(100),
            1);

    assertThatThrownBy(() -> host.http().send(request)).isInstanceOf(SocketTimeoutException.class);
  }

  @Test
  void anInvalidHeaderIsNamedWithoutItsValue() {
    assertThatThrownBy(() -> new WebCall(host, uri()).get(Map.of("Authorization", "secret\n")))
        .hasMessageContaining("Authorization")
        .hasMessageNotContaining("secret");
  }
}

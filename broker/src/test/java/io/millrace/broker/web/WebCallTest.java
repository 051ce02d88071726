package io.millrace.broker.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WebCallTest {
  private static final String CHUNKED = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";

  private interface Visit {
    void make(WebCall call, FakeWebServer server) throws IOException;
  }

  private static void visit(Visit visit) {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost site = simulation.host("site");
      SimulatedHost host = simulation.host("broker");
      simulation.run(
          host,
          "call",
          () ->
              visit.make(
                  new WebCall(host, URI.create("http://site:8080/keys")), new FakeWebServer(site)));
    }
  }

  /// The two bytes of a character are in two chunks.
  @Test
  void putsChunksTogether() {
    visit(
        (call, server) -> {
          server.answerWith(CHUNKED + "2;x=y\r\nm\u00c3\r\n003\r\n\u00a4h\r\r\n0\r\n\r\n");
          assertThat(call.get(Map.of("Accept", "text/plain"))).isEqualTo("m\u00e4h\r");
          assertThat(server.requests())
              .containsExactly(
                  """
                  GET /keys HTTP/1.1\r
                  Host: site:8080\r
                  Connection: close\r
                  Accept: text/plain\r
                  \r
                  """);
          server.answerWith("HTTP/1.1 200 OK\r\n\r\n5\r\n");
          assertThat(call.get(Map.of())).isEqualTo("5\r\n");
        });
  }

  @Test
  void followsAFewRedirects() {
    visit(
        (call, server) -> {
          server.answerWith("HTTP/1.1 302 Found\r\nlocation: /other?a=b\r\n\r\n");
          assertThatThrownBy(() -> call.get(Map.of())).hasMessageContaining("more than 5 times");
          assertThat(server.requests()).hasSize(6).last().asString().startsWith("GET /other?a=b ");
          assertThatThrownBy(() -> call.post(Map.of(), new byte[0])).hasMessageContaining("302");
          server.answerWith("HTTP/1.1 301 Moved\r\nLocation: file:///keys\r\n\r\n");
          assertThatThrownBy(() -> call.get(Map.of())).hasMessageContaining("is not followed");
        });
  }

  @Test
  void saysWhatWentWrong() {
    visit(
        (call, server) -> {
          for (String cut : new String[] {"", "5", "5\r\nab", "2\r\nab", "2\r\nab\r\n"}) {
            server.answerWith(CHUNKED + cut);
            assertThatThrownBy(() -> call.get(Map.of())).hasMessage("the answer broke off");
          }
          server.answerWith("");
          assertThatThrownBy(() -> call.get(Map.of()))
              .hasMessage("there was no answer within 10 seconds");
        });
  }
}

package io.millrace.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.MetricsPage;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Failed authentications over HTTP, in the metrics of a broker.
@Tag("slow")
@Timeout(300)
final class WebFailuresTest {
  private static final String FAILURES = "millrace_http_authentication_failures_total";

  @Test
  void wrongCredentialsAreCounted(@TempDir Path directory) throws Exception {
    try (InProcessBroker broker =
            InProcessBroker.startWith(
                directory,
                """
                http.listeners=http://127.0.0.1:0
                authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                super.users=User:ANONYMOUS
                connection.failed.authentication.delay.ms=0
                """);
        HttpClient client = HttpClient.newHttpClient()) {
      String wrong =
          "Basic " + Base64.getEncoder().encodeToString("ann:no".getBytes(StandardCharsets.UTF_8));
      assertThat(status(client, broker, "Bearer abc")).isEqualTo(401);
      List<Integer> statuses = new ArrayList<>();
      while (!statuses.contains(429)) {
        statuses.add(status(client, broker, wrong));
      }

      MetricsPage page = MetricsPage.of(broker);
      assertThat(page.value(FAILURES + "{method=\"token\"}")).isOne();
      assertThat(page.value(FAILURES + "{method=\"password\"}"))
          .isEqualTo(Collections.frequency(statuses, 401));
      assertThat(page.value(FAILURES + "{method=\"sign_on\"}")).isZero();
      assertThat(page.value("millrace_http_refusals_total{limit=\"wrong_passwords\"}")).isOne();
    }
  }

  private static int status(HttpClient client, InProcessBroker broker, String authorization)
      throws Exception {
    URI page = URI.create("http://" + broker.web().getFirst() + "/metrics");
    return client
        .send(
            HttpRequest.newBuilder(page).header("Authorization", authorization).build(),
            HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }
}

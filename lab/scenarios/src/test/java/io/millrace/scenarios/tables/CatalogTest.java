package io.millrace.scenarios.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.InProcessBroker;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.apache.iceberg.rest.responses.ErrorResponse;
import org.apache.iceberg.rest.responses.ErrorResponseParser;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class CatalogTest {
  @Test
  void onlyTheCatalogRefusesAnUnknownUserInIcebergsFormat(@TempDir Path directory)
      throws Exception {
    try (InProcessBroker broker =
        InProcessBroker.start(
            directory, "http.listeners", "http://127.0.0.1:0", "http.anonymous.access", "none")) {
      HttpResponse<String> response = get(broker, "/iceberg/v1/config");
      assertThat(response.statusCode()).isEqualTo(401);
      assertThat(response.headers().firstValue("WWW-Authenticate").orElseThrow())
          .startsWith("Basic");
      ErrorResponse error = ErrorResponseParser.fromJson(response.body());
      assertThat(error.code()).isEqualTo(401);
      assertThat(error.type()).isEqualTo("NotAuthorizedException");
      assertThat(error.message()).startsWith("This address admits no anonymous requests.");
      assertThat(get(broker, "/subjects").body()).startsWith("{\"error_code\":401,");
    }
  }

  private static HttpResponse<String> get(InProcessBroker broker, String path) throws Exception {
    URI address = URI.create("http://" + broker.web().getFirst() + path);
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(
          HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString());
    }
  }
}

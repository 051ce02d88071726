package io.millrace.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.registry.RegistryApi;
import io.millrace.schema.model.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class OpenApiTest {
  @Test
  void theDescriptionHasExactlyTheRoutes() throws IOException {
    List<String> described = new ArrayList<>();
    try (InputStream in =
        Objects.requireNonNull(RestApi.class.getResourceAsStream("openapi.json"))) {
      for (Map.Entry<String, JsonNode> path :
          Json.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8))
              .path("paths")
              .properties()) {
        Stream.of("get", "put", "post", "delete", "patch")
            .filter(path.getValue()::has)
            .forEach(
                method -> described.add(method.toUpperCase(Locale.ROOT) + " " + path.getKey()));
      }
    }
    assertThat(described)
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(RestApi.routes().stream(), RegistryApi.routes().stream()).toList());
  }
}

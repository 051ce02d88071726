package io.millrace.mirror.schemas;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.millrace.host.Http;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.SchemaRegistryRequest;
import io.millrace.protocol.message.SchemaRegistryResponse;
import io.millrace.schema.Registry;
import io.millrace.schema.RegistrySettings;
import io.millrace.schema.model.SchemaType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// This cluster's schema registry, while it receives a copy. In mode `IMPORT` it gives no IDs of
/// its own, which could collide with the source's.
public final class LocalRegistry {
  private static final String MODE = "/mode/" + Registry.encoded(":.__GLOBAL:");
  private static final String IMPORT = "IMPORT";

  /// The source is assumed to have given fewer IDs than this that were not copied.
  private static final int SKIPPED_IDS = 100_000;

  final Registry api;

  public LocalRegistry(MirrorServices services) {
    api = new Registry(request -> send(services, request), RegistrySettings.builtIn());
  }

  private static Http.Response send(MirrorServices services, Http.Request request)
      throws IOException, InterruptedException {
    String query = request.uri().getRawQuery();
    var call =
        SchemaRegistryRequest.builder()
            .method(request.method())
            .target(request.uri().getRawPath() + (query == null ? "" : "?" + query))
            .body(request.body())
            .build();
    var response =
        services
            .local()
            .call(
                services.broker().node().id(),
                ApiKey.SCHEMA_REGISTRY,
                0,
                call,
                SchemaRegistryResponse.class);
    services.local().check(response.errorCode(), "its schema registry");
    return new Http.Response(response.status(), Optional.empty(), response.body());
  }

  public boolean isImporting() throws IOException {
    return api.call("GET", MODE, null).path("mode").asText().equals(IMPORT);
  }

  public void beginImport() throws IOException {
    api.call(
        "PUT", MODE + "?force=true", JsonNodeFactory.instance.objectNode().put("mode", IMPORT));
  }

  /// Lets the registry give IDs again, well above those that it has.
  public void endImport() throws IOException {
    if (!isImporting()) {
      return;
    }
    List<Integer> ids = new ArrayList<>(List.of(0));
    api.forEachSchema("deleted=true", each -> ids.add(each.path("id").asInt()));
    long floor = (Collections.max(ids) / SKIPPED_IDS + 2L) * SKIPPED_IDS;
    for (JsonNode context : api.call("GET", "/contexts", null)) {
      // New IDs continue after the highest one, even when its schema is deleted.
      String subject = ":" + context.asText() + ":__skipped_ids";
      api.register(
          subject, Registry.request(SchemaType.AVRO, "\"null\"", List.of()).put("id", floor));
      api.delete(subject, "", true);
    }
    api.call("DELETE", MODE, null);
  }
}

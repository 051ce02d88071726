package io.millrace.tables.work;

import io.millrace.broker.BrokerServices;
import io.millrace.host.Http;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.SchemaRegistryRequest;
import io.millrace.protocol.message.SchemaRegistryResponse;
import io.millrace.schema.Registry;
import io.millrace.schema.RegistrySettings;
import io.millrace.schema.Schemas;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// Asks this broker's schema registry through its API, since features do not know each other.
record LocalSchemas(BrokerServices broker) implements Http {
  private static final Duration LIMIT = Duration.ofSeconds(15);

  /// Returns an empty cache, so that nothing is kept for a table between its rounds.
  Schemas open() {
    return new Schemas(new Registry(this, RegistrySettings.builtIn()));
  }

  @Override
  public Response send(Request request) throws IOException, InterruptedException {
    String query = request.uri().getRawQuery();
    var response =
        (SchemaRegistryResponse)
            broker
                .brokers()
                .send(
                    broker.node().id(),
                    ApiKey.SCHEMA_REGISTRY,
                    (short) 0,
                    SchemaRegistryRequest.builder()
                        .method(request.method())
                        .target(request.uri().getRawPath() + (query == null ? "" : "?" + query))
                        .build(),
                    broker.node().host().clock().deadlineIn(LIMIT));
    if (response.errorCode() != ErrorCode.NONE.code()) {
      throw new IOException(
          "the schema registry answers " + ErrorCode.forCode(response.errorCode()));
    }
    return new Response(response.status(), Optional.empty(), response.body());
  }
}

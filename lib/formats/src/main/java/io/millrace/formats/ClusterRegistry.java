package io.millrace.formats;

import io.millrace.client.Client;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.access.Machinery;
import io.millrace.connection.VersionedRequest;
import io.millrace.host.Http;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.SchemaRegistryRequest;
import io.millrace.protocol.message.SchemaRegistryResponse;
import io.millrace.schema.Registry;
import io.millrace.schema.RegistrySettings;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// Reaches the built-in registry of a Millrace cluster through a client's connections, so with its
/// addresses, its TLS and its user.
public final class ClusterRegistry implements Http {
  private static final int OK = 200;
  private static final int UNPROCESSABLE = 422;
  private static final int UNAVAILABLE = 503;

  private static final String ABSENT =
      "{\"error_code\":422,\"message\":\"This cluster has no schema registry: it runs Kafka, or an earlier version of Millrace.\"}";

  private final Cluster cluster;

  private ClusterRegistry(Cluster cluster) {
    this.cluster = cluster;
  }

  public static Registry of(Client client) {
    return new Registry(new ClusterRegistry(Machinery.of(client)), RegistrySettings.builtIn());
  }

  /// Whether the cluster has a registry that holds a topic. Asking costs no broker any memory.
  public static boolean isInUse(Client client) {
    return call(Machinery.of(client), SchemaRegistryRequest.builder().build(), false).status()
        == OK;
  }

  @Override
  public Response send(Request request) {
    String query = request.uri().getRawQuery();
    SchemaRegistryRequest call =
        SchemaRegistryRequest.builder()
            .method(request.method())
            .target(request.uri().getRawPath() + (query == null ? "" : "?" + query))
            .body(request.body())
            .build();
    // A deletion that is repeated would report that there is nothing to delete.
    SchemaRegistryResponse response = call(cluster, call, !request.method().equals("DELETE"));
    return new Response(response.status(), Optional.empty(), response.body());
  }

  /// @param waits whether the call is repeated while the registry is unavailable
  private static SchemaRegistryResponse call(
      Cluster cluster, SchemaRegistryRequest call, boolean waits) {
    String what = "calling the schema registry";
    try {
      SchemaRegistryResponse response =
          cluster.atAny(
              what,
              VersionedRequest.of(ApiKey.SCHEMA_REGISTRY, 0, call),
              SchemaRegistryResponse.class,
              answer ->
                  waits && answer.status() == UNAVAILABLE
                      ? ErrorCode.LEADER_NOT_AVAILABLE
                      : ErrorCode.forCode(answer.errorCode()));
      ClientException.Refused.ensureDone(what, response.errorCode(), response.errorMessage());
      return response;
    } catch (ClientException.Refused e) {
      if (e.code() != ErrorCode.UNSUPPORTED_VERSION) {
        throw e;
      }
      return SchemaRegistryResponse.builder()
          .status((short) UNPROCESSABLE)
          .body(StandardCharsets.UTF_8.encode(ABSENT))
          .build();
    }
  }
}

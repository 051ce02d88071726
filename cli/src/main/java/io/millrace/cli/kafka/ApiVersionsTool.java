package io.millrace.cli.kafka;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.Node;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ApiVersionsRequest;
import io.millrace.protocol.message.ApiVersionsResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// `kafka-broker-api-versions`
final class ApiVersionsTool {
  /// Health checks expect this tool to fail quickly.
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /// Millrace's own requests begin here. Kafka's tool has no names for them.
  private static final int FIRST_OWN_KEY = 1000;

  private ApiVersionsTool() {}

  static int run(Invocation call) {
    try (Cluster cluster =
        Target.of(call, new Flags(call.args(), Target.FLAGS)).cluster(PATIENCE)) {
      for (Node node : cluster.nodes()) {
        call.out()
            .printf(
                "%s (id: %s rack: %s isFenced: false) -> %s%n",
                node.endpoint(), node.id(), node.rack(), versions(cluster, node));
      }
    }
    return ClientCommand.OK;
  }

  private static String versions(Cluster cluster, Node node) {
    ApiVersionsResponse response;
    try {
      response =
          (ApiVersionsResponse)
              cluster.once(
                  node.endpoint(),
                  VersionedRequest.of(
                      ApiKey.API_VERSIONS, 2, ApiVersionsRequest.builder().build()));
    } catch (IOException e) {
      return "ERROR: " + e.getMessage();
    }
    Map<Short, String> lines = new TreeMap<>();
    for (ApiKey key : ApiKey.values()) {
      if (key.id() < FIRST_OWN_KEY && key.listeners().contains(ApiKey.Listener.BROKER)) {
        lines.put(key.id(), name(key) + ": UNSUPPORTED");
      }
    }
    for (var api : response.apiKeys()) {
      String range =
          api.minVersion()
              + (api.minVersion() == api.maxVersion() ? "" : " to " + api.maxVersion());
      lines.put(
          api.apiKey(),
          ApiKey.forId(api.apiKey())
              .filter(key -> key.id() < FIRST_OWN_KEY)
              .map(
                  key ->
                      "%s: %s [usable: %s]"
                          .formatted(
                              name(key), range, Math.min(key.highestVersion(), api.maxVersion())))
              .orElse("UNKNOWN(" + api.apiKey() + "): " + range));
    }
    return "(\n\t" + String.join(",\n\t", lines.values()) + "\n)";
  }

  private static String name(ApiKey key) {
    return Stream.of(key.name().split("_", -1))
        .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
        .collect(Collectors.joining("", "", "(" + key.id() + ")"));
  }
}

package io.millrace.client.admin;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.Node;
import io.millrace.client.error.ClientException;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsRequest.DescribeConfigsResource;
import io.millrace.protocol.message.DescribeConfigsResponse;
import io.millrace.protocol.message.DescribeConfigsResponse.DescribeConfigsResult;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest.AlterableConfig;
import io.millrace.protocol.message.IncrementalAlterConfigsResponse;
import io.millrace.protocol.message.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/// Reads and changes the settings of topics, brokers and groups.
public final class Settings {
  private static final int NEWEST_DESCRIBE = 4;
  private static final int NEWEST_ALTER = 1;
  private static final byte SET = 0;
  private static final byte DELETE = 1;

  private final Cluster cluster;

  public Settings(Cluster cluster) {
    this.cluster = cluster;
  }

  /// Returns the effective settings of an arbitrary broker, sorted by name.
  public List<Setting> ofAnyBroker() {
    return of(SettingsOf.BROKER, String.valueOf(cluster.nodes().iterator().next().id()));
  }

  /// Returns a resource's effective settings, sorted by name.
  ///
  /// @param name a topic name, group id or broker id; empty for the cluster-wide broker defaults
  public List<Setting> of(SettingsOf kind, String name) {
    DescribeConfigsRequest request =
        DescribeConfigsRequest.builder()
            .resources(
                List.of(
                    DescribeConfigsResource.builder()
                        .resourceType(kind.id())
                        .resourceName(name)
                        .configurationKeys(null)
                        .build()))
            .build();
    String what = "asking for the settings of " + named(kind, name);
    DescribeConfigsResult result =
        ask(
                kind,
                name,
                what,
                VersionedRequest.of(ApiKey.DESCRIBE_CONFIGS, NEWEST_DESCRIBE, request),
                DescribeConfigsResponse.class,
                answer -> ErrorCode.forCode(answer.results().getFirst().errorCode()))
            .results()
            .getFirst();
    ClientException.Refused.ensureDone(what, result.errorCode(), result.errorMessage());
    return result.configs().stream()
        .map(
            setting -> {
              Setting.Origin origin = Setting.Origin.forId(setting.configSource());
              boolean isOwn =
                  switch (kind) {
                    case TOPIC -> origin == Setting.Origin.TOPIC;
                    case BROKER ->
                        origin == Setting.Origin.BROKER || origin == Setting.Origin.ALL_BROKERS;
                    case GROUP -> origin == Setting.Origin.GROUP;
                  };
              return new Setting(
                  setting.name(), setting.value(), origin, isOwn, setting.isSensitive());
            })
        .sorted((a, b) -> a.name().compareTo(b.name()))
        .toList();
  }

  private static String named(SettingsOf kind, String name) {
    return kind.toString().toLowerCase(Locale.ROOT) + " '" + name + "'";
  }

  /// Sends a request about a specific broker to that broker, and others to any broker.
  private <R extends ApiMessage> R ask(
      SettingsOf kind,
      String name,
      String what,
      VersionedRequest request,
      Class<R> type,
      Function<R, ErrorCode> error) {
    if (kind != SettingsOf.BROKER || name.isEmpty()) {
      return cluster.atAny(what, request, type, error);
    }
    int node;
    try {
      node = Integer.parseInt(name);
    } catch (NumberFormatException e) {
      throw new ClientException.Refused(
          ErrorCode.INVALID_REQUEST, "'" + name + "' is not the id of a broker");
    }
    List<Integer> known = cluster.nodes().stream().map(Node::id).sorted().toList();
    if (!known.contains(node)) {
      throw new ClientException.Refused(
          ErrorCode.BROKER_ID_NOT_REGISTERED,
          "there is no broker %d; the brokers are %s".formatted(node, known));
    }
    return cluster.at(node, what, request, type, error);
  }

  /// Changes settings. An empty value deletes the override, so the default applies again.
  public void change(SettingsOf kind, String name, Map<String, Optional<String>> changes) {
    IncrementalAlterConfigsRequest request =
        IncrementalAlterConfigsRequest.builder()
            .resources(
                List.of(
                    AlterConfigsResource.builder()
                        .resourceType(kind.id())
                        .resourceName(name)
                        .configs(
                            new TreeMap<>(changes)
                                .entrySet().stream()
                                    .map(
                                        change ->
                                            AlterableConfig.builder()
                                                .name(change.getKey())
                                                .configOperation(
                                                    change.getValue().isPresent() ? SET : DELETE)
                                                .value(change.getValue().orElse(null))
                                                .build())
                                    .toList())
                        .build()))
            .build();
    String what = "changing the settings of " + named(kind, name);
    AlterConfigsResourceResponse result =
        ask(
                kind,
                name,
                what,
                VersionedRequest.of(ApiKey.INCREMENTAL_ALTER_CONFIGS, NEWEST_ALTER, request),
                IncrementalAlterConfigsResponse.class,
                answer -> ErrorCode.forCode(answer.responses().getFirst().errorCode()))
            .responses()
            .getFirst();
    ClientException.Refused.ensureDone(what, result.errorCode(), result.errorMessage());
  }
}

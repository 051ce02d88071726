package io.millrace.client.cluster;

import io.millrace.connection.ConnectionPool;
import io.millrace.connection.UnsupportedApiException;
import io.millrace.connection.VersionedRequest;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsRequest.DescribeConfigsResource;
import io.millrace.protocol.message.DescribeConfigsResponse;
import io.millrace.protocol.message.DescribeConfigsResponse.DescribeConfigsResult;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Distinguishes a topic that is still being created from one that does not exist. Metadata
/// responses have the same error for both. But a broker knows a topic's settings before its
/// partitions are ready, and the broker's own settings show whether it creates topics
/// automatically.
final class ExpectedTopics {
  private static final int NEWEST = 4;
  private static final byte TOPIC = 2;
  private static final byte BROKER = 4;
  private static final String AUTO_CREATE = "auto.create.topics.enable";

  private ExpectedTopics() {}

  /// Returns the missing topics that exist or are being created. Returns none if the broker does
  /// not reveal that, for example because the client lacks permission to describe settings.
  ///
  /// @param requested the topics that the broker was allowed to create
  static Set<String> among(
      List<String> missing,
      List<String> requested,
      Net.Endpoint node,
      Map<Integer, Node> nodes,
      ConnectionPool pool,
      Deadline deadline) {
    List<DescribeConfigsResource> resources = new ArrayList<>();
    missing.forEach(topic -> resources.add(resource(TOPIC, topic, "cleanup.policy")));
    if (!requested.isEmpty()) {
      nodes.values().stream()
          .filter(each -> each.endpoint().equals(node))
          .forEach(each -> resources.add(resource(BROKER, "" + each.id(), AUTO_CREATE)));
    }
    DescribeConfigsRequest request = DescribeConfigsRequest.builder().resources(resources).build();
    DescribeConfigsResponse response;
    try {
      response =
          (DescribeConfigsResponse)
              pool.call(
                  node, VersionedRequest.of(ApiKey.DESCRIBE_CONFIGS, NEWEST, request), deadline);
    } catch (UnsupportedApiException e) {
      return Set.of();
    } catch (IOException e) {
      // The broker is unreachable, so let the next one decide.
      return new TreeSet<>(missing);
    }
    Set<String> expected = new TreeSet<>();
    for (DescribeConfigsResult result : response.results()) {
      if (result.resourceType() == TOPIC && result.errorCode() == ErrorCode.NONE.code()) {
        expected.add(result.resourceName());
      } else if (result.configs().stream()
          .anyMatch(each -> each.name().equals(AUTO_CREATE) && "true".equals(each.value()))) {
        expected.addAll(requested);
      }
    }
    expected.retainAll(missing);
    return expected;
  }

  private static DescribeConfigsResource resource(byte type, String name, String key) {
    return DescribeConfigsResource.builder()
        .resourceType(type)
        .resourceName(name)
        .configurationKeys(List.of(key))
        .build();
  }
}

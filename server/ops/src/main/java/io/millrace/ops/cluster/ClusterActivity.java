package io.millrace.ops.cluster;

import io.millrace.connection.UnsupportedApiException;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeActivityRequest;
import io.millrace.protocol.message.DescribeActivityResponse;
import io.millrace.protocol.message.DescribeActivityResponse.GroupActivity;
import io.millrace.protocol.message.DescribeActivityResponse.ListenerCertificate;
import io.millrace.protocol.message.DescribeActivityResponse.RecentProducer;
import io.millrace.protocol.message.DescribeActivityResponse.TopicActivity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// What topics and groups have lately done, merged over all brokers. Apache Kafka does not tell.
///
/// @param topics without those that are idle
/// @param groups without those that have no offsets
/// @param certificates by broker
/// @param silent why brokers have not responded
/// @param gaps all reasons for which rates and groups may be missing, these among them
/// @param hasRates whether any broker has rates
public record ClusterActivity(
    SortedMap<String, TopicActivity> topics,
    SortedMap<String, GroupActivity> groups,
    SortedMap<Integer, List<ListenerCertificate>> certificates,
    List<String> silent,
    List<String> gaps,
    boolean hasRates) {
  /// Returns the activity of all topics and groups.
  public static ClusterActivity of(Inventory cluster) {
    return of(cluster, "");
  }

  /// Returns the activity of one topic, with its producers.
  public static ClusterActivity of(Inventory cluster, String topic) {
    var request = DescribeActivityRequest.builder().topic(topic).build();
    SortedMap<Integer, DescribeActivityResponse> responses = new TreeMap<>();
    List<String> silent = new ArrayList<>();
    cluster
        .askAll("the activity", broker -> ask(broker, request))
        .forEach(
            (id, answer) -> {
              answer.known().ifPresent(response -> responses.put(id, response));
              answer.problem().ifPresent(silent::add);
            });
    return merge(responses, silent);
  }

  private static DescribeActivityResponse ask(
      Inventory.Broker broker, DescribeActivityRequest request) throws IOException {
    try {
      var response =
          broker.send(ApiKey.DESCRIBE_ACTIVITY, 0, request, DescribeActivityResponse.class);
      ClusterOperations.check(response.errorCode(), null);
      return response;
    } catch (UnsupportedApiException e) {
      throw new IOException("it runs Kafka, or an earlier version of Millrace", e);
    }
  }

  /// Merges the responses of brokers, which are given by ID.
  ///
  /// @param silent the reasons for which brokers have no response
  public static ClusterActivity merge(
      SortedMap<Integer, DescribeActivityResponse> responses, List<String> silent) {
    SortedMap<String, TopicActivity> topics = new TreeMap<>();
    SortedMap<String, GroupActivity> groups = new TreeMap<>();
    SortedMap<Integer, List<ListenerCertificate>> certificates = new TreeMap<>();
    List<String> gaps = new ArrayList<>(silent);
    responses.forEach(
        (broker, response) -> {
          response.topics().forEach(each -> topics.merge(each.name(), each, ClusterActivity::sum));
          response.groups().forEach(each -> groups.merge(each.name(), each, ClusterActivity::sum));
          certificates.put(broker, response.certificates());
          if (!response.isSampled()) {
            gaps.add(
                "broker %d takes no samples: it needs http.listeners and metrics.history.max.series"
                    .formatted(broker));
          } else if (response.isPartial()) {
            gaps.add("broker " + broker + " has more groups than it samples in full");
          }
        });
    boolean hasRates = responses.values().stream().anyMatch(DescribeActivityResponse::isSampled);
    return new ClusterActivity(topics, groups, certificates, silent, gaps, hasRates);
  }

  /// Every broker knows the sizes in the store, so those do not add up.
  private static TopicActivity sum(TopicActivity one, TopicActivity other) {
    return TopicActivity.builder()
        .name(one.name())
        .bytesIn(one.bytesIn() + other.bytesIn())
        .recordsIn(one.recordsIn() + other.recordsIn())
        .bytesOut(one.bytesOut() + other.bytesOut())
        .openTransactionMs(Math.max(one.openTransactionMs(), other.openTransactionMs()))
        .storeBytes(one.storeBytes().isEmpty() ? other.storeBytes() : one.storeBytes())
        .producers(producers(one, other))
        .hasMoreProducers(one.hasMoreProducers() || other.hasMoreProducers())
        .build();
  }

  private static List<RecentProducer> producers(TopicActivity one, TopicActivity other) {
    Map<List<String>, RecentProducer> merged = new LinkedHashMap<>();
    Stream.concat(one.producers().stream(), other.producers().stream())
        .forEach(
            each ->
                merged.merge(
                    List.of(each.user(), each.clientId(), each.host()),
                    each,
                    (first, second) ->
                        first.toBuilder()
                            .lastMs(Math.max(first.lastMs(), second.lastMs()))
                            .records(first.records() + second.records())
                            .build()));
    return List.copyOf(merged.values());
  }

  /// The partitions of a share group have their state at several brokers.
  private static GroupActivity sum(GroupActivity one, GroupActivity other) {
    return GroupActivity.builder()
        .name(one.name())
        .lag(one.lag() + other.lag())
        .lagMs(Math.max(one.lagMs(), other.lagMs()))
        .recordsOut(Math.min(one.recordsOut(), other.recordsOut()))
        .isGrowing(one.isGrowing() || other.isGrowing())
        .isUnattended(one.isUnattended() || other.isUnattended())
        .build();
  }

  /// Returns the activity of a topic, which is all zeros if it is idle.
  public TopicActivity topic(String name) {
    return topics.getOrDefault(name, TopicActivity.builder().name(name).build());
  }

  /// Returns the size of a tiered topic in the object store; 0 for other topics.
  public long storeBytes(String topic) {
    return topic(topic).storeBytes().stream().mapToLong(each -> each).sum();
  }
}

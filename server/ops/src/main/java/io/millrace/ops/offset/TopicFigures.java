package io.millrace.ops.offset;

import io.millrace.client.cluster.TopicView;
import io.millrace.ops.cluster.Inventory;
import io.millrace.ops.cluster.Seen;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeLogDirsRequest;
import io.millrace.protocol.message.DescribeLogDirsRequest.DescribableLogDirTopic;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ListOffsetsRequest;
import io.millrace.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.millrace.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.millrace.protocol.message.ListOffsetsResponse;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The offsets and sizes of partitions, without those that silent brokers would have told.
///
/// @param sizes of all replicas that were reported; empty without `DESCRIBE` on the cluster
public record TopicFigures(
    Map<TopicPartition, Long> starts,
    Map<TopicPartition, Long> ends,
    Map<TopicPartition, Long> sizes) {
  private static final long START = -2;
  private static final long END = -1;

  private TopicFigures() {
    this(new HashMap<>(), new HashMap<>(), new HashMap<>());
  }

  public static TopicFigures of(Inventory cluster) {
    TopicFigures all = new TopicFigures();
    for (Seen<TopicFigures> answer :
        cluster.askAll("the logs", broker -> ask(broker, cluster.topics())).values()) {
      answer
          .known()
          .ifPresent(
              some -> {
                all.starts.putAll(some.starts);
                all.ends.putAll(some.ends);
                some.sizes.forEach(
                    (partition, bytes) -> all.sizes.merge(partition, bytes, Long::sum));
              });
    }
    return all;
  }

  private static TopicFigures ask(Inventory.Broker broker, List<TopicView> topics)
      throws IOException {
    List<TopicPartition> led =
        topics.stream()
            .flatMap(
                topic ->
                    Partitions.of(topic).stream()
                        .filter(each -> topic.partition(each.partition()).leader() == broker.id()))
            .toList();
    // The start comes first, so that it cannot be beyond the end.
    return new TopicFigures(offsets(broker, led, START), ends(broker, led), sizes(broker, topics));
  }

  /// Asks a leader once for end offsets, and leaves out those that it refuses.
  public static Map<TopicPartition, Long> ends(Inventory.Broker leader, List<TopicPartition> led)
      throws IOException {
    return offsets(leader, led, END);
  }

  private static Map<TopicPartition, Long> offsets(
      Inventory.Broker broker, List<TopicPartition> led, long time) throws IOException {
    Map<TopicPartition, Long> found = new HashMap<>();
    var request =
        ListOffsetsRequest.builder()
            .replicaId(-1)
            .topics(
                ByTopic.list(
                    led,
                    TopicPartition::topic,
                    each ->
                        ListOffsetsPartition.builder()
                            .partitionIndex(each.partition())
                            .timestamp(time)
                            .build(),
                    (name, parts) ->
                        ListOffsetsTopic.builder().name(name).partitions(parts).build()))
            .build();
    for (var topic :
        broker.send(ApiKey.LIST_OFFSETS, 9, request, ListOffsetsResponse.class).topics()) {
      for (var each : topic.partitions()) {
        if (each.errorCode() == ErrorCode.NONE.code()) {
          found.put(new TopicPartition(topic.name(), each.partitionIndex()), each.offset());
        }
      }
    }
    return found;
  }

  private static Map<TopicPartition, Long> sizes(Inventory.Broker broker, List<TopicView> topics)
      throws IOException {
    List<DescribableLogDirTopic> wanted =
        topics.size() != 1
            ? null
            : ByTopic.indexes(
                Partitions.of(topics.getFirst()),
                (name, indexes) ->
                    DescribableLogDirTopic.builder().topic(name).partitions(indexes).build());
    var request = DescribeLogDirsRequest.builder().topics(wanted).build();
    Map<TopicPartition, Long> sizes = new HashMap<>();
    for (var directory :
        broker
            .send(ApiKey.DESCRIBE_LOG_DIRS, 4, request, DescribeLogDirsResponse.class)
            .results()) {
      for (var topic : directory.topics()) {
        for (var each : topic.partitions()) {
          sizes.merge(
              new TopicPartition(topic.name(), each.partitionIndex()),
              each.partitionSize(),
              Long::sum);
        }
      }
    }
    return sizes;
  }

  /// Returns the records of the partitions whose offsets are known.
  public long records(TopicView topic) {
    return Partitions.of(topic).stream()
        .filter(this::isCounted)
        .mapToLong(each -> ends.getOrDefault(each, 0L) - starts.getOrDefault(each, 0L))
        .sum();
  }

  /// Returns the number of the other partitions.
  public long uncounted(TopicView topic) {
    return Partitions.of(topic).stream().filter(each -> !isCounted(each)).count();
  }

  private boolean isCounted(TopicPartition partition) {
    return starts.containsKey(partition) && ends.containsKey(partition);
  }
}

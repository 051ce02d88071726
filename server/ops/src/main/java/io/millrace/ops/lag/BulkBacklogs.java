package io.millrace.ops.lag;

import io.millrace.client.cluster.TopicView;
import io.millrace.connection.UnsupportedApiException;
import io.millrace.coordinator.lag.PartitionLag;
import io.millrace.ops.cluster.Inventory;
import io.millrace.ops.lag.GroupCensus.TopicLag;
import io.millrace.ops.offset.TopicFigures;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeBacklogRequest;
import io.millrace.protocol.message.DescribeBacklogRequest.BacklogPosition;
import io.millrace.protocol.message.DescribeBacklogRequest.BacklogTopic;
import io.millrace.protocol.message.DescribeBacklogResponse;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Gatherers;

/// Measures the lag at many offsets, of which several may be in one partition.
final class BulkBacklogs {
  /// A broker reads from its log for each offset, and serves nothing else on the connection
  /// meanwhile.
  private static final int PLACES_PER_REQUEST = 2_000;

  /// The next offset that a group reads.
  record Place(TopicPartition partition, long offset) {}

  private BulkBacklogs() {}

  /// Leaves out the places whose partitions have no leader, or one that does not respond.
  static Map<Place, TopicLag> of(Inventory cluster, Set<Place> places) {
    Map<Place, TopicLag> found = new HashMap<>();
    if (places.isEmpty()) {
      return found;
    }
    Map<String, TopicView> topics = new HashMap<>();
    cluster.topics().forEach(topic -> topics.put(topic.name(), topic));
    Map<Integer, List<Place>> byLeader = new HashMap<>();
    for (Place place : places) {
      TopicView topic = topics.get(place.partition.topic());
      if (topic != null && place.partition.partition() < topic.partitions().size()) {
        int leader = topic.partition(place.partition.partition()).leader();
        byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(place);
      }
    }
    cluster
        .askAll(
            "the lag", leader -> askLeader(leader, byLeader.getOrDefault(leader.id(), List.of())))
        .values()
        .forEach(answer -> answer.known().ifPresent(found::putAll));
    return found;
  }

  private static Map<Place, TopicLag> askLeader(Inventory.Broker leader, List<Place> places)
      throws IOException {
    Map<Place, TopicLag> found = new HashMap<>();
    try {
      for (List<Place> some :
          places.stream().gather(Gatherers.windowFixed(PLACES_PER_REQUEST)).toList()) {
        ask(leader, some, found);
      }
    } catch (UnsupportedApiException e) {
      askForEnds(leader, places, found);
    }
    return found;
  }

  private static void ask(Inventory.Broker leader, List<Place> places, Map<Place, TopicLag> found)
      throws IOException {
    var request =
        DescribeBacklogRequest.builder()
            .topics(
                ByTopic.list(
                    places,
                    place -> place.partition.topic(),
                    place ->
                        BacklogPosition.builder()
                            .partitionIndex(place.partition.partition())
                            .offset(place.offset)
                            .build(),
                    (name, parts) -> BacklogTopic.builder().name(name).partitions(parts).build()))
            .build();
    var response = leader.send(ApiKey.DESCRIBE_BACKLOG, 0, request, DescribeBacklogResponse.class);
    long nowMs = System.currentTimeMillis();
    for (var topic : response.topics()) {
      for (var each : topic.partitions()) {
        if (each.errorCode() == ErrorCode.NONE.code()) {
          PartitionLag lag =
              PartitionLag.at(
                  nowMs,
                  each.offset(),
                  each.endOffset(),
                  each.stableOffset(),
                  each.timeMs(),
                  each.recordsPerBatch(),
                  each.skippedOffsets());
          found.put(
              new Place(new TopicPartition(topic.name(), each.partitionIndex()), each.offset()),
              new TopicLag(lag.records(), (long) lag.seconds().orElse(0)));
        }
      }
    }
  }

  /// Apache Kafka tells the age of a record only to a client that reads it.
  private static void askForEnds(
      Inventory.Broker leader, List<Place> places, Map<Place, TopicLag> found) throws IOException {
    Map<TopicPartition, Long> ends =
        TopicFigures.ends(leader, places.stream().map(Place::partition).distinct().toList());
    for (Place place : places) {
      Long end = ends.get(place.partition);
      if (end != null) {
        long records = Math.max(0, end - place.offset);
        found.put(place, new TopicLag(records, records == 0 ? 0 : GroupLags.UNKNOWN));
      }
    }
  }
}

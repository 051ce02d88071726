package io.millrace.ops.lag;

import io.millrace.client.Client;
import io.millrace.client.cluster.Node;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.access.Machinery;
import io.millrace.connection.UnsupportedApiException;
import io.millrace.connection.VersionedRequest;
import io.millrace.coordinator.lag.PartitionLag;
import io.millrace.ops.lag.GroupCensus.TopicLag;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeBacklogRequest;
import io.millrace.protocol.message.DescribeBacklogRequest.BacklogPosition;
import io.millrace.protocol.message.DescribeBacklogRequest.BacklogTopic;
import io.millrace.protocol.message.DescribeBacklogResponse;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.time.Duration;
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

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// The next offset that a group reads.
  record Place(TopicPartition partition, long offset) {}

  private BulkBacklogs() {}

  /// Leaves out the places whose partitions have no leader, or one that does not respond.
  static Map<Place, TopicLag> of(Client client, Set<Place> places) {
    Map<Place, TopicLag> found = new HashMap<>();
    if (places.isEmpty()) {
      return found;
    }
    Map<String, TopicView> topics = new HashMap<>();
    client.admin().topics().list().forEach(topic -> topics.put(topic.name(), topic));
    Map<Integer, List<Place>> byLeader = new HashMap<>();
    for (Place place : places) {
      TopicView topic = topics.get(place.partition.topic());
      if (topic != null && place.partition.partition() < topic.partitions().size()) {
        int leader = topic.partition(place.partition.partition()).leader();
        byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(place);
      }
    }
    for (Node leader : client.nodes()) {
      List<Place> own = byLeader.getOrDefault(leader.id(), List.of());
      try {
        for (List<Place> some :
            own.stream().gather(Gatherers.windowFixed(PLACES_PER_REQUEST)).toList()) {
          ask(client, leader, some, found);
        }
      } catch (UnsupportedApiException e) {
        askForEnds(client, own, found);
      } catch (IOException e) {
        // The lag at this leader stays unknown.
      }
    }
    return found;
  }

  private static void ask(
      Client client, Node leader, List<Place> places, Map<Place, TopicLag> found)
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
    var response =
        (DescribeBacklogResponse)
            Machinery.of(client)
                .once(
                    leader.endpoint(),
                    VersionedRequest.of(ApiKey.DESCRIBE_BACKLOG, 0, request),
                    client.in(TIMEOUT));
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
  private static void askForEnds(Client client, List<Place> places, Map<Place, TopicLag> found) {
    Map<TopicPartition, Long> ends;
    try {
      ends =
          client.admin().offsets().end(places.stream().map(Place::partition).distinct().toList());
    } catch (ClientException.Refused | ClientException.TimedOut e) {
      return; // The lag at this leader stays unknown.
    }
    for (Place place : places) {
      long records = Math.max(0, ends.getOrDefault(place.partition, 0L) - place.offset);
      found.put(place, new TopicLag(records, records == 0 ? 0 : GroupLags.UNKNOWN));
    }
  }
}

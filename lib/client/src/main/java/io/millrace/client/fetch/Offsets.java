package io.millrace.client.fetch;

import io.millrace.client.cluster.Attempts;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.Node;
import io.millrace.client.error.ClientException;
import io.millrace.connection.UnsupportedApiException;
import io.millrace.connection.VersionedRequest;
import io.millrace.host.Deadline;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeBacklogRequest;
import io.millrace.protocol.message.DescribeBacklogRequest.BacklogPosition;
import io.millrace.protocol.message.DescribeBacklogRequest.BacklogTopic;
import io.millrace.protocol.message.DescribeBacklogResponse;
import io.millrace.protocol.message.DescribeBacklogResponse.BacklogPartitionResult;
import io.millrace.protocol.message.DescribeBacklogResponse.BacklogTopicResult;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ListOffsetsRequest;
import io.millrace.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.millrace.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.millrace.protocol.message.ListOffsetsResponse;
import io.millrace.protocol.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import io.millrace.protocol.message.ListOffsetsResponse.ListOffsetsTopicResponse;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Looks up the start offsets, end offsets and offsets by timestamp of partitions at their leaders.
public final class Offsets {
  private static final int NEWEST = 10;
  private static final int NEWEST_BACKLOG = 0;
  private static final long END = -1;
  private static final long START = -2;

  private final Cluster cluster;
  private final boolean committedOnly;

  /// The deadline for a single attempt; null to retry until all leaders have responded.
  private final @Nullable Deadline limit;

  /// @param committedOnly whether a partition ends at its last stable offset
  public Offsets(Cluster cluster, boolean committedOnly) {
    this(cluster, committedOnly, null);
  }

  private Offsets(Cluster cluster, boolean committedOnly, @Nullable Deadline limit) {
    this.cluster = cluster;
    this.committedOnly = committedOnly;
    this.limit = limit;
  }

  /// Returns a lookup that sends only one request to each leader. Its results omit partitions whose
  /// leaders do not respond by the deadline.
  public Offsets onceUntil(Deadline deadline) {
    return new Offsets(cluster, committedOnly, deadline);
  }

  /// Returns the offset of the oldest record in each partition.
  public Map<TopicPartition, Long> start(Collection<TopicPartition> partitions) {
    return at(partitions, START);
  }

  /// Returns the offset after the newest record in each partition.
  public Map<TopicPartition, Long> end(Collection<TopicPartition> partitions) {
    return at(partitions, END);
  }

  /// Returns each partition's last stable offset, the end for readers of committed records.
  public Map<TopicPartition, Long> stable(Collection<TopicPartition> partitions) {
    return new Offsets(cluster, true).end(partitions);
  }

  /// Returns each partition's first offset with a timestamp at or after `time`, or its end offset
  /// if there is none.
  public Map<TopicPartition, Long> since(Collection<TopicPartition> partitions, Instant time) {
    // Get the end offsets first, so that records arriving between the two requests are not skipped.
    Map<TopicPartition, Long> ends = end(partitions);
    Map<TopicPartition, Long> found = at(ends.keySet(), epochMillis(time));
    found.replaceAll((partition, offset) -> offset < 0 ? ends.getOrDefault(partition, 0L) : offset);
    return found;
  }

  private Map<TopicPartition, Long> at(Collection<TopicPartition> partitions, long timestamp) {
    return fromLeaders(partitions, (leader, some, found) -> ask(leader, some, timestamp, found));
  }

  /// Returns each partition's backlog from the given offset. Empty if the cluster does not support
  /// this request; Apache Kafka does not.
  public Optional<Map<TopicPartition, Backlog>> backlog(Map<TopicPartition, Long> positions) {
    if (!cluster.versions().has(ApiKey.DESCRIBE_BACKLOG)) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          fromLeaders(
              positions.keySet(),
              (leader, some, found) -> askBacklog(leader, some, positions, found)));
    } catch (ClientException.Refused e) {
      if (e.code() == ErrorCode.UNSUPPORTED_VERSION) {
        return Optional.empty(); // Some brokers run an older version.
      }
      throw e;
    }
  }

  /// The broker to query, and the deadline for its response.
  private record Leader(Node node, Deadline deadline) {}

  /// A request to a leader.
  @FunctionalInterface
  private interface Question<T> {
    /// Adds the leader's results to `found`. Returns the error for the missing partitions.
    String ask(Leader leader, List<TopicPartition> partitions, Map<TopicPartition, T> found)
        throws IOException;
  }

  private <T> Map<TopicPartition, T> fromLeaders(
      Collection<TopicPartition> partitions, Question<T> question) {
    Map<TopicPartition, T> found = new TreeMap<>();
    List<TopicPartition> left = new ArrayList<>(partitions);
    Attempts attempts =
        cluster.attempts(cluster.patience(), "asking for offsets of " + first(left));
    while (true) {
      String reason = "no leader is known";
      IOException cause = null;
      Map<Node, List<TopicPartition>> byLeader = cluster.byLeader(left, limit == null);
      int toAsk = byLeader.size();
      for (var entry : byLeader.entrySet()) {
        Leader leader = new Leader(entry.getKey(), deadline(toAsk--));
        try {
          reason = question.ask(leader, entry.getValue(), found);
        } catch (UnsupportedApiException e) {
          throw ClientException.Refused.because(
              "asking for offsets", ErrorCode.UNSUPPORTED_VERSION, e.getMessage());
        } catch (IOException e) {
          reason = String.valueOf(e.getMessage());
          cause = e;
        }
      }
      left.removeIf(found::containsKey);
      if (left.isEmpty()) {
        attempts.succeed();
        return found;
      }
      cluster.metadata().refresh();
      if (limit != null) {
        return found;
      }
      attempts.waitAfter(reason, cause);
    }
  }

  /// Returns the deadline for the next request, so that an unresponsive leader leaves time for the
  /// others.
  private Deadline deadline(int questions) {
    Deadline longest = cluster.requestDeadline();
    if (limit == null || limit.isNever()) {
      return longest;
    }
    long left = limit.remainingNanos(cluster.host().clock().nanos());
    return longest.earlier(cluster.host().clock().deadlineIn(Duration.ofNanos(left / questions)));
  }

  private static String first(List<TopicPartition> partitions) {
    return partitions.isEmpty() ? "nothing" : partitions.getFirst().toString();
  }

  /// Adds the leader's offsets to `found`. Returns the error for the missing partitions.
  private String ask(
      Leader leader,
      List<TopicPartition> partitions,
      long timestamp,
      Map<TopicPartition, Long> found)
      throws IOException {
    ListOffsetsRequest request =
        ListOffsetsRequest.builder()
            .replicaId(-1)
            .isolationLevel((byte) (committedOnly ? 1 : 0))
            .timeoutMs((int) cluster.settings().requestTimeout().toMillis())
            .topics(
                ByTopic.list(
                    partitions,
                    TopicPartition::topic,
                    partition ->
                        ListOffsetsPartition.builder()
                            .partitionIndex(partition.partition())
                            .timestamp(timestamp)
                            .build(),
                    (name, parts) ->
                        ListOffsetsTopic.builder().name(name).partitions(parts).build()))
            .build();
    ListOffsetsResponse response =
        (ListOffsetsResponse)
            cluster.once(
                leader.node.endpoint(),
                VersionedRequest.of(ApiKey.LIST_OFFSETS, NEWEST, request),
                leader.deadline);
    String reason = "";
    for (ListOffsetsTopicResponse topic : response.topics()) {
      for (ListOffsetsPartitionResponse partition : topic.partitions()) {
        TopicPartition name = new TopicPartition(topic.name(), partition.partitionIndex());
        ErrorCode error = checked(name, partition.errorCode());
        if (error == ErrorCode.NONE) {
          found.put(name, partition.offset());
        } else {
          reason = error.toString();
        }
      }
    }
    return reason;
  }

  /// Returns the error if it is retriable or `NONE`, and throws otherwise.
  private static ErrorCode checked(TopicPartition partition, short code) {
    ErrorCode error = ErrorCode.forCode(code);
    if (error == ErrorCode.NONE
        || error.isRetriable()
        || error == ErrorCode.FENCED_LEADER_EPOCH
        || error == ErrorCode.UNKNOWN_SERVER_ERROR) {
      return error;
    }
    throw ClientException.Refused.because("asking for an offset of " + partition, error, null);
  }

  private String askBacklog(
      Leader leader,
      List<TopicPartition> partitions,
      Map<TopicPartition, Long> positions,
      Map<TopicPartition, Backlog> found)
      throws IOException {
    DescribeBacklogRequest request =
        DescribeBacklogRequest.builder()
            .topics(
                ByTopic.list(
                    partitions,
                    TopicPartition::topic,
                    partition ->
                        BacklogPosition.builder()
                            .partitionIndex(partition.partition())
                            .offset(positions.getOrDefault(partition, 0L))
                            .build(),
                    (name, parts) -> BacklogTopic.builder().name(name).partitions(parts).build()))
            .build();
    DescribeBacklogResponse response =
        (DescribeBacklogResponse)
            cluster.once(
                leader.node.endpoint(),
                VersionedRequest.of(ApiKey.DESCRIBE_BACKLOG, NEWEST_BACKLOG, request),
                leader.deadline);
    String reason = "";
    for (BacklogTopicResult topic : response.topics()) {
      for (BacklogPartitionResult partition : topic.partitions()) {
        TopicPartition name = new TopicPartition(topic.name(), partition.partitionIndex());
        ErrorCode error = checked(name, partition.errorCode());
        if (error == ErrorCode.NONE) {
          found.put(
              name,
              new Backlog(
                  partition.endOffset(),
                  partition.stableOffset(),
                  partition.timeMs(),
                  partition.recordsPerBatch(),
                  partition.skippedOffsets()));
        } else {
          reason = error.toString();
        }
      }
    }
    return reason;
  }

  /// Clamps the time, because `Instant.MIN` and `Instant.MAX` overflow.
  private static long epochMillis(Instant time) {
    if (time.isBefore(Instant.EPOCH)) {
      return 0;
    }
    return time.isAfter(Instant.ofEpochMilli(Long.MAX_VALUE))
        ? Long.MAX_VALUE
        : time.toEpochMilli();
  }
}

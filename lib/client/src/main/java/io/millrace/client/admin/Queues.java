package io.millrace.client.admin;

import io.millrace.client.cluster.Attempts;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.CoordinatorKind;
import io.millrace.client.cluster.Node;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.connection.UnsupportedApiException;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.RedriveOutcome;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.AlterShareGroupOffsetsRequest;
import io.millrace.protocol.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition;
import io.millrace.protocol.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic;
import io.millrace.protocol.message.AlterShareGroupOffsetsResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeShareGroupOffsetsRequest;
import io.millrace.protocol.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup;
import io.millrace.protocol.message.DescribeShareGroupOffsetsResponse;
import io.millrace.protocol.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.RedriveRecordsRequest;
import io.millrace.protocol.message.RedriveRecordsResponse;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Inspects and changes the state of share groups. [Groups] lists, describes and deletes them, and
/// [Settings] has their settings, under [SettingsOf#GROUP].
public final class Queues {
  private static final int NEWEST_OFFSETS = 1;
  private static final int NEWEST_ALTER = 0;
  private static final int NEWEST_REDRIVE = 0;

  /// The most offsets that one request may redrive.
  private static final int MAX_REDRIVEN = 10_000;

  private final Cluster cluster;

  Queues(Cluster cluster) {
    this.cluster = cluster;
  }

  /// Returns whether there is a share group with this id.
  public boolean exists(String id) {
    try {
      return new ShareGroupLookup(cluster).find(id, "describing group '" + id + "'").isPresent();
    } catch (ClientException.Refused e) {
      if (e.code() == ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
        return true; // Only the topics of its members are hidden.
      }
      throw e;
    }
  }

  /// Returns whether the cluster has key order, backoff, delivery times and redrive for its share
  /// groups. Apache Kafka does not.
  public boolean hasExtensions() {
    return cluster.versions().has(ApiKey.REDRIVE_RECORDS);
  }

  /// Returns the offset of the oldest unfinished record in each partition where a group has
  /// started.
  public Map<TopicPartition, Long> offsets(String id) {
    Map<TopicPartition, Long> offsets = new TreeMap<>();
    stored(id)
        .forEach(
            (partition, data) -> {
              ClientException.Refused.ensureDone(
                  "asking for the offset of group '" + id + "' in " + partition,
                  data.errorCode(),
                  data.errorMessage());
              if (data.startOffset() >= 0) {
                offsets.put(partition, data.startOffset());
              }
            });
    return offsets;
  }

  /// Whether a group exists, and has state for all partitions of a topic.
  public boolean isSubscribed(String id, TopicView topic) {
    try {
      return stored(id).keySet().stream().filter(each -> each.topic().equals(topic.name())).count()
          >= topic.partitions().size();
    } catch (ClientException.Refused e) {
      if (e.code() != ErrorCode.GROUP_ID_NOT_FOUND) {
        throw e;
      }
      return false;
    }
  }

  /// Returns a group's lag in each partition, and what its records wait for.
  public Map<TopicPartition, QueueStatus> status(String id) {
    Map<TopicPartition, QueueStatus> statuses = new TreeMap<>();
    stored(id)
        .forEach(
            (partition, data) -> {
              ErrorCode error = ErrorCode.forCode(data.errorCode());
              statuses.put(
                  partition,
                  error == ErrorCode.NONE
                      ? new QueueStatus(
                          data.startOffset(), data.lag(), null, 0, null, null, null, null)
                      : new QueueStatus(
                          -1, -1, null, 0, null, null, error.message() + " (" + error + ")", null));
            });
    if (hasExtensions()) {
      new QueueLookup(cluster).refine(id, statuses);
    }
    return statuses;
  }

  private Map<TopicPartition, DescribeShareGroupOffsetsResponsePartition> stored(String id) {
    String what = "asking for the offsets of share group '" + id + "'";
    checkSupport(what);
    DescribeShareGroupOffsetsRequest request =
        DescribeShareGroupOffsetsRequest.builder()
            .groups(
                List.of(
                    DescribeShareGroupOffsetsRequestGroup.builder()
                        .groupId(id)
                        .topics(null)
                        .build()))
            .build();
    var group =
        cluster
            .atCoordinator(
                CoordinatorKind.GROUP,
                id,
                what,
                VersionedRequest.of(ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS, NEWEST_OFFSETS, request),
                DescribeShareGroupOffsetsResponse.class,
                response -> ErrorCode.forCode(response.groups().getFirst().errorCode()))
            .groups()
            .getFirst();
    ClientException.Refused.ensureDone(what, group.errorCode(), group.errorMessage());
    Map<TopicPartition, DescribeShareGroupOffsetsResponsePartition> found = new TreeMap<>();
    for (var topic : group.topics()) {
      topic
          .partitions()
          .forEach(
              data ->
                  found.put(new TopicPartition(topic.topicName(), data.partitionIndex()), data));
    }
    return found;
  }

  private void checkSupport(String what) {
    if (!cluster.versions().has(ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS)) {
      throw ClientException.Refused.because(
          what, ErrorCode.UNSUPPORTED_VERSION, "the cluster has no share groups");
    }
  }

  /// Sets a group's start offsets, and forgets which later records it had finished. The group must
  /// have no members. It is created if necessary.
  public void seek(String id, Map<TopicPartition, Long> offsets) {
    String what = "moving the offsets of share group '" + id + "'";
    checkSupport(what);
    AlterShareGroupOffsetsRequest request =
        AlterShareGroupOffsetsRequest.builder()
            .groupId(id)
            .topics(
                ByTopic.list(
                    new TreeMap<>(offsets).entrySet(),
                    each -> each.getKey().topic(),
                    each ->
                        new AlterShareGroupOffsetsRequestPartition(
                            each.getKey().partition(), each.getValue(), List.of()),
                    (name, parts) ->
                        new AlterShareGroupOffsetsRequestTopic(name, parts, List.of())))
            .build();
    AlterShareGroupOffsetsResponse response =
        cluster.atCoordinator(
            CoordinatorKind.GROUP,
            id,
            what,
            VersionedRequest.of(ApiKey.ALTER_SHARE_GROUP_OFFSETS, NEWEST_ALTER, request),
            AlterShareGroupOffsetsResponse.class,
            answer -> ErrorCode.forCode(answer.errorCode()));
    ClientException.Refused.ensureDone(what, response.errorCode(), response.errorMessage());
    for (var topic : response.responses()) {
      for (var partition : topic.partitions()) {
        ClientException.Refused.ensureDone(
            what + " in " + new TopicPartition(topic.topicName(), partition.partitionIndex()),
            partition.errorCode(),
            partition.errorMessage());
      }
    }
  }

  /// Delivers finished records to a group again, under their own offsets and with a new delivery
  /// count. No other group notices. Apache Kafka refuses this.
  ///
  /// @param topic the topic as [io.millrace.client.Client#describe] returned it. If it has been
  ///   recreated since, the call fails
  /// @param isDryRun whether to return the outcomes without changing anything
  /// @return the outcome of each offset, which is never `BUSY`
  public Map<Long, RedriveOutcome> redrive(
      String id, TopicView topic, int partition, Collection<Long> offsets, boolean isDryRun) {
    TopicPartition name = topic.named(partition);
    String what = "redriving records of " + name + " to group '" + id + "'";
    Map<Long, RedriveOutcome> outcomes = new TreeMap<>();
    SortedSet<Long> left = new TreeSet<>(offsets);
    Attempts attempts = cluster.attempts(cluster.patience(), what);
    while (!left.isEmpty()) {
      List<Long> some = left.stream().limit(MAX_REDRIVEN).toList();
      RedriveRecordsRequest request =
          RedriveRecordsRequest.builder()
              .groupId(id)
              .topicId(topic.id())
              .partitionIndex(partition)
              .offsets(some)
              .validateOnly(isDryRun)
              .build();
      List<Byte> codes = askLeader(name, request, what, attempts);
      int before = left.size();
      for (int i = 0; i < codes.size(); i++) {
        RedriveOutcome outcome = RedriveOutcome.forCode(codes.get(i));
        if (outcome != RedriveOutcome.BUSY) {
          outcomes.put(some.get(i), outcome);
          left.remove(some.get(i));
        }
      }
      if (left.size() == before) {
        attempts.waitAfter(
            "offset "
                + left.first()
                + " is still on its way to the dead-letter topic, or from the object store",
            null);
      } else {
        attempts.succeed();
        attempts = cluster.attempts(cluster.patience(), what);
      }
    }
    return outcomes;
  }

  private List<Byte> askLeader(
      TopicPartition partition, RedriveRecordsRequest request, String what, Attempts attempts) {
    while (true) {
      Node leader = cluster.leader(partition);
      String reason = "no leader is known";
      IOException cause = null;
      try {
        if (leader != null) {
          var response =
              (RedriveRecordsResponse)
                  cluster.once(
                      leader.endpoint(),
                      VersionedRequest.of(ApiKey.REDRIVE_RECORDS, NEWEST_REDRIVE, request));
          ErrorCode error = ErrorCode.forCode(response.errorCode());
          if (!Cluster.isTemporary(error)) {
            ClientException.Refused.ensureDone(what, response.errorCode(), response.errorMessage());
            return response.outcomes();
          }
          reason = Objects.requireNonNullElse(response.errorMessage(), error.toString());
        }
      } catch (UnsupportedApiException e) {
        throw ClientException.Refused.because(what, ErrorCode.UNSUPPORTED_VERSION, e.getMessage());
      } catch (IOException e) {
        reason = String.valueOf(e.getMessage());
        cause = e;
      }
      if (leader != null && !request.validateOnly()) {
        attempts.noteUnknownOutcome();
      }
      cluster.metadata().refresh();
      attempts.waitAfter(reason, cause);
    }
  }
}

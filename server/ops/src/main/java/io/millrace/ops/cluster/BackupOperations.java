package io.millrace.ops.cluster;

import io.millrace.client.admin.Admin;
import io.millrace.client.admin.Groups;
import io.millrace.client.admin.Queues;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.CoordinatorKind;
import io.millrace.client.error.ClientException;
import io.millrace.connection.VersionedRequest;
import io.millrace.host.Net;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeArchiveRequest;
import io.millrace.protocol.message.DescribeArchiveResponse;
import io.millrace.protocol.message.DescribeClusterResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.OffsetCommitResponse;
import io.millrace.protocol.message.RestoreClusterRequest;
import io.millrace.protocol.message.RestoreClusterResponse;
import io.millrace.protocol.message.RestoreClusterResponse.RestoredOffset;
import io.millrace.protocol.message.SkipLostRecordsRequest;
import io.millrace.protocol.message.SkipLostRecordsResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Describes a cluster's object store, and restores backups. Methods throw `IOException` with a
/// message for the operator.
public final class BackupOperations {
  /// A restore reads all offsets of groups before it responds.
  private static final Duration RESTORE_LIMIT = Duration.ofHours(1);

  /// The last version that names topics.
  private static final int COMMIT_VERSION = 9;

  private final ClusterOperations operations;
  private final Cluster cluster;

  BackupOperations(ClusterOperations operations, Cluster cluster) {
    this.operations = operations;
    this.cluster = cluster;
  }

  /// Empty if the cluster has no store, and nothing is wrong with that.
  public Optional<DescribeArchiveResponse> describe(Duration timeout) throws IOException {
    Optional<DescribeArchiveResponse> response =
        operations
            .trySend(ApiKey.DESCRIBE_ARCHIVE, DescribeArchiveRequest.builder().build(), timeout)
            .map(DescribeArchiveResponse.class::cast);
    if (response.isPresent()) {
      ClusterOperations.check(response.get().errorCode(), response.get().errorMessage());
    }
    return response.filter(each -> !each.url().isEmpty() || !each.problems().isEmpty());
  }

  /// Restores everything but the offsets of groups, which [#commit] takes from the response.
  public RestoreClusterResponse restore(RestoreClusterRequest request) throws IOException {
    RestoreClusterResponse response =
        (RestoreClusterResponse)
            operations
                .trySend(ApiKey.RESTORE_CLUSTER, request, RESTORE_LIMIT)
                .orElseThrow(
                    () ->
                        new IOException(
                            "this cluster cannot restore: it runs Kafka, or an earlier version of Millrace"));
    if (response.errorCode() != ErrorCode.NONE.code()) {
      throw new IOException(response.errorMessage());
    }
    return response;
  }

  /// Has every broker skip what the store has lost of the partitions that it leads. Returns a line
  /// for each range.
  ///
  /// @param topics empty for all
  public List<String> skipLost(List<String> topics, boolean isDryRun) throws IOException {
    if (!cluster.versions().has(ApiKey.SKIP_LOST_RECORDS)) {
      throw new IOException(
          "this cluster cannot skip lost records: it runs Kafka, or an earlier version of Millrace");
    }
    SkipLostRecordsRequest request =
        SkipLostRecordsRequest.builder().topics(topics).isDryRun(isDryRun).build();
    List<String> ranges = new ArrayList<>();
    for (DescribeClusterResponse.DescribeClusterBroker broker : operations.cluster().brokers()) {
      if (!broker.isFenced()) {
        var response =
            (SkipLostRecordsResponse)
                operations.send(
                    new Net.Endpoint(broker.host(), broker.port()),
                    ApiKey.SKIP_LOST_RECORDS,
                    0,
                    request,
                    RESTORE_LIMIT);
        ClusterOperations.check(response.errorCode(), response.errorMessage());
        ranges.addAll(response.ranges());
      }
    }
    return ranges;
  }

  /// Commits restored offsets. A group keeps those that it has already, so a restore that is run
  /// again moves no consumer back.
  ///
  /// @return for each group, an empty text or why it has failed
  public SortedMap<String, String> commit(List<RestoredOffset> offsets) {
    Map<String, List<RestoredOffset>> byGroup = new TreeMap<>();
    offsets.forEach(
        each -> byGroup.computeIfAbsent(each.groupId(), id -> new ArrayList<>()).add(each));
    SortedMap<String, String> results = new TreeMap<>();
    byGroup.forEach(
        (id, ofGroup) -> {
          try {
            // The old coordinators may still have had the state of a deleted share group.
            List<RestoredOffset> committed =
                ofGroup.stream().filter(each -> !each.isShareGroup()).toList();
            if (committed.isEmpty()) {
              seekShareGroup(id, ofGroup);
            } else {
              commitGroup(id, committed);
            }
            results.put(id, "");
          } catch (ClientException.Refused e) {
            results.put(id, String.valueOf(e.getMessage()));
          }
        });
    return results;
  }

  private void seekShareGroup(String id, List<RestoredOffset> offsets) {
    Queues queues = Admin.of(cluster).queues();
    Map<TopicPartition, Long> wanted = new TreeMap<>();
    offsets.forEach(each -> wanted.put(partitionOf(each), each.offset()));
    wanted.keySet().removeAll(queues.exists(id) ? queues.offsets(id).keySet() : Set.of());
    if (!wanted.isEmpty()) {
      queues.seek(id, wanted);
    }
  }

  private void commitGroup(String id, List<RestoredOffset> offsets) {
    Set<TopicPartition> present = new Groups(cluster).offsets(id).keySet();
    List<RestoredOffset> wanted =
        offsets.stream().filter(each -> !present.contains(partitionOf(each))).toList();
    if (wanted.isEmpty()) {
      return;
    }
    OffsetCommitRequest request =
        OffsetCommitRequest.builder()
            .groupId(id)
            .topics(
                ByTopic.list(
                    wanted.stream().sorted(Comparator.comparing(RestoredOffset::topic)).toList(),
                    RestoredOffset::topic,
                    each ->
                        OffsetCommitRequest.OffsetCommitRequestPartition.builder()
                            .partitionIndex(each.partition())
                            .committedOffset(each.offset())
                            .committedMetadata(each.metadata())
                            .build(),
                    (name, partitions) ->
                        OffsetCommitRequest.OffsetCommitRequestTopic.builder()
                            .name(name)
                            .partitions(partitions)
                            .build()))
            .build();
    String what = "restoring the offsets of group '" + id + "'";
    OffsetCommitResponse response =
        cluster.atCoordinator(
            CoordinatorKind.GROUP,
            id,
            what,
            VersionedRequest.of(ApiKey.OFFSET_COMMIT, COMMIT_VERSION, request),
            OffsetCommitResponse.class,
            BackupOperations::firstError);
    ClientException.Refused.ensureDone(what, firstError(response).code(), null);
  }

  private static ErrorCode firstError(OffsetCommitResponse response) {
    return response.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .map(each -> ErrorCode.forCode(each.errorCode()))
        .filter(error -> error != ErrorCode.NONE)
        .findFirst()
        .orElse(ErrorCode.NONE);
  }

  private static TopicPartition partitionOf(RestoredOffset offset) {
    return new TopicPartition(offset.topic(), offset.partition());
  }
}

package io.millrace.broker.replicas;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.peer.PeerConnections;
import io.millrace.host.Clock;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.ListOffsetsRequest;
import io.millrace.protocol.message.ListOffsetsResponse;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.repair.OtherReplicas;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the other replicas of a partition for records that the log of this broker has lost. It
/// reads them as a consumer does, so that the leader does not mistake this replica for a lagging
/// one.
public final class PeerRecords implements OtherReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(PeerRecords.class);

  /// The version with topic ids.
  private static final short FETCH_VERSION = 13;

  private static final short LIST_OFFSETS_VERSION = 6;
  private static final int FETCH_BYTES = 1 << 20;
  private static final int DOWNLOAD_WAIT_MS = 1_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /// The replica id with which a follower tells its log end offset.
  private static final int DEBUGGING_CONSUMER = -2;

  private static final long LATEST = -1;

  private final Clock clock;
  private final int brokerId;
  private final ClusterMetadata metadata;
  private final PeerConnections peers;
  private final DirectoryAssignments assignments;

  public PeerRecords(
      Clock clock,
      int brokerId,
      ClusterMetadata metadata,
      PeerConnections peers,
      DirectoryAssignments assignments) {
    this.clock = clock;
    this.brokerId = brokerId;
    this.metadata = metadata;
    this.peers = peers;
    this.assignments = assignments;
  }

  private static Optional<Partition> placement(ClusterImage image, PartitionLog log) {
    return image
        .topic(log.partition().topic())
        .filter(topic -> topic.id().equals(log.topicId()))
        .map((Topic topic) -> topic.partition(log.partition().partition()));
  }

  /// The other replicas that have all committed records.
  private Set<Integer> complete(Partition placement) {
    Set<Integer> complete = new LinkedHashSet<>(placement.isr());
    complete.addAll(placement.elr());
    complete.remove(brokerId);
    return complete;
  }

  @Override
  public Answer read(PartitionLog log, OffsetRange missing) throws InterruptedException {
    ClusterImage image = metadata.committed();
    Optional<Partition> placement = placement(image, log);
    if (placement.isEmpty()) {
      return new Answer.Unknown(); // The log of the metadata, which must not have a gap.
    }
    Set<Integer> complete = complete(placement.get());
    Set<Integer> all = new LinkedHashSet<>(complete);
    all.addAll(placement.get().replicas());
    all.remove(brokerId);
    boolean isUnknown = false;
    for (int id : all) {
      boolean isActive = image.broker(id).filter(Broker::isActive).isPresent();
      Answer answer = isActive ? ask(id, log, missing) : new Answer.Unknown();
      if (answer instanceof Answer.Batches
          || (answer instanceof Answer.None && complete.contains(id))) {
        return answer;
      }
      isUnknown |=
          answer instanceof Answer.Unknown
              && !(isActive && complete.isEmpty() && endsBy(id, log, missing.from()));
    }
    if (!isUnknown) {
      return new Answer.Nobody();
    }
    return complete.isEmpty() ? new Answer.Unlikely() : new Answer.Unknown();
  }

  /// Whether a replica has no records from `offset` on. A follower's response to a fetch does not
  /// show that.
  private boolean endsBy(int id, PartitionLog log, long offset) throws InterruptedException {
    var partition =
        ListOffsetsRequest.ListOffsetsPartition.builder()
            .partitionIndex(log.partition().partition())
            .timestamp(LATEST);
    var topic =
        ListOffsetsRequest.ListOffsetsTopic.builder()
            .name(log.partition().topic())
            .partitions(List.of(partition.build()));
    var request =
        ListOffsetsRequest.builder().replicaId(DEBUGGING_CONSUMER).topics(List.of(topic.build()));
    try {
      var response =
          (ListOffsetsResponse)
              peers.send(
                  id,
                  ApiKey.LIST_OFFSETS,
                  LIST_OFFSETS_VERSION,
                  request.build(),
                  clock.deadlineIn(TIMEOUT));
      return response.topics().stream()
          .flatMap(each -> each.partitions().stream())
          .anyMatch(each -> each.errorCode() == ErrorCode.NONE.code() && each.offset() <= offset);
    } catch (IOException e) {
      LOG.debug("Broker {} did not return the end of {}", id, log.partition(), e);
      return false;
    }
  }

  private Answer ask(int id, PartitionLog log, OffsetRange missing) throws InterruptedException {
    boolean isTiered = log.remote() != null;
    FetchRequest request =
        FetchRequest.builder()
            .minBytes(1)
            .maxWaitMs(isTiered ? DOWNLOAD_WAIT_MS : 0)
            .maxBytes(FETCH_BYTES)
            .sessionEpoch(-1)
            .topics(
                List.of(
                    FetchRequest.FetchTopic.builder()
                        .topicId(log.topicId())
                        .partitions(
                            List.of(
                                FetchRequest.FetchPartition.builder()
                                    .partition(log.partition().partition())
                                    .fetchOffset(missing.from())
                                    .partitionMaxBytes(FETCH_BYTES)
                                    .build()))
                        .build()))
            .build();
    try {
      FetchResponse response =
          (FetchResponse)
              peers.send(id, ApiKey.FETCH, FETCH_VERSION, request, clock.deadlineIn(TIMEOUT));
      List<FetchResponse.PartitionData> partitions = new ArrayList<>();
      response.responses().forEach(topic -> partitions.addAll(topic.partitions()));
      return partitions.isEmpty()
          ? new Answer.Unknown()
          : answer(partitions.getFirst(), missing, isTiered);
    } catch (IOException e) {
      LOG.debug("Broker {} did not return records of {}", id, log.partition(), e);
      return new Answer.Unknown();
    }
  }

  private static Answer answer(
      FetchResponse.PartitionData data, OffsetRange missing, boolean isTiered) {
    ErrorCode error = ErrorCode.forCode(data.errorCode());
    if (error == ErrorCode.OFFSET_OUT_OF_RANGE) {
      return new Answer.None(); // It has deleted the records.
    }
    if (error != ErrorCode.NONE || data.preferredReadReplica() >= 0) {
      return new Answer.Unknown();
    }
    if (data.records() instanceof RecordData.Buffer buffer && buffer.sizeInBytes() > 0) {
      return new Answer.Batches(buffer.bytes());
    }
    // A replica also responds without records while it downloads them from the store.
    return !isTiered && data.highWatermark() >= missing.to()
        ? new Answer.None()
        : new Answer.Unknown();
  }

  @Override
  public void handOver(PartitionLog log, long lostFrom) {
    ClusterImage image = metadata.committed();
    boolean isNeeded =
        placement(image, log).stream()
            .flatMap(placement -> complete(placement).stream())
            .noneMatch(id -> image.broker(id).filter(Broker::isActive).isPresent());
    if (isNeeded || log.damage().isUnresolved()) {
      return;
    }
    LOG.warn(
        "{} is damaged here from offset {} on, and other replicas do not answer: it is copied again",
        log.partition(),
        lostFrom);
    try {
      log.damage().found(lostFrom);
      assignments.assign(log.topicId(), log.partition(), LogDirectories.LOST);
    } catch (IOException e) {
      LOG.error("Cannot mark {} as damaged: {}", log.partition(), e.getMessage());
    }
  }
}

package io.millrace.broker.replicas;

import io.millrace.cluster.peer.ControllerChannel;
import io.millrace.cluster.peer.ControllerUnavailableException;
import io.millrace.host.Host;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.AssignReplicasToDirsRequest;
import io.millrace.protocol.message.AssignReplicasToDirsResponse;
import io.millrace.protocol.message.ErrorCode;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports to the controller which log directory holds a replica, if the metadata names another
/// (KIP-858). One AssignReplicasToDirs request is in flight at a time, with all changes that arose
/// during the previous one. The controller writes the directories into the metadata.
public final class DirectoryAssignments implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryAssignments.class);

  private static final short VERSION = 0;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration PAUSE = Duration.ofMillis(200);

  private final Host host;
  private final int brokerId;
  private final LongSupplier brokerEpoch;
  private final ControllerChannel controller;
  private final Outbox<Assignment> outbox;

  private record Assignment(Uuid topicId, TopicPartition partition, Uuid directory) {}

  public DirectoryAssignments(
      Host host, int brokerId, LongSupplier brokerEpoch, ControllerChannel controller) {
    this.host = host;
    this.brokerId = brokerId;
    this.brokerEpoch = brokerEpoch;
    this.controller = controller;
    this.outbox = new Outbox<>(host.tasks());
  }

  public void start() {
    outbox.start("directory-assignments", this::tell);
  }

  /// Reports that a replica is in this directory.
  void assign(Uuid topicId, TopicPartition partition, Uuid directory) {
    outbox.add(new Assignment(topicId, partition, directory));
  }

  private void tell(List<Assignment> batch) throws InterruptedException {
    // Only the newest report of each replica counts.
    TreeMap<TopicPartition, Assignment> assignments = new TreeMap<>();
    batch.forEach(each -> assignments.put(each.partition(), each));
    if (!send(assignments)) {
      outbox.putBack(List.copyOf(assignments.values()));
      host.clock().sleep(PAUSE);
    }
  }

  /// Returns whether the controller has accepted the reports. Errors for individual replicas are
  /// final: those replicas no longer belong to this broker.
  private boolean send(Map<TopicPartition, Assignment> batch) throws InterruptedException {
    try {
      AssignReplicasToDirsResponse response =
          (AssignReplicasToDirsResponse)
              controller.send(
                  ApiKey.ASSIGN_REPLICAS_TO_DIRS,
                  VERSION,
                  request(batch),
                  host.clock().deadlineIn(TIMEOUT));
      ErrorCode error = ErrorCode.forCode(response.errorCode());
      if (error != ErrorCode.NONE) {
        LOG.debug("The controller rejected the directory assignments: {}", error);
      }
      return error == ErrorCode.NONE;
    } catch (ControllerUnavailableException e) {
      LOG.info("Cannot send directory assignments to the controller: {}", e.getMessage());
      return false;
    }
  }

  private AssignReplicasToDirsRequest request(Map<TopicPartition, Assignment> batch) {
    TreeMap<Uuid, TreeMap<Uuid, List<AssignReplicasToDirsRequest.PartitionData>>> byDirectory =
        new TreeMap<>();
    batch.forEach(
        (partition, assignment) ->
            byDirectory
                .computeIfAbsent(assignment.directory(), _ -> new TreeMap<>())
                .computeIfAbsent(assignment.topicId(), _ -> new ArrayList<>())
                .add(
                    AssignReplicasToDirsRequest.PartitionData.builder()
                        .partitionIndex(partition.partition())
                        .build()));
    List<AssignReplicasToDirsRequest.DirectoryData> directories = new ArrayList<>();
    byDirectory.forEach(
        (directory, topics) ->
            directories.add(
                AssignReplicasToDirsRequest.DirectoryData.builder()
                    .id(directory)
                    .topics(
                        topics.entrySet().stream()
                            .map(
                                topic ->
                                    AssignReplicasToDirsRequest.TopicData.builder()
                                        .topicId(topic.getKey())
                                        .partitions(topic.getValue())
                                        .build())
                            .toList())
                    .build()));
    return AssignReplicasToDirsRequest.builder()
        .brokerId(brokerId)
        .brokerEpoch(brokerEpoch.getAsLong())
        .directories(directories)
        .build();
  }

  @Override
  public void close() throws IOException {
    outbox.close();
  }
}

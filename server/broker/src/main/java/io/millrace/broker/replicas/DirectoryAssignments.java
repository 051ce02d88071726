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
import io.millrace.storage.directory.LogDirectories;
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
  private final LogDirectories directories;
  private final Outbox<Assignment> outbox;

  /// @param isFound whether the log was found there while the metadata names another usable
  ///   directory
  private record Assignment(
      Uuid topicId, TopicPartition partition, Uuid directory, boolean isFound) {}

  public DirectoryAssignments(
      Host host,
      int brokerId,
      LongSupplier brokerEpoch,
      ControllerChannel controller,
      LogDirectories directories) {
    this.host = host;
    this.brokerId = brokerId;
    this.brokerEpoch = brokerEpoch;
    this.controller = controller;
    this.directories = directories;
    this.outbox = new Outbox<>(host.tasks());
  }

  public void start() {
    outbox.start("directory-assignments", this::tell);
  }

  /// Reports that a replica is in this directory.
  void assign(Uuid topicId, TopicPartition partition, Uuid directory) {
    outbox.add(new Assignment(topicId, partition, directory, false));
  }

  /// Reports that the log of a replica was found in `directory`, although the metadata names
  /// `assigned`.
  void correct(Uuid topicId, TopicPartition partition, Uuid assigned, Uuid directory) {
    boolean isUsable =
        directories.onlineIds().stream()
            .anyMatch(id -> id.equals(assigned) || id.asUnusable().equals(assigned));
    outbox.add(new Assignment(topicId, partition, directory, isUsable));
  }

  /// At registration the controller withdraws eligibility from the replicas that the metadata place
  /// in a rolled-back directory. It misses a log that was being moved out of there. That replica is
  /// first reported as absent, so that the next report counts as the loss of its records.
  private Uuid reported(Assignment assignment) {
    return assignment.isFound() && directories.isRolledBack(assignment.directory())
        ? LogDirectories.ABSENT
        : assignment.directory();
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
    // Read first: with a valid epoch, the rolled-back directories are known.
    long epoch = brokerEpoch.getAsLong();
    TreeMap<Uuid, TreeMap<Uuid, List<AssignReplicasToDirsRequest.PartitionData>>> byDirectory =
        new TreeMap<>();
    batch.forEach(
        (partition, assignment) ->
            byDirectory
                .computeIfAbsent(reported(assignment), _ -> new TreeMap<>())
                .computeIfAbsent(assignment.topicId(), _ -> new ArrayList<>())
                .add(
                    AssignReplicasToDirsRequest.PartitionData.builder()
                        .partitionIndex(partition.partition())
                        .build()));
    List<AssignReplicasToDirsRequest.DirectoryData> reports = new ArrayList<>();
    byDirectory.forEach(
        (directory, topics) ->
            reports.add(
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
        .brokerEpoch(epoch)
        .directories(reports)
        .build();
  }

  @Override
  public void close() throws IOException {
    outbox.close();
  }

  /// Whether this broker has handled the response to its registration.
  public boolean isRegistered() {
    return brokerEpoch.getAsLong() >= 0;
  }
}

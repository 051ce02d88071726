package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.BatchLimit;
import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.group.streams.task.TaskAssignment;
import io.millrace.coordinator.group.streams.task.TaskId;
import io.millrace.coordinator.group.streams.topology.ResolvedTopology;
import io.millrace.coordinator.group.streams.topology.Topology;
import io.millrace.coordinator.group.streams.topology.TopologyChecks;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.TaskIds;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest.TaskOffset;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks of a StreamsGroupHeartbeat that do not depend on the group.
///
/// | epoch | required | not allowed |
/// |---|---|---|
/// | any | group id, member id; all three lists of tasks or none | blank instance id or rack |
/// | 0, joins | rebalance timeout, topology, empty lists of tasks | patterns as source topics |
/// | above 0, or -1, leaves | | topology |
/// | -2, leaves temporarily | instance id | topology |
/// | below | | always |
final class RequestChecks {
  /// The maximum length of a list of tasks, offsets or tags. A member may also report tasks that it
  /// has left over from an earlier topology.
  static final int MAX_REPORTED = 2 * ResolvedTopology.MAX_PARTITIONS;

  private RequestChecks() {}

  /// Returns the error of the request; null if it is valid.
  static @Nullable Refusal check(StreamsGroupHeartbeatRequest request) {
    return idProblem(request)
        .or(() -> epochProblem(request))
        .or(() -> listProblem(request))
        .map(RequestChecks::invalid)
        .orElse(null);
  }

  private static Optional<String> idProblem(StreamsGroupHeartbeatRequest request) {
    return blank("MemberId", request.memberId())
        .or(() -> blank("GroupId", request.groupId()))
        .or(() -> blank("InstanceId", request.instanceId()))
        .or(() -> blank("RackId", request.rackId()));
  }

  private static Optional<String> blank(String field, @Nullable String value) {
    return problemIf(value != null && value.isBlank(), field + " must not be blank.");
  }

  private static Optional<String> epochProblem(StreamsGroupHeartbeatRequest request) {
    int epoch = request.memberEpoch();
    StreamsGroupHeartbeatRequest.Topology topology = request.topology();
    if (epoch < StreamsMember.LEAVE_STATIC_EPOCH) {
      return Optional.of("MemberEpoch must be at least -2, but is " + epoch + ".");
    } else if (epoch == StreamsMember.LEAVE_STATIC_EPOCH && request.instanceId() == null) {
      return Optional.of("Only a member with an InstanceId can leave with epoch -2.");
    } else if (epoch != StreamsMember.JOIN_EPOCH) {
      return problemIf(topology != null, "Only a joining member may send a Topology.");
    } else if (topology == null || request.rebalanceTimeoutMs() < 0) {
      return Optional.of("A joining member must send its Topology and RebalanceTimeoutMs.");
    } else if (topology.subtopologies().stream()
        .anyMatch(each -> !each.sourceTopicRegex().isEmpty())) {
      return Optional.of(
          "A streams group cannot select source topics by a pattern. Name them, or use group.protocol=classic.");
    }
    return problemIf(
        taskLists(request).stream().anyMatch(tasks -> !tasks.isEmpty())
            || taskLists(request).isEmpty(),
        "A joining member must send empty lists of tasks.");
  }

  private static Optional<String> listProblem(StreamsGroupHeartbeatRequest request) {
    List<List<TaskIds>> lists = taskLists(request);
    long tasks =
        lists.stream().flatMap(List::stream).mapToLong(ids -> ids.partitions().size()).sum();
    return problemIf(
            lists.size() % 3 != 0,
            "ActiveTasks, StandbyTasks and WarmupTasks must be sent together.")
        .or(() -> excess("The lists of tasks", tasks))
        .or(() -> keyProblem("TaskOffsets", request.taskOffsets(), RequestChecks::taskOf))
        .or(() -> keyProblem("TaskEndOffsets", request.taskEndOffsets(), RequestChecks::taskOf))
        .or(
            () ->
                keyProblem(
                    "ClientTags",
                    request.clientTags(),
                    StreamsGroupHeartbeatRequest.KeyValue::key));
  }

  private static TaskId taskOf(TaskOffset offset) {
    return new TaskId(offset.subtopologyId(), offset.partition());
  }

  private static <T> Optional<String> keyProblem(
      String field, @Nullable List<T> entries, Function<T, ?> key) {
    if (entries == null) {
      return Optional.empty();
    }
    return excess(field, entries.size())
        .or(
            () ->
                problemIf(
                    entries.stream().map(key).distinct().count() < entries.size(),
                    field + " must not have two entries with the same key."));
  }

  private static Optional<String> excess(String what, long count) {
    return count <= MAX_REPORTED
        ? Optional.empty()
        : Optional.of(
            "%s have %d entries, but the limit is %d.".formatted(what, count, MAX_REPORTED));
  }

  /// The lists of tasks that the request has.
  private static List<List<TaskIds>> taskLists(StreamsGroupHeartbeatRequest request) {
    return Stream.of(request.activeTasks(), request.standbyTasks(), request.warmupTasks())
        .filter(Objects::nonNull)
        .toList();
  }

  /// The tasks that a valid request reports; null if it does not report any.
  static @Nullable TaskAssignment reported(StreamsGroupHeartbeatRequest request) {
    List<SortedSet<TaskId>> roles =
        taskLists(request).stream()
            .map(ids -> TaskId.flattened(ids, TaskIds::subtopologyId, TaskIds::partitions))
            .toList();
    if (roles.isEmpty()) {
      return null;
    }
    roles.get(1).addAll(roles.get(2));
    return new TaskAssignment(roles.get(0), roles.get(1));
  }

  /// Returns the error for the topology of a joining member; null if it is valid.
  static @Nullable Refusal check(String groupId, Topology topology, BatchLimit limit) {
    if (topology.epoch() < 0) {
      return new Refusal(
          ErrorCode.STREAMS_INVALID_TOPOLOGY_EPOCH,
          "The topology epoch must not be negative, but is " + topology.epoch() + ".");
    }
    return problemIf(
            !limit.fits(List.of(StreamsRecords.topology(groupId, topology))),
            "The topology does not fit into a record: max.message.bytes of __consumer_offsets is "
                + limit.bytes()
                + ".")
        .or(() -> TopologyChecks.problem(topology))
        .map(problem -> new Refusal(ErrorCode.STREAMS_INVALID_TOPOLOGY, problem))
        .orElse(null);
  }

  private static Optional<String> problemIf(boolean condition, String problem) {
    return condition ? Optional.of(problem) : Optional.empty();
  }

  static Refusal invalid(String message) {
    return new Refusal(ErrorCode.INVALID_REQUEST, message);
  }
}

package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.group.streams.task.TaskId;
import io.millrace.protocol.message.StreamsGroupHeartbeatRequest;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What members report without it being written to the log: the offsets of their state, and
/// requests to shut the application down. This is soft state. Members resend their offsets to a new
/// coordinator.
final class MemberReports {
  private final Map<Key, TaskOffsets> offsets = new HashMap<>();

  /// The first member of each group that has requested a shutdown.
  private final Map<String, String> shutdowns = new HashMap<>();

  private long heapBytes;

  private record Key(String groupId, String memberId) {}

  /// The sums of the changelog offsets of a member's tasks.
  ///
  /// @param positions how far the member's state reaches
  /// @param ends how far the changelogs reach
  record TaskOffsets(
      SortedMap<TaskId, Long> positions, SortedMap<TaskId, Long> ends, long heapBytes) {
    static final TaskOffsets NONE =
        new TaskOffsets(Collections.emptySortedMap(), Collections.emptySortedMap(), 0);

    /// Returns the offsets after a heartbeat, which leaves out the lists that have not changed.
    TaskOffsets updatedBy(StreamsGroupHeartbeatRequest request) {
      if (request.taskOffsets() == null && request.taskEndOffsets() == null) {
        return this;
      }
      SortedMap<TaskId, Long> newPositions = orElse(request.taskOffsets(), positions);
      SortedMap<TaskId, Long> newEnds = orElse(request.taskEndOffsets(), ends);
      return new TaskOffsets(
          newPositions,
          newEnds,
          250 + StreamsSizes.ofOffsets(newPositions) + StreamsSizes.ofOffsets(newEnds));
    }

    private static SortedMap<TaskId, Long> orElse(
        @Nullable List<StreamsGroupHeartbeatRequest.TaskOffset> sent,
        SortedMap<TaskId, Long> before) {
      if (sent == null) {
        return before;
      }
      TreeMap<TaskId, Long> byTask = new TreeMap<>();
      sent.forEach(
          each -> byTask.put(new TaskId(each.subtopologyId(), each.partition()), each.offset()));
      return byTask;
    }
  }

  TaskOffsets offsetsOf(String groupId, String memberId) {
    return offsets.getOrDefault(new Key(groupId, memberId), TaskOffsets.NONE);
  }

  void setOffsets(String groupId, String memberId, TaskOffsets reported) {
    heapBytes += reported.heapBytes() - offsetsOf(groupId, memberId).heapBytes();
    if (reported.heapBytes() == 0) {
      offsets.remove(new Key(groupId, memberId));
    } else {
      offsets.put(new Key(groupId, memberId), reported);
    }
  }

  /// The member that has requested a shutdown; null if none has.
  @Nullable String shutdownBy(String groupId) {
    return shutdowns.get(groupId);
  }

  void noteShutdown(String groupId, String memberId) {
    shutdowns.putIfAbsent(groupId, memberId);
  }

  /// Forgets a request for a shutdown once all members have stopped, so that they can start again.
  /// Static members stay in the group after they have stopped.
  void endShutdownIfDone(StreamsGroup group) {
    if (shutdowns.containsKey(group.id())
        && group.members().values().stream()
            .allMatch(member -> member.epoch() == StreamsMember.LEAVE_STATIC_EPOCH)) {
      shutdowns.remove(group.id());
    }
  }

  long heapBytes() {
    return heapBytes;
  }
}

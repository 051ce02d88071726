package io.millrace.mirror.remote;

import io.millrace.cluster.topics.StateTopics;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FindCoordinatorResponse;
import io.millrace.protocol.message.MetadataResponse.MetadataResponseTopic;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The group coordinators of a cluster. While one moves, no broker lists its groups, and none says
/// so. A list is complete if all were in service before it and after it.
///
/// @param probes a group id for each partition of the offsets topic, with its coordinator
public record Coordinators(GroupQueries groups, List<GroupQueries.Group> probes) {
  /// Kafka's default, for a user that may not describe the topic.
  private static final int USUAL_PARTITIONS = 50;

  /// Finds the coordinators, and calls [#requireInService].
  public static Coordinators find(GroupQueries groups) throws IOException, InterruptedException {
    MetadataResponseTopic topic = groups.cluster().view().topics().get(StateTopics.OFFSETS);
    // Asking for a coordinator would create the topic.
    int count =
        topic != null ? topic.partitions().size() : groups.list().isEmpty() ? 0 : USUAL_PARTITIONS;
    Map<Integer, GroupQueries.Group> probes = new TreeMap<>();
    for (int i = 0; probes.size() < count; i++) {
      String id = "millrace-mirror-probe-" + i;
      int partition = (int) (Math.abs((long) id.hashCode()) % count);
      if (!probes.containsKey(partition)) {
        FindCoordinatorResponse found = groups.findCoordinator(id);
        if (found.errorCode() == ErrorCode.GROUP_AUTHORIZATION_FAILED.code()) {
          break; // The mirror's user may describe only some groups.
        }
        groups.cluster().check(found.errorCode(), "a group coordinator");
        probes.put(partition, new GroupQueries.Group(id, found.nodeId(), false, false, false));
      }
    }
    Coordinators coordinators = new Coordinators(groups, List.copyOf(probes.values()));
    coordinators.requireInService();
    return coordinators;
  }

  /// Returns these coordinators if they are still in service, and otherwise finds them again.
  /// Without any, the source may have got its first group since.
  public Coordinators current() throws IOException, InterruptedException {
    try {
      requireInService();
    } catch (IOException _) {
      return find(groups);
    }
    return probes.isEmpty() ? find(groups) : this;
  }

  public void requireInService() throws IOException, InterruptedException {
    for (ErrorCode error : groups.offsets(probes, false).errors().values()) {
      groups.cluster().check(error.code(), "a group coordinator");
    }
  }
}

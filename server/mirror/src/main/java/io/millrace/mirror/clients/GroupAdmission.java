package io.millrace.mirror.clients;

import io.millrace.host.Deadline;
import io.millrace.listeners.request.Notices;
import io.millrace.metadata.mirror.MirrorState;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.mirror.remote.GroupQueries;
import io.millrace.mirror.remote.GroupQueries.Group;
import io.millrace.mirror.remote.GroupQueries.Position;
import io.millrace.mirror.remote.LogQueries;
import io.millrace.mirror.remote.Source;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.mirror.state.Patterns;
import io.millrace.mirror.sync.GroupOffsets;
import io.millrace.mirror.sync.TopicSync;
import io.millrace.protocol.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides whether a group may get its first member here. It must have none at a source, and gets
/// its last offsets from there. Otherwise both clusters would deliver its records.
public final class GroupAdmission {
  private static final Logger LOG = LoggerFactory.getLogger(GroupAdmission.class);

  /// How long a refusal holds. Clients retry much faster than a source should be asked.
  private static final Duration REFUSAL = Duration.ofMillis(300);

  private static final Duration UNREACHABLE = Duration.ofSeconds(10);
  private static final Duration SLOW = Duration.ofSeconds(2);

  private final MirrorServices services;
  private final GroupQueries local;
  private final Notices notices;
  private final Map<String, Deadline> refused = new ConcurrentHashMap<>();
  private final Map<String, Deadline> unreachable = new ConcurrentHashMap<>();

  public GroupAdmission(MirrorServices services) {
    this.services = services;
    this.local = new GroupQueries(services.local());
    this.notices = new Notices(services.clock(), LOG);
  }

  /// @param mayRead tests whether the joining member subscribes to a topic
  boolean admits(String groupId, Predicate<String> mayRead) throws InterruptedException {
    refused.values().removeIf(services.clock()::isPast);
    unreachable.values().removeIf(services.clock()::isPast);
    if (refused.containsKey(groupId)) {
      return false;
    }
    for (MirrorRecord mirror : services.image().mirrors().byName().values()) {
      try {
        if (!Patterns.anyMatches(mirror.excludedGroups(), groupId)) {
          check(groupId, mayRead, mirror.name());
        }
      } catch (IOException e) {
        notices.log(
            groupId,
            "Group '%s' waits for mirror '%s': %s"
                .formatted(groupId, mirror.name(), e.getMessage()));
        refused.put(groupId, services.clock().deadlineIn(REFUSAL));
        return false;
      }
    }
    return true;
  }

  private void check(String groupId, Predicate<String> mayRead, String mirror)
      throws IOException, InterruptedException {
    boolean isStopped = services.store().mirror(mirror).isStopped();
    List<MirroredTopicRecord> topics =
        services
            .store()
            .topics(
                mirror,
                state ->
                    state.isCopying()
                        || (!isStopped
                            && (state == MirrorState.HALTED || state == MirrorState.TRUNCATING)));
    if (topics.isEmpty() || groupId.isEmpty()) {
      return;
    }
    Optional<Group> here = local.find(groupId);
    if (here.filter(Group::hasMembers).isPresent()) {
      return;
    }
    Optional<Group> there;
    try {
      there = findAtSource(groupId, mirror);
    } catch (IOException e) {
      // Groups that read no mirrored topic do not depend on the source. The offsets alone do not
      // tell, because the first ones may not be copied yet.
      if (topics.stream().map(MirroredTopicRecord::name).noneMatch(mayRead)
          && GroupOffsets.read(local, here.stream().toList(), topics, false)
              .complete()
              .byGroup()
              .isEmpty()) {
        return;
      }
      throw new IOException(
          e.getMessage() + ". If the source is lost, run 'millrace mirror failover' or 'pause'", e);
    }
    if (there.filter(Group::hasMembers).isPresent()) {
      throw new IOException(
          "it has members at the source. Stop or move them, or exclude the group");
    }
    Source source = services.sources().of(mirror);
    List<MirroredTopicRecord> copied = services.store().topics(mirror, MirrorState::isCopying);
    GroupOffsets offsets =
        GroupOffsets.read(new GroupQueries(source), there.stream().toList(), copied, true)
            .complete();
    if (!offsets.byGroup().isEmpty()) {
      copyOffsets(
          mirror,
          offsets.in(TopicSync.notRecreated(copied, source.refresh())),
          here.filter(Group::isUnjoined).isPresent());
    }
  }

  private Optional<Group> findAtSource(String groupId, String mirror)
      throws IOException, InterruptedException {
    if (unreachable.containsKey(mirror)) {
      throw new IOException("the source does not answer");
    }
    Deadline slow = services.clock().deadlineIn(SLOW);
    try {
      return new GroupQueries(services.sources().of(mirror)).find(groupId);
    } catch (IOException e) {
      if (services.clock().isPast(slow)) {
        unreachable.put(mirror, services.clock().deadlineIn(UNREACHABLE));
      }
      throw e;
    }
  }

  /// @param isCopy whether the group never had members here, so that a reset at the source counts
  private void copyOffsets(String mirror, GroupOffsets offsets, boolean isCopy)
      throws IOException, InterruptedException {
    for (Map<TopicPartition, Position> positions : offsets.byGroup().values()) {
      Map<TopicPartition, Long> atSource =
          new LogQueries(services.sources().of(mirror)).ends(positions.keySet());
      Map<TopicPartition, Long> copied = new LogQueries(services.local()).ends(positions.keySet());
      for (var each : positions.entrySet()) {
        if (copied.getOrDefault(each.getKey(), -1L)
            < Math.min(each.getValue().offset(), atSource.getOrDefault(each.getKey(), -1L))) {
          throw new IOException(
              "%s is not copied up to its offset %d yet"
                  .formatted(each.getKey(), each.getValue().offset()));
        }
      }
      offsets.within(copied).advance(services);
      if (isCopy) {
        offsets.rewind(services);
      }
    }
  }
}

package io.millrace.coordinator.group;

import io.millrace.coordinator.Command;
import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Machine;
import io.millrace.coordinator.MachineFactory;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.RecordSchemas;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.classic.ClassicGroup;
import io.millrace.coordinator.group.classic.ClassicGroups;
import io.millrace.coordinator.group.consumer.ConsumerGroups;
import io.millrace.coordinator.group.consumer.ConsumerTimeout;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.GroupPart;
import io.millrace.coordinator.group.context.GroupSettings;
import io.millrace.coordinator.group.context.Groups;
import io.millrace.coordinator.group.context.Timeouts;
import io.millrace.coordinator.group.offset.Offsets;
import io.millrace.coordinator.group.record.ConsumerGroupCurrentMemberAssignmentKey;
import io.millrace.coordinator.group.record.ConsumerGroupMemberMetadataKey;
import io.millrace.coordinator.group.record.ConsumerGroupMetadataKey;
import io.millrace.coordinator.group.record.ConsumerGroupPartitionMetadataKey;
import io.millrace.coordinator.group.record.ConsumerGroupRegularExpressionKey;
import io.millrace.coordinator.group.record.ConsumerGroupTargetAssignmentMemberKey;
import io.millrace.coordinator.group.record.ConsumerGroupTargetAssignmentMetadataKey;
import io.millrace.coordinator.group.record.CoordinatorKey;
import io.millrace.coordinator.group.record.CoordinatorValue;
import io.millrace.coordinator.group.record.GroupMetadataKey;
import io.millrace.coordinator.group.record.LegacyOffsetCommitKey;
import io.millrace.coordinator.group.record.OffsetCommitKey;
import io.millrace.coordinator.group.record.ShareGroupCurrentMemberAssignmentKey;
import io.millrace.coordinator.group.record.ShareGroupMemberMetadataKey;
import io.millrace.coordinator.group.record.ShareGroupMetadataKey;
import io.millrace.coordinator.group.record.ShareGroupStatePartitionMetadataKey;
import io.millrace.coordinator.group.record.ShareGroupTargetAssignmentMemberKey;
import io.millrace.coordinator.group.record.ShareGroupTargetAssignmentMetadataKey;
import io.millrace.coordinator.group.record.StreamsGroupCurrentMemberAssignmentKey;
import io.millrace.coordinator.group.record.StreamsGroupMemberMetadataKey;
import io.millrace.coordinator.group.record.StreamsGroupMetadataKey;
import io.millrace.coordinator.group.record.StreamsGroupTargetAssignmentMemberKey;
import io.millrace.coordinator.group.record.StreamsGroupTargetAssignmentMetadataKey;
import io.millrace.coordinator.group.record.StreamsGroupTopologyKey;
import io.millrace.coordinator.group.share.ShareGroups;
import io.millrace.coordinator.group.streams.StreamsGroups;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.ImageDelta;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MessageReader;
import java.time.Duration;
import java.util.List;

/// The groups of one partition of `__consumer_offsets`, and their offsets.
///
/// Each kind of group is a [GroupPart], and so are the offsets. This class assembles the parts, and
/// passes each record and timeout to the part that it belongs to. [GroupCommand] does the same for
/// requests.
public final class GroupMachine implements Machine {
  /// The records of `__consumer_offsets`.
  public static final RecordSchemas SCHEMAS =
      new RecordSchemas() {
        @Override
        public ApiMessage readKey(short type, MessageReader reader) {
          return CoordinatorKey.read(type, CoordinatorKey.highestVersion(type), reader);
        }

        @Override
        public ApiMessage readValue(short type, short version, MessageReader reader) {
          return CoordinatorValue.read(type, version, reader);
        }
      };

  final Groups groups = new Groups(ClassicGroup::new);
  final Offsets offsets;
  final ClassicGroups classic;
  final ConsumerGroups consumers;
  final ShareGroups shares;
  final Migration migration;
  final StreamsGroups streams;
  final GroupSettings settings;
  final MachineFactory.Context<GroupMachine> context;

  private final CommittedMetadata metadata;
  private final List<GroupPart<?>> parts;
  private ClusterImage announced = ClusterImage.EMPTY;

  public GroupMachine(
      MachineFactory.Context<GroupMachine> context,
      GroupSettings settings,
      CommittedMetadata metadata) {
    this.context = context;
    this.settings = settings;
    this.metadata = metadata;
    this.offsets = new Offsets(contextFor(machine -> machine.offsets));
    this.classic = new ClassicGroups(contextFor(machine -> machine.classic), offsets::has);
    GroupContext<ConsumerTimeout> forConsumers = contextFor(machine -> machine.consumers);
    this.migration = new Migration(forConsumers, classic);
    this.consumers = new ConsumerGroups(forConsumers, migration);
    this.shares = new ShareGroups(contextFor(machine -> machine.shares));
    this.streams = new StreamsGroups(contextFor(machine -> machine.streams), migration::isClassic);
    this.parts = List.of(offsets, classic, consumers, shares, streams);
  }

  /// Finds the part that a timeout belongs to.
  @FunctionalInterface
  private interface PartOf<T> {
    GroupPart<T> in(GroupMachine machine);
  }

  private <T> GroupContext<T> contextFor(PartOf<T> part) {
    Timeouts<T> timeouts =
        new Timeouts<>() {
          @Override
          public void set(String name, Duration delay, T timeout) {
            context.timers().set(name, delay, decided(part, timeout));
          }

          @Override
          public void cancel(String name) {
            context.timers().cancel(name);
          }
        };
    return new GroupContext<>(
        settings,
        this::newestImage,
        groups,
        timeouts,
        context.answers(),
        computation -> context.computations().start(() -> decided(part, computation.get())),
        context.limit(),
        context.budget());
  }

  /// Returns the command that passes a timeout to its part.
  private static <T> Command<GroupMachine, ?> decided(PartOf<T> part, T timeout) {
    return command((machine, now) -> part.in(machine).onTimeout(timeout, now));
  }

  /// Lets the compiler infer the type of the answer, which is never read.
  private static <A> Command<GroupMachine, A> command(Command<GroupMachine, A> command) {
    return command;
  }

  /// Returns the newer of the last announced image and the current one; either can be ahead. A hash
  /// of older topics must not be mistaken for the hash of the announced ones.
  private ClusterImage newestImage() {
    ClusterImage published = metadata.committed();
    return published.offset() >= announced.offset() ? published : announced;
  }

  @Override
  public void apply(StateRecord record, Provenance provenance) {
    switch ((CoordinatorKey) record.key()) {
      case OffsetCommitKey key -> offsets.apply(key.group(), record, provenance);
      case GroupMetadataKey key -> classic.apply(key.group(), record, provenance);
      case ConsumerGroupMetadataKey key -> consumers.apply(key.groupId(), record, provenance);
      case ConsumerGroupPartitionMetadataKey key ->
          consumers.apply(key.groupId(), record, provenance);
      case ConsumerGroupMemberMetadataKey key -> consumers.apply(key.groupId(), record, provenance);
      case ConsumerGroupTargetAssignmentMetadataKey key ->
          consumers.apply(key.groupId(), record, provenance);
      case ConsumerGroupTargetAssignmentMemberKey key ->
          consumers.apply(key.groupId(), record, provenance);
      case ConsumerGroupCurrentMemberAssignmentKey key ->
          consumers.apply(key.groupId(), record, provenance);
      case ConsumerGroupRegularExpressionKey key ->
          consumers.apply(key.groupId(), record, provenance);
      case ShareGroupMetadataKey key -> shares.apply(key.groupId(), record, provenance);
      case ShareGroupMemberMetadataKey key -> shares.apply(key.groupId(), record, provenance);
      case ShareGroupTargetAssignmentMetadataKey key ->
          shares.apply(key.groupId(), record, provenance);
      case ShareGroupTargetAssignmentMemberKey key ->
          shares.apply(key.groupId(), record, provenance);
      case ShareGroupCurrentMemberAssignmentKey key ->
          shares.apply(key.groupId(), record, provenance);
      case ShareGroupStatePartitionMetadataKey key ->
          shares.apply(key.groupId(), record, provenance);
      case StreamsGroupMetadataKey key -> streams.apply(key.groupId(), record, provenance);
      case StreamsGroupTopologyKey key -> streams.apply(key.groupId(), record, provenance);
      case StreamsGroupMemberMetadataKey key -> streams.apply(key.groupId(), record, provenance);
      case StreamsGroupTargetAssignmentMetadataKey key ->
          streams.apply(key.groupId(), record, provenance);
      case StreamsGroupTargetAssignmentMemberKey key ->
          streams.apply(key.groupId(), record, provenance);
      case StreamsGroupCurrentMemberAssignmentKey key ->
          streams.apply(key.groupId(), record, provenance);

      // The offsets of Kafka before 0.9.
      case LegacyOffsetCommitKey _ -> {}
    }
  }

  @Override
  public void applyMarker(EndMarker marker, long offset) {
    offsets.applyMarker(marker);
  }

  @Override
  public void begin(Now now) {
    parts.forEach(part -> part.begin(now));
  }

  @Override
  public Decision<?> onMetadata(ImageDelta delta, Now now) {
    return Decision.none()
        .changing(
            () -> {
              announced = delta.after();
              parts.forEach(part -> part.onMetadata(delta));
            });
  }

  @Override
  public long heapBytes() {
    return groups.heapBytes() + classic.heapBytes() + streams.heapBytes() + offsets.heapBytes();
  }

  /// Never evicts committed offsets before their retention ends, or members before they leave.
  @Override
  public Decision<?> makeRoom(Now now) {
    return offsets
        .removal()
        .removeUnused(now)
        .changing(() -> groups.rebalances().limitDepartures(heapBytes() / 32));
  }

  @Override
  public List<Object> hardState() {
    return List.of(
        classic.hardState(),
        consumers.hardState(),
        offsets.hardState(),
        streams.hardState(),
        shares.hardState());
  }
}

package io.millrace.coordinator.group;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.classic.ClassicGroup;
import io.millrace.coordinator.group.classic.ClassicGroups;
import io.millrace.coordinator.group.classic.ClassicMember;
import io.millrace.coordinator.group.consumer.ConsumerGroup;
import io.millrace.coordinator.group.consumer.ConsumerMember;
import io.millrace.coordinator.group.consumer.ConsumerRecords;
import io.millrace.coordinator.group.consumer.ConsumerSettings;
import io.millrace.coordinator.group.consumer.ProtocolChanges;
import io.millrace.coordinator.group.context.Caller;
import io.millrace.coordinator.group.context.Group;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.Refusal;
import io.millrace.coordinator.group.context.SubscribedTopics;
import io.millrace.coordinator.group.embedded.Bytes;
import io.millrace.coordinator.group.embedded.EmbeddedProtocol;
import io.millrace.coordinator.group.membership.GroupDraft;
import io.millrace.coordinator.group.membership.MemberAssignment;
import io.millrace.coordinator.group.membership.MemberState;
import io.millrace.coordinator.group.membership.OwnedPartitions;
import io.millrace.coordinator.group.record.ConsumerGroupMemberMetadataValue;
import io.millrace.coordinator.group.record.ConsumerGroupMemberMetadataValue.ClassicMemberMetadata;
import io.millrace.coordinator.group.record.ConsumerGroupMemberMetadataValue.ClassicProtocol;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.protocol.message.ConsumerProtocolAssignment;
import io.millrace.protocol.message.ConsumerProtocolSubscription;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.JoinGroupRequest;
import io.millrace.protocol.message.JoinGroupResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Converts a group between protocols online.
///
/// The first member that joins a classic group of consumers with the consumer protocol converts it.
/// The other members keep their partitions and keep using the classic protocol
/// ([io.millrace.coordinator.group.consumer.ClassicProtocolMembers]). When the last member that
/// uses the consumer protocol leaves, the group becomes a classic group again and rebalances.
final class Migration implements ProtocolChanges {
  private static final Logger LOG = LoggerFactory.getLogger(Migration.class);

  private final GroupContext<?> context;
  private final ConsumerSettings settings;
  private final ClassicGroups classic;

  Migration(GroupContext<?> context, ClassicGroups classic) {
    this.context = context;
    this.settings = new ConsumerSettings(context.settings());
    this.classic = classic;
  }

  @Override
  public boolean isClassic(Group group) {
    return classic.find(group.id()) != null;
  }

  @Override
  public @Nullable Refusal addMembers(Group other, GroupDraft<ConsumerGroup> draft) {
    String why = addConsumers(other, draft);
    if (why == null) {
      return null;
    }
    LOG.info("Group {} cannot change to the consumer protocol: {}", other.id(), why);
    return new Refusal(
        ErrorCode.GROUP_ID_NOT_FOUND,
        "Cannot upgrade classic group " + other.id() + " to consumer group: " + why + ".");
  }

  /// Writes the members of a classic group as members of a consumer group. Returns the reason if
  /// that is not possible, else null.
  private @Nullable String addConsumers(Group other, GroupDraft<ConsumerGroup> draft) {
    ClassicGroup group = classic.find(other.id());
    if (!settings.allowsMigration("upgrade")) {
      return "group.consumer.migration.policy does not allow it";
    } else if (group == null || !group.protocolType().equals(EmbeddedProtocol.CONSUMERS)) {
      return "its members are not consumers";
    } else if (group.size() > settings.maxSize()) {
      return "it has more members than group.consumer.max.size allows";
    }
    TreeSet<String> taken = new TreeSet<>();
    int epoch = group.generation();
    List<StateRecord> targets = new ArrayList<>();
    List<StateRecord> currents = new ArrayList<>();
    for (ClassicMember member : group.members()) {
      ConsumerMember converted = converted(group, member, taken);
      if (converted == null) {
        return "a member's assignment is unreadable or comes from a custom assignor";
      }
      draft.write(ConsumerRecords.member(group.id(), member.id(), converted.metadata()));
      Assignment assigned = converted.current().assigned().toAssignment();
      targets.add(ConsumerRecords.target(group.id(), member.id(), assigned));
      currents.add(ConsumerRecords.current(group.id(), member.id(), converted.current()));
    }
    long hash = new SubscribedTopics().hash(draft.group().subscribedTopics(), context.image());
    draft.write(ConsumerRecords.epoch(group.id(), epoch, hash));
    draft.write(targets);
    draft.write(ConsumerRecords.targetEpoch(group.id(), epoch, 0));
    draft.write(currents);
    return null;
  }

  /// The member with its last assignment. Null if the assignment cannot be read, or has data that
  /// only the leader understands.
  private @Nullable ConsumerMember converted(
      ClassicGroup group, ClassicMember member, Set<String> taken) {
    List<ClassicMember.Protocol> protocols = member.protocols();
    String name = group.protocolName();
    byte[] metadata =
        name != null && member.supports(name)
            ? member.metadata(name)
            : protocols.isEmpty() ? ClassicMember.NO_BYTES : protocols.getFirst().metadata();
    ConsumerProtocolSubscription subscription =
        EmbeddedProtocol.subscription(ByteBuffer.wrap(metadata));
    ConsumerProtocolAssignment assignment =
        EmbeddedProtocol.assignment(ByteBuffer.wrap(member.assignment()));
    if (subscription == null || assignment == null || hasUserData(assignment)) {
      return null;
    }
    OwnedPartitions.Builder owned = new OwnedPartitions.Builder();
    EmbeddedProtocol.byId(assignment, context.image())
        .toMap()
        .forEach(
            (topic, partitions) ->
                partitions.forEach(
                    partition -> {
                      // A leader may have assigned a partition to two members; the first one keeps
                      // it.
                      if (taken.add(topic + "-" + partition)) {
                        owned.put(topic, partition, group.generation());
                      }
                    }));
    return new ConsumerMember(
        member.id(),
        metadata(member, subscription),
        new MemberAssignment(
            group.generation(),
            group.generation(),
            MemberState.STABLE,
            owned.build(),
            OwnedPartitions.NONE));
  }

  private static boolean hasUserData(ConsumerProtocolAssignment assignment) {
    ByteBuffer userData = assignment.userData();
    return userData != null && userData.hasRemaining();
  }

  private static ConsumerGroupMemberMetadataValue metadata(
      ClassicMember member, ConsumerProtocolSubscription subscription) {
    List<ClassicProtocol> protocols = new ArrayList<>();
    for (ClassicMember.Protocol protocol : member.protocols()) {
      protocols.add(
          ClassicProtocol.builder()
              .name(protocol.name())
              .metadata(ByteBuffer.wrap(protocol.metadata()))
              .build());
    }
    return ConsumerMember.NO_METADATA.toBuilder()
        .instanceId(member.instanceId())
        .rackId(subscription.rackId())
        .clientId(member.identity().clientId())
        .clientHost(member.identity().clientHost())
        .subscribedTopicNames(List.copyOf(new TreeSet<>(subscription.topics())))
        .rebalanceTimeoutMs(member.rebalanceTimeoutMs())
        .classicMemberMetadata(
            ClassicMemberMetadata.builder()
                .sessionTimeoutMs(member.sessionTimeoutMs())
                .supportedProtocols(protocols)
                .build())
        .build();
  }

  @Override
  public @Nullable GroupDraft<ConsumerGroup> toClassicGroup(
      ConsumerGroup written, ConsumerGroup next, Now now) {
    int size = next.members().size();
    if (size == 0
        || !next.members().values().stream().allMatch(ConsumerMember::usesClassicProtocol)
        || !settings.allowsMigration("downgrade")
        || size > context.settings().broker().get(BrokerKeys.GROUP_MAX_SIZE)) {
      return null;
    }
    List<ClassicMember> members = new ArrayList<>();
    for (ConsumerMember member : next.members().values()) {
      ClassicMemberMetadata said = member.classic();
      if (said != null) {
        members.add(classicMember(member, said));
      }
    }
    ClassicGroup group =
        ClassicGroup.converted(
            written.id(), written.epoch(), EmbeddedProtocol.CONSUMERS, members, now.wallMs());
    GroupDraft<ConsumerGroup> draft = new GroupDraft<>(written);
    draft.writeForeign(written.tombstones());
    draft.writeForeign(List.of(group.record()));
    if (!context.limit().fits(draft.records())) {
      LOG.warn(
          "Group {} cannot change to the classic protocol: it takes more than max.message.bytes of"
              + " __consumer_offsets allows",
          written.id());
      return null;
    }
    draft.afterwards(
        () -> {
          LOG.info("Group {} changes to the classic protocol", group.id());
          classic.adopt(group, now);
        });
    return draft;
  }

  private ClassicMember classicMember(ConsumerMember member, ClassicMemberMetadata said) {
    List<ClassicMember.Protocol> protocols = new ArrayList<>();
    for (ClassicProtocol protocol : said.supportedProtocols()) {
      protocols.add(new ClassicMember.Protocol(protocol.name(), Bytes.copy(protocol.metadata())));
    }
    return new ClassicMember(
            new ClassicMember.Identity(
                member.id(),
                member.instanceId(),
                member.metadata().clientId(),
                member.metadata().clientHost()),
            member.metadata().rebalanceTimeoutMs(),
            said.sessionTimeoutMs(),
            protocols)
        .assigned(
            EmbeddedProtocol.write(
                member.current().assigned().toAssignment(),
                protocols.isEmpty()
                    ? ByteBuffer.wrap(ClassicMember.NO_BYTES)
                    : ByteBuffer.wrap(protocols.getFirst().metadata()),
                context.image()));
  }

  /// Handles a JoinGroup for an empty consumer group or streams group. The first such member
  /// converts it to a classic group.
  Decision<JoinGroupResponse> joinEmpty(
      Group group, JoinGroupRequest request, Caller caller, Now now) {
    if (request.memberId().isEmpty()
        && (request.protocolType().isEmpty() || request.protocols().isEmpty())) {
      return Decision.reply(
          JoinGroupResponse.builder()
              .errorCode(ErrorCode.INCONSISTENT_GROUP_PROTOCOL.code())
              .build());
    }
    Decision<JoinGroupResponse> joined = classic.join(request, caller, now);
    return request.memberId().isEmpty() ? joined.after(group.tombstones()) : joined;
  }
}

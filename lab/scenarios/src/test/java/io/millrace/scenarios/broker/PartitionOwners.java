package io.millrace.scenarios.broker;

import io.millrace.broker.fixture.ClientWire.Exchange;
import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.client.internal.group.ClassicAssignments;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.ConsumerGroupHeartbeatResponse;
import io.millrace.protocol.message.ConsumerProtocolSubscription;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.HeartbeatRequest;
import io.millrace.protocol.message.HeartbeatResponse;
import io.millrace.protocol.message.JoinGroupRequest;
import io.millrace.protocol.message.LeaveGroupRequest;
import io.millrace.protocol.message.SyncGroupRequest;
import io.millrace.protocol.message.SyncGroupResponse;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import io.millrace.workloads.ProductGroup;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Tracks which partitions the members of a group own, from their requests and responses. No member
/// may get a partition that another one owns. Ownership ends one session timeout after the last
/// heartbeat.
final class PartitionOwners {
  private final Simulation simulation;
  private final Map<String, Member> members = new TreeMap<>();
  private final Set<ApiKey> assigningApis = EnumSet.noneOf(ApiKey.class);

  PartitionOwners(Simulation simulation) {
    this.simulation = simulation;
  }

  /// The tap for a new member on a host. The host's previous member has ended.
  Tap tap(SimulatedHost host) {
    Member member = new Member(host.name());
    members.put(host.name(), member);
    return member;
  }

  /// Fails if the members did not use the protocol that the run is about.
  void requireProtocol(boolean isClassic) {
    ApiKey wanted = isClassic ? ApiKey.SYNC_GROUP : ApiKey.CONSUMER_GROUP_HEARTBEAT;
    if (!assigningApis.equals(Set.of(wanted))) {
      throw new AssertionError("partitions were assigned by " + assigningApis + ", not " + wanted);
    }
  }

  private final class Member implements Tap {
    private final String name;
    private final Set<Integer> owned = new TreeSet<>();

    /// The newest assignment of KIP-848, which the member may not have reported yet.
    private List<Integer> target = List.of();

    private long untilNanos;

    Member(String name) {
      this.name = name;
    }

    @Override
    public void sending(Exchange exchange) {
      long sentNanos = simulation.nanos();
      switch (exchange.request()) {
        case JoinGroupRequest join -> owned.retainAll(reported(join));
        case SyncGroupRequest _ ->
            exchange.onAnswer(SyncGroupResponse.class, answer -> synced(answer, sentNanos));
        case HeartbeatRequest _ ->
            exchange.onAnswer(
                HeartbeatResponse.class, answer -> renew(answer.errorCode(), sentNanos));
        case LeaveGroupRequest _ -> owned.clear();
        case ConsumerGroupHeartbeatRequest beat -> {
          report(beat);
          exchange.onAnswer(
              ConsumerGroupHeartbeatResponse.class, answer -> assigned(answer, sentNanos));
        }
        default -> {}
      }
    }

    private static List<Integer> reported(JoinGroupRequest join) {
      ByteBuffer bytes = join.protocols().getFirst().metadata().duplicate();
      short version = bytes.getShort();
      return ConsumerProtocolSubscription.read(new MessageReader(bytes.slice()), version)
          .ownedPartitions()
          .stream()
          .flatMap(topic -> topic.partitions().stream())
          .toList();
    }

    private void synced(SyncGroupResponse answer, long sentNanos) {
      assigningApis.add(ApiKey.SYNC_GROUP);
      ClassicAssignments.partitions(answer.assignment())
          .forEach(each -> owned.add(each.partition()));
      renew(answer.errorCode(), sentNanos);
    }

    private void report(ConsumerGroupHeartbeatRequest beat) {
      var reported = beat.topicPartitions();
      if (beat.memberEpoch() <= 0) {
        target = List.of();
        owned.clear();
      } else if (reported != null) {
        Set<Integer> kept = new TreeSet<>(target);
        reported.forEach(topic -> kept.addAll(topic.partitions()));
        owned.retainAll(kept);
      }
    }

    private void assigned(ConsumerGroupHeartbeatResponse answer, long sentNanos) {
      var assignment = answer.assignment();
      if (assignment != null) {
        assigningApis.add(ApiKey.CONSUMER_GROUP_HEARTBEAT);
        target =
            assignment.topicPartitions().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
        owned.addAll(target);
      }
      renew(answer.errorCode(), sentNanos);
    }

    private void renew(short errorCode, long sentNanos) {
      if (errorCode != ErrorCode.NONE.code()) {
        return;
      }
      untilNanos = Math.max(untilNanos, sentNanos + ProductGroup.SESSION.toNanos());
      for (Member other : members.values()) {
        if (!other.name.equals(name)
            && Math.min(untilNanos, other.untilNanos) > simulation.nanos()
            && !Collections.disjoint(owned, other.owned)) {
          throw new AssertionError(
              "%s was given %s while %s owns %s".formatted(name, owned, other.name, other.owned));
        }
      }
    }
  }
}

package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.admin.NewTopic;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.ClusterSettings;
import io.millrace.client.cluster.CoordinatorKind;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.group.ClassicMember;
import io.millrace.client.internal.group.ConsumerMember;
import io.millrace.client.internal.group.GroupOffsets;
import io.millrace.client.internal.group.GroupSettings;
import io.millrace.client.internal.group.Membership;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.security.ClientSecurity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Group membership in Millrace's client. The tests advance the members' clock instead of waiting
/// for heartbeats.
@MillraceTest
@Timeout(300)
final class MembershipTest {
  private final JdkHost host = new JdkHost((_, failure) -> failure.printStackTrace());
  private final TestClock clock = new TestClock(host.clock());
  private TestBroker broker;
  private Cluster cluster;

  @BeforeEach
  void connect(TestBroker shared) {
    broker = shared;
    broker.client().admin().topics().create(NewTopic.of("shared").withPartitions(2));
    cluster =
        new Cluster(
            host.with(clock),
            new ClusterSettings(
                List.of(Net.Endpoint.parse(broker.bootstrap())),
                "members",
                Duration.ofMinutes(5),
                false,
                ClientSecurity.NONE));
  }

  @AfterEach
  void disconnect() {
    cluster.close();
  }

  private static GroupSettings settings(String group) {
    return new GroupSettings(
        group, List.of("shared"), null, Duration.ofSeconds(45), Duration.ofMinutes(1));
  }

  private void await(BooleanSupplier condition) {
    try {
      while (!condition.getAsBoolean()) {
        clock.advance(Duration.ofMillis(500));
        host.clock().sleep(Duration.ofMillis(5));
      }
    } catch (InterruptedException e) {
      throw new ClientException.Interrupted("waiting for a group");
    }
  }

  /// Records a member's callbacks.
  private static class Told implements Membership.Owner {
    final List<Set<TopicPartition>> assigned = new CopyOnWriteArrayList<>();
    final List<Set<TopicPartition>> revoked = new CopyOnWriteArrayList<>();

    @Override
    public void assigned(Set<TopicPartition> partitions) {
      assigned.add(Set.copyOf(partitions));
    }

    @Override
    public void revoked(Set<TopicPartition> partitions) {
      revoked.add(Set.copyOf(partitions));
    }

    @Override
    public void lost(Set<TopicPartition> partitions) {}

    @Override
    public void failed(ClientException reason) {}
  }

  private interface Protocol {
    Membership join(Cluster cluster, GroupSettings settings, Membership.Owner owner);
  }

  /// Otherwise other members would repeat the finished but uncommitted records.
  @Test
  void whoIsClosedStillCommitsWhatItGivesUp() throws Exception {
    List<ErrorCode> results = new ArrayList<>();
    for (Protocol protocol : List.<Protocol>of(ConsumerMember::new, ClassicMember::new)) {
      results.add(commitWhileClosing("group-" + results.size(), protocol));
    }
    assertThat(results).containsOnly(ErrorCode.NONE);
  }

  private ErrorCode commitWhileClosing(String group, Protocol protocol) throws Exception {
    CompletableFuture<Membership> self = new CompletableFuture<>();
    CompletableFuture<ErrorCode> result = new CompletableFuture<>();
    Told first =
        new Told() {
          @Override
          public void revoked(Set<TopicPartition> partitions) {
            Membership member = self.join();
            Thread closing = Thread.ofPlatform().start(member::close);
            while (closing.getState() != Thread.State.WAITING) {
              Thread.onSpinWait();
            }
            try {
              Map<TopicPartition, Long> done = Map.of(partitions.iterator().next(), 1L);
              result.complete(new GroupOffsets(cluster, group).commit(done, member.member(), null));
            } catch (ClientException e) {
              result.completeExceptionally(e);
            }
          }
        };
    self.complete(protocol.join(cluster, settings(group), first));
    await(() -> !first.assigned.isEmpty());
    try (Membership _ = protocol.join(cluster, settings(group), new Told())) {
      await(result::isDone);
    }
    return result.get();
  }

  /// Otherwise the resources that are closed after it would leak.
  @Test
  void whoMayNotLeaveItsGroupCanBeClosed() {
    int number = 0;
    for (Protocol protocol : List.<Protocol>of(ConsumerMember::new, ClassicMember::new)) {
      AtomicBoolean hasFailed = new AtomicBoolean();
      Told told =
          new Told() {
            @Override
            public void failed(ClientException reason) {
              hasFailed.set(true);
            }
          };
      // Use a new group: the previous member stays in its group until its session times out.
      String group = "closed-" + number++;
      Membership member = protocol.join(cluster, settings(group), told);
      await(() -> !told.assigned.isEmpty());
      broker.fail(ApiKey.FIND_COORDINATOR, ErrorCode.GROUP_AUTHORIZATION_FAILED, 2);
      cluster.forgetCoordinator(CoordinatorKind.GROUP, group);
      await(hasFailed::get);
      member.close();
      assertThat(broker.faultsLeft()).isZero();
    }
  }

  /// With eager rebalancing, a member that is notified of the same rebalance again while its
  /// handlers finish would trigger another one, indefinitely.
  @Test
  void whatIsHeardBeforeJoiningCausesNoOtherRebalance() {
    Told told =
        new Told() {
          @Override
          public void revoked(Set<TopicPartition> partitions) {
            super.revoked(partitions);
            broker.fail(ApiKey.HEARTBEAT, ErrorCode.REBALANCE_IN_PROGRESS, 1);
            awaitHeartbeat();
          }
        };
    broker.fail(ApiKey.JOIN_GROUP, ErrorCode.INCONSISTENT_GROUP_PROTOCOL, 1);
    try (Membership _ = new ClassicMember(cluster, settings("eager"), told)) {
      await(() -> told.assigned.size() == 1);
      broker.fail(ApiKey.HEARTBEAT, ErrorCode.REBALANCE_IN_PROGRESS, 1);
      await(() -> told.assigned.size() == 2);
      awaitHeartbeat();
      assertThat(told.revoked).hasSize(1);
    }
  }

  /// By then the previous heartbeat's response has arrived.
  private void awaitHeartbeat() {
    broker.delay(ApiKey.HEARTBEAT, Duration.ZERO, 1);
    await(() -> broker.faultsLeft() == 0);
  }
}

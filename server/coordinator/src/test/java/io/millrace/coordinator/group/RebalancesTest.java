package io.millrace.coordinator.group;

import static io.millrace.coordinator.group.classic.ClassicShard.joining;
import static io.millrace.coordinator.group.classic.ClassicShard.leaving;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.group.classic.ClassicShard;
import io.millrace.coordinator.group.consumer.ConsumerShard;
import io.millrace.coordinator.group.context.Rebalances.Cause;
import io.millrace.coordinator.group.context.Rebalances.Departure;
import io.millrace.coordinator.group.context.Rebalances.History;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Why groups of both protocols have rebalanced, and who dropped out.
class RebalancesTest {
  private static final String GROUP = "g";

  private final ClassicShard classic = new ClassicShard();
  private final ConsumerShard consumers = new ConsumerShard();

  private History ofClassic() {
    return classic.shard.ask(new GroupCommand.GetStatus(GROUP)).orElseThrow().history();
  }

  private History ofConsumers() {
    return consumers.shard.ask(new GroupCommand.GetStatus(GROUP)).orElseThrow().history();
  }

  private static List<Cause> causes(History history) {
    return history.departures().stream().map(Departure::cause).toList();
  }

  @Test
  void aClassicGroupCountsWhoComesAndGoes() {
    List<String> ids = classic.stableGroup(3);
    long joined = ofClassic().counts().getOrDefault(Cause.JOINED, 0L);
    assertThat(joined).isPositive();

    classic.leave(leaving(ids.get(2), null));
    assertThat(ofClassic().counts())
        .containsEntry(Cause.LEFT, 1L)
        .containsEntry(Cause.JOINED, joined);
    assertThat(causes(ofClassic())).containsExactly(Cause.LEFT);
    assertThat(ofClassic().departures().getFirst().clientId()).isEqualTo("client");
  }

  @Test
  void aClassicMemberSaysThatItsHandlerTookTooLong() {
    List<String> ids = classic.stableGroup(2);
    classic.leave(
        leaving(ids.get(1), null).toBuilder().reason("consumer poll timeout has expired.").build());
    assertThat(ofClassic().counts()).containsEntry(Cause.POLL_TIMEOUT, 1L);
    assertThat(causes(ofClassic())).containsExactly(Cause.POLL_TIMEOUT);
  }

  @Test
  void aSilentClassicMemberAndOneThatDoesNotJoinAgainAreTold() {
    List<String> ids = classic.stableGroup(3);
    int generation = classic.group().generation();
    for (int i = 0; i < 2; i++) {
      classic.shard.advance(Duration.ofSeconds(6));
      classic.heartbeat(ids.get(0), generation);
      classic.heartbeat(ids.get(1), generation);
    }
    assertThat(ofClassic().counts()).containsEntry(Cause.SESSION_TIMEOUT, 1L);
    classic.join(joining(ids.get(0)));
    for (int i = 0; i < 12; i++) {
      classic.heartbeat(ids.get(1), generation);
      classic.shard.advance(Duration.ofMillis(5_001));
    }
    assertThat(causes(ofClassic())).containsExactly(Cause.SESSION_TIMEOUT, Cause.REBALANCE_TIMEOUT);
  }

  @Test
  void aGroupThatIsGoneIsForgotten() {
    String id = classic.newId();
    classic.join(joining(id));
    classic.leave(leaving(id, null));
    assertThat(classic.shard.ask(new GroupCommand.GetStatus("never"))).isEmpty();
    classic.shard.ask(new GroupCommand.Delete(GROUP));
    classic.stableGroup(1);
    assertThat(ofClassic().departures()).isEmpty();
  }

  private void beat(ConsumerGroupHeartbeatRequest.Builder request) {
    consumers.heartbeat(request);
  }

  @Test
  void aConsumerThatLeavesForAWhileWasTooSlow() {
    consumers.createTopic("t", 4);
    beat(ConsumerShard.join("a", "t"));
    beat(ConsumerShard.join("b", "t"));
    beat(ConsumerShard.beat("b", -1));
    assertThat(causes(ofConsumers())).containsExactly(Cause.LEFT);
    beat(ConsumerShard.join("b", "t"));
    assertThat(causes(ofConsumers())).containsExactly(Cause.RETURNED);
    assertThat(ofConsumers().counts())
        .containsEntry(Cause.JOINED, 2L)
        .containsEntry(Cause.LEFT, 1L)
        .containsEntry(Cause.RETURNED, 1L);
  }

  @Test
  void aConsumerGroupCountsSilenceAndNewTopics() {
    consumers.createTopic("t", 4);
    beat(ConsumerShard.join("a", "t"));
    beat(ConsumerShard.join("b", "t"));
    consumers.growTopic("t", 6);
    beat(ConsumerShard.beat("a", 2));
    assertThat(ofConsumers().counts()).containsEntry(Cause.CHANGED, 1L);
    consumers.shard.advance(Duration.ofSeconds(46));
    assertThat(ofConsumers().counts()).containsEntry(Cause.SESSION_TIMEOUT, 2L);
    assertThat(causes(ofConsumers())).containsExactly(Cause.SESSION_TIMEOUT, Cause.SESSION_TIMEOUT);
  }

  private boolean isReadFromOutside() {
    return classic.shard.ask(new GroupCommand.GetStatus("g")).orElseThrow().isReadFromOutside();
  }

  /// A non-member consumer commits every five seconds; an operator who resets offsets commits once.
  @Test
  void clientsThatAreNoMembersAreSeenByTheirCommits() {
    classic.commit(ClassicShard.committing(GROUP, 0, 1));
    assertThat(isReadFromOutside()).isFalse();
    classic.shard.advance(Duration.ofSeconds(5));
    classic.commit(ClassicShard.committing(GROUP, 0, 2));
    assertThat(isReadFromOutside()).isTrue();
    classic.shard.advance(Duration.ofSeconds(9));
    assertThat(isReadFromOutside()).isTrue();
    classic.shard.advance(Duration.ofSeconds(2));
    assertThat(isReadFromOutside()).isFalse();
  }

  @Test
  void onlyTheLastDeparturesAreKept() {
    consumers.createTopic("t", 4);
    beat(ConsumerShard.join("stays", "t"));
    for (int i = 0; i < 50; i++) {
      beat(ConsumerShard.join("m" + i, "t"));
      beat(ConsumerShard.beat("m" + i, -1));
    }
    assertThat(ofConsumers().departures())
        .hasSize(20)
        .last()
        .extracting(Departure::memberId)
        .isEqualTo("m49");
  }
}

package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.DeletedTopic;
import io.millrace.metadata.Deletion;
import io.millrace.metadata.FeatureRange;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Trash;
import io.millrace.metadata.alias.TopicAliases;
import io.millrace.metadata.config.BrokerConfigs;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Setting;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.controller.node.RegisterBroker;
import io.millrace.metadata.controller.topic.DeleteTopics;
import io.millrace.metadata.controller.trash.EvictTopic;
import io.millrace.metadata.controller.trash.ExpireTrash;
import io.millrace.metadata.controller.trash.NoteTransactionEnd;
import io.millrace.metadata.controller.trash.PurgeTopic;
import io.millrace.metadata.controller.trash.UndeleteTopic;
import io.millrace.metadata.controller.trash.UndeleteTopic.Copy;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The controller's decisions about deleted topics.
final class TrashTest {
  private static final Deletion.End COMMIT = new Deletion.End((short) 1, true, (short) 2, 900);
  private static final long DAY_MS = Duration.ofDays(1).toMillis();

  private final SeededEntropy entropy = new SeededEntropy(1);
  private ClusterImage image =
      Clusters.after(
          ClusterImage.EMPTY,
          entropy,
          Clusters.broker(1, ""),
          Clusters.broker(2, ""),
          Clusters.broker(3, ""));
  private Config settings = Clusters.DEFAULTS;
  private long nowMs = 1_000;

  /// Decides and applies a command, and checks that a snapshot gives the same image.
  @CanIgnoreReturnValue
  private <A> A run(Command<A> command) {
    Decision<A> decision = command.decide(new Situation(image, settings, entropy, nowMs++));
    image = Clusters.apply(image, decision.records());
    List<MetadataRecord> snapshot = image.toRecords();
    assertThat(ClusterImage.of(image.offset(), image.epoch(), snapshot)).isEqualTo(image);
    return decision.answer();
  }

  @CanIgnoreReturnValue
  private Uuid createAndDelete(String name, int partitions) {
    run(Clusters.create(Clusters.topic(name, partitions, 3, new Setting("retention.ms", "5"))));
    Uuid id = image.topic(name).orElseThrow().id();
    delete(name);
    return id;
  }

  private void delete(String name) {
    run(new DeleteTopics(List.of(new DeleteTopics.TopicRef(name, Uuid.ZERO))));
  }

  private Trash trash() {
    return image.topics().trash();
  }

  /// Undeletes a topic with one partition. Each copy is `broker:end`, with `!` if all is committed,
  /// `+` for a later epoch, `<` if it is rolled back, and `?` if it is not sealed; a broker without
  /// an end has responded, but has no copy.
  private Outcome undelete(Uuid id, String name, String... copies) {
    SortedMap<Integer, List<Copy>> reports = new TreeMap<>();
    for (String copy : copies) {
      int broker = copy.charAt(0) - '0';
      reports.put(
          broker,
          copy.length() == 1
              ? List.of()
              : List.of(
                  new Copy(
                      0,
                      copy.contains("<") ? new Uuid(9, broker).asUnusable() : new Uuid(9, broker),
                      !copy.endsWith("?"),
                      copy.contains("+") ? 1 : 0,
                      copy.charAt(2) - '0',
                      copy.contains("!") ? copy.charAt(2) - '0' : 0)));
    }
    return run(
        new UndeleteTopic(
            id, trash().find(id).map(DeletedTopic::returnEpoch).orElse(0), name, reports));
  }

  @Test
  void aTopicReturnsWithItsIdAndSettingsInANewEpoch() {
    Uuid id = createAndDelete("a.b", 1);
    assertThat(image.config(ConfigResource.topic("a.b"))).isEmpty();
    assertThat(image.topics().replicaCounts()).isEmpty();
    run(Clusters.create(Clusters.topic("a_b", 1, 1)));

    assertThat(undelete(id, "a.b", "1:5").error()).isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
    for (String name : List.of("", "a b", "__consumer_offsets", "__cluster_metadata")) {
      assertThat(undelete(id, name, "1:5").error()).isEqualTo(ErrorCode.INVALID_TOPIC_EXCEPTION);
    }
    assertThat(undelete(id, "c", "1:5", "2:6", "3:5")).isEqualTo(Outcome.DONE);

    assertThat(image.topic("c").orElseThrow().id()).isEqualTo(id);
    assertThat(image.config(ConfigResource.topic("c"))).isEqualTo(Map.of("retention.ms", "5"));
    Partition partition = Clusters.partition(image, "c", 0);
    assertThat(partition.leader()).as("the longest log").isEqualTo(2);
    assertThat(partition.leaderEpoch()).isOne();
    assertThat(partition.isFullyInSync()).isTrue();
    assertThat(trash().topics()).isEmpty();
    assertThat(undelete(id, "c")).as("a retry").isEqualTo(Outcome.DONE);
    assertThat(undelete(id, "d").error()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID);
  }

  @Test
  void aDeletionRemembersThatAnotherTopicHasHadItsName() {
    Uuid first = createAndDelete("a", 1);
    assertThat(undelete(first, "a", "1:5")).isEqualTo(Outcome.DONE);
    delete("a");
    assertThat(trash().deletionsOf(first)).hasSize(2).noneMatch(Deletion::isNameReused);

    // Snapshots list these by their random ids.
    for (int i = 0; i < 4; i++) {
      Uuid namesake = createAndDelete("a", 1);
      assertThat(trash().deletionsOf(namesake)).hasSize(1).noneMatch(Deletion::isNameReused);
    }
    assertThat(trash().deletionsOf(first)).hasSize(2).allMatch(Deletion::isNameReused);
  }

  /// Broker 3 was out of sync.
  @ParameterizedTest
  @CsvSource({
    "1:5 2:5 3:9, NONE, 1 2",
    "2:5, NONE, 2",
    "1:5 2:4?, NONE, 1",
    "1:5? 2:4?, NONE, 1",
    "1:4? 2 3:5!?, NONE, 3",
    "1:4? 2 3:5?, NONE, 1",
    "1:5? 2 3:5!?, NONE, 1",
    "1:5? 2 3:2+?, NONE, 1",
    "1:5? 2 3:9+?, NONE, 1",
    "1:5< 2:5?, NONE, 2",
    "1:5!< 2:4?, KAFKA_STORAGE_ERROR, ''",
    "1:5< 2, KAFKA_STORAGE_ERROR, ''",
    "1:5? 3:5, REPLICA_NOT_AVAILABLE, ''",
    "1 3:5, REPLICA_NOT_AVAILABLE, ''",
    "1 2 3:5, KAFKA_STORAGE_ERROR, ''"
  })
  void onlyCompleteCopiesReturnInSync(String copies, ErrorCode error, String isr) {
    run(Clusters.create(Clusters.topic("a", 1, 3)));
    Uuid id = image.topic("a").orElseThrow().id();
    run(Clusters.fence(image, 3));
    delete("a");
    run(Clusters.unfence(image, 3));

    assertThat(undelete(id, "a", copies.split(" ", -1)).error()).isEqualTo(error);

    assertThat(
            image.partition(new TopicPartition("a", 0)).stream()
                .flatMap(each -> each.isr().stream())
                .sorted()
                .map(String::valueOf)
                .collect(Collectors.joining(" ")))
        .isEqualTo(isr);
  }

  @Test
  void theTrashIsBoundedInSizeAndTime() {
    settings = BrokerConfigs.read(Map.of("deleted.topic.max.partitions", "5"));
    createAndDelete("a", 2);
    Uuid second = createAndDelete("a", 2);
    Uuid third = createAndDelete("b", 3);
    assertThat(trash().oldestFirst()).extracting(DeletedTopic::id).containsExactly(second, third);
    Uuid large = createAndDelete("large", 6);
    assertThat(trash().topics()).containsOnlyKeys(large);

    nowMs = trash().oldestFirst().getFirst().deletedMs() + DAY_MS - 1;
    run(new ExpireTrash());
    assertThat(trash().topics()).hasSize(1);
    run(new ExpireTrash());
    assertThat(trash().isEmpty()).isTrue();

    settings = BrokerConfigs.read(Map.of("deleted.topic.retention.ms", "0"));
    createAndDelete("a", 1);
    assertThat(trash().isEmpty()).isTrue();
  }

  @Test
  void aPurgeNeedsTheRightNameAndAnEvictionSparesTopicsThatAreBack() {
    Uuid deleted = createAndDelete("a", 1);
    Uuid back = createAndDelete("a", 1);
    assertThat(undelete(back, "a", "1:1")).isEqualTo(Outcome.DONE);
    run(new EvictTopic(back));
    assertThat(run(new PurgeTopic("b", deleted)).error()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID);
    assertThat(List.of(deleted, back)).allMatch(image.topics()::isKept);

    run(new PurgeTopic("a", deleted));
    run(new PurgeTopic("a", back));
    assertThat(image.topics().all()).isEmpty();
    assertThat(trash().isEmpty()).isTrue();
  }

  @Test
  void theFirstOutcomeOfAProducerIsKeptUntilLongAfterTheUndelete() {
    Uuid id = createAndDelete("a", 1);
    run(new NoteTransactionEnd(id, 1, 7, COMMIT));
    run(new NoteTransactionEnd(id, 1, 7, new Deletion.End((short) 2, false, (short) 2, -1)));
    assertThat(undelete(id, "a", "1:1", "2:1", "3:1")).isEqualTo(Outcome.DONE);
    assertThat(run(new NoteTransactionEnd(id, 1, 8, COMMIT)).isDone())
        .as("a marker can be written")
        .isFalse();

    nowMs += DAY_MS;
    run(new ExpireTrash());
    assertThat(trash().deletionsOf("a"))
        .singleElement()
        .extracting(Deletion::ends)
        .isEqualTo(Map.of(7L, COMMIT));
    nowMs += DAY_MS;
    run(new ExpireTrash());
    assertThat(trash().isEmpty()).isTrue();
    assertThat(image.topic(id)).isPresent();
  }

  @Test
  void thereIsNoTrashWhileAnEarlierVersionIsRegistered() {
    createAndDelete("a", 1);
    registerWithOnly("other");
    assertThat(trash().isEmpty()).isTrue();
    createAndDelete("a", 1);
    assertThat(trash().isEmpty()).isTrue();
  }

  @Test
  void anAliasLastsAsLongAsItsTopic() {
    Uuid id = createAndDelete("a", 1);
    assertThat(undelete(id, "b", "1:1")).isEqualTo(Outcome.DONE);
    Uuid alias = aliases().swap(id);
    assertThat(alias).isNotEqualTo(id).matches(id::hasSameOrigin);
    assertThat(aliases().swap(alias)).isEqualTo(id);

    run(new EvictTopic(id));
    delete("b");
    assertThat(aliases().resolve(alias)).isEqualTo(id);
    assertThat(run(new PurgeTopic("b", alias))).isEqualTo(Outcome.DONE);
    assertThat(aliases().isEmpty()).isTrue();
  }

  private TopicAliases aliases() {
    return image.topics().aliases();
  }

  private void registerWithOnly(String feature) {
    RegisterBroker fourth = Clusters.broker(4, "");
    SortedMap<String, FeatureRange> features =
        new TreeMap<>(Map.of(feature, new FeatureRange((short) 1, (short) 1)));
    run(
        new RegisterBroker(
            4,
            fourth.incarnationId(),
            fourth.endpoints(),
            fourth.rack(),
            fourth.logDirs(),
            features,
            -1));
  }
}

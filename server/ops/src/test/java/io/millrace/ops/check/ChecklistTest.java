package io.millrace.ops.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ops.check.ClusterFacts.Broker;
import io.millrace.ops.check.ClusterFacts.Directory;
import io.millrace.ops.check.ClusterFacts.Partition;
import io.millrace.ops.check.ClusterFacts.Topic;
import io.millrace.ops.check.Finding.Status;
import io.millrace.ops.cluster.Seen;
import io.millrace.protocol.message.DescribeArchiveResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each test spoils a cluster that is ready for production. Only broker 1 and topic `a` differ.
final class ChecklistTest {
  private static final Partition HEALTHY = new Partition(1, List.of(1, 2, 3), 3);
  private static final Map<String, String> BROKER =
      Map.of(
          "listeners", "OUTER://:9092,CONTROLLER://host:9093,PLAINTEXT://127.0.0.1:9094",
          "listener.security.protocol.map", "outer:SASL_SSL,CONTROLLER:SASL_SSL",
          "controller.listener.names", "CONTROLLER",
          "authorizer.class.name", "StandardAuthorizer",
          "default.replication.factor", "3",
          "offsets.topic.replication.factor", "3",
          "transaction.state.log.replication.factor", "3",
          "min.insync.replicas", "2",
          "max.partitions.per.broker", "1000",
          "log.max.open.files", "95904");
  private static final Map<String, String> TOPIC =
      Map.of(Survey.MIN_ISR, "2", Survey.UNCLEAN_ELECTION, "false", Survey.DURABILITY, "fsync");
  private static final Directory DISK = new Directory("/d", 100, 20, "", Map.of("a", 10));

  private final Map<String, String> broker = new HashMap<>(BROKER);
  private final Map<String, String> topic = new HashMap<>(TOPIC);
  private final List<Topic> otherTopics = new ArrayList<>();
  private final List<String> racks = new ArrayList<>(List.of("x", "y", "z"));
  private Seen<Map<String, String>> brokerSettings = new Seen.Known<>(broker);
  private Seen<Map<String, String>> topicSettings = new Seen.Known<>(topic);
  private Seen<List<Directory>> directories = new Seen.Known<>(List.of(DISK));
  private Seen<Integer> voters = new Seen.Known<>(3);
  private Seen<Optional<DescribeArchiveResponse>> store = stored(backup());
  private List<Partition> partitions = List.of(HEALTHY);
  private Set<Integer> down = Set.of();
  private boolean isMillrace = true;

  private static DescribeArchiveResponse.Builder backup() {
    return DescribeArchiveResponse.builder()
        .url("s3://b")
        .isBackupEnabled(true)
        .restorableAgeMs(600_000);
  }

  private static Seen<Optional<DescribeArchiveResponse>> stored(
      DescribeArchiveResponse.Builder store) {
    return new Seen.Known<>(Optional.of(store.build()));
  }

  private List<Finding> findings() {
    List<Broker> brokers = new ArrayList<>();
    brokers.add(new Broker(1, racks.getFirst(), brokerSettings, directories));
    for (int i = 1; i < racks.size(); i++) {
      brokers.add(
          new Broker(
              i + 1, racks.get(i), new Seen.Known<>(BROKER), new Seen.Known<>(List.of(DISK))));
    }
    List<Topic> topics = new ArrayList<>(otherTopics);
    topics.add(new Topic("a", false, partitions, topicSettings));
    return Checklist.judge(new ClusterFacts(isMillrace, brokers, down, voters, topics, store));
  }

  private List<Check> with(Status status) {
    return findings().stream()
        .filter(each -> each.status() == status)
        .map(Finding::check)
        .filter(each -> each != Check.ALERTS && each != Check.RESTORE_REHEARSAL)
        .toList();
  }

  private String found(Check check) {
    return findings().stream().filter(each -> each.check() == check).toList().getFirst().found();
  }

  private void assertOnlyFailure(Check check, String found) {
    assertThat(with(Status.FAILED)).containsExactly(check);
    assertThat(found(check)).isEqualTo(found);
  }

  @Test
  void aGoodClusterPassesAllThatCanBeSeen() {
    assertThat(findings()).extracting(Finding::check).containsExactly(Check.values());
    assertThat(findings())
        .noneMatch(Finding::isBlocking)
        .filteredOn(each -> each.status() != Status.PASSED)
        .allMatch(each -> each.status() == Status.NOT_CHECKED)
        .extracting(Finding::check)
        .containsExactly(Check.ALERTS, Check.RESTORE_REHEARSAL);
  }

  /// A silent broker is not fenced while there is no controller.
  @Test
  void aSilentBrokerDoesNotCountAsServing() {
    directories = new Seen.Unknown<>("no response in time");
    assertThat(with(Status.NOT_CHECKED)).contains(Check.BROKERS);
    assertThat(found(Check.BROKERS)).isEqualTo("not responding: broker 1");
  }

  @Test
  void namesAreStable() {
    assertThat(String.join(" ", findings().stream().map(each -> each.check().id()).toList()))
        .isEqualTo(
            "brokers voters replicas min-isr internal-topics topic-defaults in-sync unclean-election"
                + " durability racks leaders tls authentication acls log-directories disk-space heap"
                + " open-files object-store backup alerts restore-rehearsal");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          default.replication.factor | 2 | TOPIC_DEFAULTS | default.replication.factor=2: broker 1
          min.insync.replicas | 1 | TOPIC_DEFAULTS | min.insync.replicas=1: broker 1
          unclean.leader.election.enable | true | TOPIC_DEFAULTS | unclean.leader.election.enable=true: broker 1
          listeners | SASL_PLAINTEXT://127.0.0.1.example.org:1 | TLS | listener SASL_PLAINTEXT has no TLS: broker 1
          authorizer.class.name | '' | ACLS | ACLs are off: broker 1
          allow.everyone.if.no.acl.found | true | ACLS | allow.everyone.if.no.acl.found=true: broker 1
          max.partitions.per.broker | 12 | HEAP | broker 1 holds 10 of at most 12 replicas
          log.max.open.files | 3584 | OPEN_FILES | at most 3584 open files: broker 1
          """)
  void aBrokerSettingFailsItsCheck(String name, String value, Check check, String found) {
    broker.put(name, value);
    assertOnlyFailure(check, found);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          min.insync.replicas | 1 | MIN_ISR | min.insync.replicas=1 lets one disk hold the only copy: a
          min.insync.replicas | 3 | MIN_ISR | min.insync.replicas=3 with replication factor 3 spares no replica: a
          unclean.leader.election.enable | true | UNCLEAN_ELECTION | unclean.leader.election.enable=true: a
          durability | replicated | DURABILITY | durability=replicated: a
          """)
  void aTopicSettingFailsItsCheck(String name, String value, Check check, String found) {
    topic.put(name, value);
    assertOnlyFailure(check, found);
  }

  @Test
  void theListenerOfDedicatedControllersCounts() {
    broker.put("listeners", "SASL_SSL://:9092");
    broker.remove("listener.security.protocol.map");
    broker.put("controller.quorum.voters", "9@localhost:9093");
    assertThat(with(Status.FAILED)).isEmpty();
    broker.put("controller.quorum.voters", "9@host9:9093");
    assertThat(with(Status.FAILED)).containsExactly(Check.TLS, Check.AUTHENTICATION);
  }

  @Test
  void clientCertificatesCountOnlyIfTheListenerIsSeenToRequireThem() {
    broker.put("listeners", "SSL://:9092");
    assertThat(with(Status.NOT_CHECKED)).containsExactly(Check.AUTHENTICATION);
    broker.put("listener.name.ssl.ssl.client.auth", "required");
    assertThat(with(Status.PASSED)).contains(Check.AUTHENTICATION);
    broker.put("listener.name.ssl.ssl.client.auth", "requested");
    assertOnlyFailure(Check.AUTHENTICATION, "listener SSL admits anonymous clients: broker 1");
  }

  @Test
  void fewReplicasAreNamedForSomeTopicsAndCountedForTheRest() {
    for (int i = 0; i < 9; i++) {
      Partition single = new Partition(i % 3 + 1, List.of(i % 3 + 1), 1);
      otherTopics.add(new Topic("t" + i, i == 8, List.of(single), new Seen.Known<>(TOPIC)));
    }
    assertThat(with(Status.FAILED))
        .containsExactly(Check.REPLICAS, Check.MIN_ISR, Check.INTERNAL_TOPICS);
    assertThat(found(Check.REPLICAS))
        .isEqualTo("replication factor 1: t0, t1, t2, t3, t4 and 3 more");
    assertThat(found(Check.INTERNAL_TOPICS)).startsWith("replication factor 1: t8;");
  }

  @Test
  void partitions() {
    partitions =
        List.of(new Partition(1, List.of(1, 2, 3), 2), new Partition(-1, List.of(1, 2, 3), 0));
    assertOnlyFailure(
        Check.IN_SYNC, "under-replicated partitions: a; partitions without a leader: a");
    partitions = Collections.nCopies(6, HEALTHY);
    assertOnlyFailure(Check.LEADERS, "broker 1 leads 6 of 6 partitions");
  }

  @Test
  void racks() {
    racks.set(0, "");
    assertOnlyFailure(Check.RACKS, "no broker.rack: broker 1");
    racks.set(0, "y");
    assertOnlyFailure(Check.RACKS, "racks with brokers: 2");
    racks.add("x");
    assertOnlyFailure(Check.RACKS, "replicas share a rack although another has none: a");
  }

  @Test
  void twoVotersAreTooFew() {
    voters = new Seen.Known<>(2);
    assertOnlyFailure(Check.VOTERS, "voters in the metadata quorum: 2");
  }

  @Test
  void disks() {
    directories = new Seen.Known<>(List.of(new Directory("/d", 100, 19, "", Map.of())));
    assertOnlyFailure(Check.DISK_SPACE, "the disk is 81% full: /d of broker 1");
    directories = new Seen.Known<>(List.of(new Directory("/d", -1, -1, "hangs", Map.of())));
    assertOnlyFailure(Check.LOG_DIRECTORIES, "/d of broker 1: hangs");
    assertThat(with(Status.NOT_CHECKED)).containsExactly(Check.DISK_SPACE);
  }

  @Test
  void storeAndBackup() {
    store = stored(backup().restorableAgeMs(600_001));
    assertOnlyFailure(Check.BACKUP, "the backup is 601 s old");
    store = stored(backup().restorableAgeMs(-1));
    assertOnlyFailure(Check.BACKUP, "the first backup is not complete yet");
    store = stored(backup().lostExtents(2).problems(List.of("no bucket")));
    assertOnlyFailure(Check.BACKUP, "extents that the store has lost: 2; no bucket");
    store = stored(backup().partialTopics(1));
    assertOnlyFailure(Check.OBJECT_STORE, "topics whose uploads are off: 1");
    store = stored(backup().isBackupEnabled(false));
    assertOnlyFailure(Check.OBJECT_STORE, "the backup is off");
    assertThat(findings()).noneMatch(each -> each.check() == Check.BACKUP);
    store = new Seen.Known<>(Optional.empty());
    assertOnlyFailure(Check.OBJECT_STORE, "there is no object store, and so no backup");
    assertThat(findings()).noneMatch(each -> each.check() == Check.BACKUP);
  }

  @Test
  void whatIsRefusedDoesNotPass() {
    brokerSettings = new Seen.Unknown<>("denied");
    topicSettings = new Seen.Unknown<>("denied");
    directories = new Seen.Unknown<>("cannot describe them (CLUSTER_AUTHORIZATION_FAILED)");
    voters = new Seen.Unknown<>("denied");
    store = new Seen.Unknown<>("denied");
    assertThat(with(Status.PASSED)).containsExactly(Check.BROKERS);
    assertThat(with(Status.FAILED)).isEmpty();
    assertThat(findings()).anyMatch(Finding::isBlocking);
  }

  @Test
  void aTopicThatAclsHideIsAGapButHidesNoFault() {
    directories = new Seen.Known<>(List.of(new Directory("/d", 9, 9, "", Map.of("secret", 1))));
    assertThat(with(Status.NOT_CHECKED)).contains(Check.REPLICAS, Check.INTERNAL_TOPICS);
    topic.put(Survey.DURABILITY, "replicated");
    assertOnlyFailure(
        Check.DURABILITY,
        "durability=replicated: a. Not checked: topics that you may not describe: 1");
  }

  @Test
  void nothingPassesForABrokerThatIsDown() {
    down = Set.of(4);
    assertOnlyFailure(Check.BROKERS, "down: broker 4");
    assertThat(with(Status.NOT_CHECKED)).contains(Check.TLS, Check.ACLS, Check.RACKS, Check.HEAP);
  }

  @Test
  void whatKafkaLacksIsLeftOutAndWhatItHidesIsNotChecked() {
    isMillrace = false;
    broker.keySet().removeAll(Set.of("max.partitions.per.broker", "log.max.open.files"));
    broker.put("allow.everyone.if.no.acl.found", ClusterFacts.HIDDEN);
    assertThat(findings())
        .extracting(Finding::check)
        .doesNotContain(
            Check.DURABILITY, Check.OBJECT_STORE, Check.BACKUP, Check.RESTORE_REHEARSAL);
    assertThat(with(Status.NOT_CHECKED)).containsExactly(Check.ACLS, Check.HEAP, Check.OPEN_FILES);
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "2000, 1", "2001, 2", "100001, 16"})
  void theRequestsForTopicsAreBounded(int count, int requests) {
    List<String> topics = IntStream.range(0, count).mapToObj(Integer::toString).toList();
    List<List<String>> batches = Survey.batches(topics);
    assertThat(batches).hasSize(requests);
    assertThat(batches.stream().flatMap(List::stream).toList()).isEqualTo(topics);
  }
}

package io.millrace.ops.alert;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.ops.check.ClusterFacts;
import io.millrace.ops.check.ClusterFacts.Broker;
import io.millrace.ops.check.ClusterFacts.Directory;
import io.millrace.ops.check.ClusterFacts.Partition;
import io.millrace.ops.check.ClusterFacts.Topic;
import io.millrace.ops.check.Survey;
import io.millrace.ops.cluster.ClusterActivity;
import io.millrace.ops.cluster.Seen;
import io.millrace.protocol.message.DescribeActivityResponse;
import io.millrace.protocol.message.DescribeActivityResponse.GroupActivity;
import io.millrace.protocol.message.DescribeActivityResponse.ListenerCertificate;
import io.millrace.protocol.message.DescribeActivityResponse.TopicActivity;
import io.millrace.protocol.message.DescribeArchiveResponse;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirror;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirrorTopic;
import io.millrace.protocol.message.DescribeQuorumResponse.PartitionData;
import io.millrace.protocol.message.DescribeQuorumResponse.ReplicaState;
import io.millrace.protocol.message.DescribeTablesResponse.DescribedTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Each test spoils a healthy cluster.
final class AlertsTest {
  private static final long NOW_MS = 1_800_000_000_000L;
  private static final long DAY_MS = 86_400_000;

  private final DescribeActivityResponse.Builder activity =
      DescribeActivityResponse.builder().isSampled(true);
  private final DescribeArchiveResponse.Builder store =
      DescribeArchiveResponse.builder().isBackupEnabled(true).restorableAgeMs(600_000);
  private List<Partition> partitions = List.of(new Partition(1, List.of(1, 2, 3), 3));
  private Seen<List<Directory>> directories = directory("");
  private Set<Integer> down = Set.of();
  private Optional<PartitionData> quorum = quorum(NOW_MS - 30_000);
  private Seen<List<DescribedMirror>> mirrors = new Seen.Known<>(List.of());
  private List<DescribedTable> tables = List.of();

  private static Seen<List<Directory>> directory(String problem) {
    return new Seen.Known<>(List.of(new Directory("/d", 100, 50, problem, Map.of())));
  }

  private static Optional<PartitionData> quorum(long heardMs) {
    return Optional.of(
        PartitionData.builder()
            .leaderId(1)
            .currentVoters(
                List.of(
                    ReplicaState.builder().replicaId(1).lastFetchTimestamp(NOW_MS).build(),
                    ReplicaState.builder().replicaId(9).lastFetchTimestamp(heardMs).build()))
            .build());
  }

  private Alerts alerts() {
    ClusterFacts cluster =
        new ClusterFacts(
            true,
            List.of(new Broker(1, null, new Seen.Known<>(Map.of()), directories)),
            down,
            new Seen.Known<>(3),
            List.of(
                new Topic("a", false, partitions, new Seen.Known<>(Map.of(Survey.MIN_ISR, "2")))),
            new Seen.Known<>(Optional.of(store.build())));
    return new Alerts(
        new AlertFacts(
            cluster,
            new Seen.Known<>(quorum),
            new Seen.Known<>(
                ClusterActivity.merge(new TreeMap<>(Map.of(1, activity.build())), List.of())),
            new Seen.Known<>(Set.of("jobs", "done")),
            mirrors,
            new Seen.Known<>(tables),
            NOW_MS));
  }

  private List<String> firing() {
    return alerts().firing().entrySet().stream()
        .flatMap(
            each ->
                each.getValue().stream().map(subject -> each.getKey().id() + ": " + subject.text()))
        .toList();
  }

  @Test
  void theyAreTheAlertsOfTheManualWithItsRunbooks() throws IOException {
    List<String> shipped =
        Pattern.compile("- alert: (\\w+).*?runbook: (\\S+)", Pattern.DOTALL)
            .matcher(Files.readString(Path.of("../../docs/observability.md")))
            .results()
            .map(rule -> rule.group(1) + " " + rule.group(2))
            .toList();
    assertThat(Stream.of(Alert.values()).map(alert -> alert.id() + " " + alert.docs()))
        .containsExactlyInAnyOrderElementsOf(shipped);
  }

  @Test
  void aClusterAtAllThresholdsHasNone() {
    activity
        .groups(List.of(GroupActivity.builder().name("g").lag(5).lagMs(600_000).build()))
        .topics(List.of(TopicActivity.builder().name("a").openTransactionMs(900_000).build()))
        .certificates(List.of(certificate(NOW_MS + 14 * DAY_MS)));
    mirrors = new Seen.Known<>(List.of(mirror(300_000, mirrored("t", "mirroring", 60_000))));
    tables = List.of(DescribedTable.builder().name("t").lagMs(600_000).build());
    assertThat(firing()).isEmpty();
    assertThat(alerts().gaps()).isEmpty();
  }

  @Test
  void nodesAndPartitions() {
    down = Set.of(3);
    quorum = quorum(NOW_MS - 30_001);
    partitions =
        List.of(
            new Partition(-1, List.of(3), 0),
            new Partition(1, List.of(1, 3), 1),
            new Partition(1, List.of(1, 2, 3), 2),
            new Partition(1, List.of(1), 1));
    assertThat(firing())
        .containsExactly(
            "NodeDown: Broker 3 is down",
            "NodeDown: Voter 9 does not follow the controller",
            "PartitionsWithoutLeader: a-0",
            "ProducersRefused: a-1",
            "ReplicasMissing: a-2");
  }

  @Test
  void controllerDisksAndStore() {
    quorum = Optional.empty();
    directories = directory("offline (KAFKA_STORAGE_ERROR)");
    store.restorableAgeMs(600_001).problems(List.of("access denied"));
    assertThat(firing())
        .containsExactly(
            "NoActiveController: no voter answers as the leader",
            "LogDirectoryFailed: /d of broker 1: offline (KAFKA_STORAGE_ERROR)",
            "UploadsFail: access denied",
            "BackupOld: it lacks the last 10 min");
    directories = directory("is full");
    assertThat(firing()).contains("DiskFullOrHanging: /d of broker 1: is full");
    directories = new Seen.Unknown<>("timed out");
    assertThat(firing()).contains("NodeDown: Broker 1 is not responding");
  }

  @Test
  void groupsTransactionsAndCertificates() {
    activity
        .groups(
            List.of(
                GroupActivity.builder().name("jobs").lag(3).lagMs(-1).build(),
                GroupActivity.builder().name("done").lagMs(-1).build(),
                GroupActivity.builder().name("late").lag(1).lagMs(600_001).build(),
                GroupActivity.builder()
                    .name("slow")
                    .lag(2000)
                    .lagMs(45_000)
                    .isGrowing(true)
                    .build(),
                GroupActivity.builder().name("left").lag(7).lagMs(-1).isUnattended(true).build()))
        .topics(List.of(TopicActivity.builder().name("a").openTransactionMs(900_001).build()))
        .certificates(List.of(certificate(NOW_MS + 13 * DAY_MS), certificate(NOW_MS)));
    assertThat(firing())
        .containsExactly(
            "CertificateExpiring: listener SSL of broker 1 (in 13 days)",
            "CertificateExpiring: listener SSL of broker 1 (expired)",
            "TransactionHoldsReadersBack: a (for 15 min)",
            "ConsumerLagHigh: slow (2,000 records, 45 s, growing)",
            "ConsumerLagHigh: late (1 record, 10 min)",
            "NobodyConsumes: left (7 records)",
            "NobodyConsumes: jobs (3 records)");
  }

  @Test
  void mirrorsAndTables() {
    mirrors =
        new Seen.Known<>(
            List.of(
                mirror(
                    300_001,
                    mirrored("behind", "mirroring", 60_001),
                    mirrored("resting", "paused", 300_000),
                    mirrored("ours", "promoted", 300_000),
                    mirrored("stuck", "halted", -1).toBuilder()
                        .problem("it has diverged")
                        .build())));
    tables =
        List.of(
            DescribedTable.builder().name("late").lagMs(600_001).build(),
            DescribedTable.builder().name("broken").problem("no store").build());
    assertThat(firing())
        .containsExactly(
            "MirrorProblem: stuck is halted: it has diverged",
            "MirrorBehind: behind (60 s)",
            "MirrorBehind: resting (paused, 5 min)",
            "MirrorBehind: the group offsets of m (5 min)",
            "TableBehind: late (10 min)",
            "TableBehind: broken (no store)");
  }

  @Test
  void whatCannotBeSeenIsAGapAndNoAlert() {
    directories = new Seen.Unknown<>("cannot describe them (CLUSTER_AUTHORIZATION_FAILED)");
    mirrors = new Seen.Unknown<>("cannot describe mirrors");
    activity.isPartial(true);
    assertThat(firing()).isEmpty();
    assertThat(alerts().gaps())
        .hasSize(3)
        .contains("broker 1 has more groups than it samples in full");
  }

  private static ListenerCertificate certificate(long endMs) {
    return ListenerCertificate.builder().listener("SSL").endMs(endMs).build();
  }

  private static DescribedMirror mirror(long groupsAgeMs, DescribedMirrorTopic... topics) {
    return DescribedMirror.builder()
        .name("m")
        .groupsAgeMs(groupsAgeMs)
        .topics(List.of(topics))
        .build();
  }

  private static DescribedMirrorTopic mirrored(String name, String state, long lagMs) {
    return DescribedMirrorTopic.builder().name(name).state(state).lagMs(lagMs).build();
  }
}

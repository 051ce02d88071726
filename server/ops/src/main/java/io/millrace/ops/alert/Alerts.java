package io.millrace.ops.alert;

import io.millrace.metadata.mirror.MirrorState;
import io.millrace.ops.check.Checklist;
import io.millrace.ops.check.ClusterFacts;
import io.millrace.ops.check.Survey;
import io.millrace.ops.cluster.ClusterActivity;
import io.millrace.ops.cluster.Seen;
import io.millrace.ops.cluster.VoterSilence;
import io.millrace.protocol.message.DescribeActivityResponse.GroupActivity;
import io.millrace.protocol.message.DescribeActivityResponse.ListenerCertificate;
import io.millrace.protocol.message.DescribeActivityResponse.TopicActivity;
import io.millrace.protocol.message.DescribeArchiveResponse;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirror;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirrorTopic;
import io.millrace.protocol.message.DescribeQuorumResponse;
import io.millrace.protocol.message.DescribeTablesResponse.DescribedTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Evaluates the conditions of all [Alert]s, with the thresholds of their rules but without their
/// waiting times. A lag that has grown for a minute counts as high, since the console is looked at
/// before an alert would fire.
public final class Alerts {
  private static final Duration MAX_GROUP_LAG = Duration.ofMinutes(10);
  private static final Duration MAX_TABLE_LAG = Duration.ofMinutes(10);
  private static final Duration MAX_MIRROR_LAG = Duration.ofMinutes(1);
  private static final Duration MAX_MIRRORED_OFFSETS_AGE = Duration.ofMinutes(5);
  private static final Duration MAX_TRANSACTION_AGE = Duration.ofMinutes(15);
  private static final Duration MIN_CERTIFICATE_LIFE = Duration.ofDays(14);

  /// What a subject is.
  public enum Kind {
    CLUSTER,
    NODE,
    PARTITION,
    TOPIC,
    GROUP,
    MIRROR,
    TABLE
  }

  /// Something that an alert fires for.
  ///
  /// @param name of the node, the group or the mirror, or of the topic
  /// @param text names it, and says what was found
  public record Subject(Kind kind, String name, String text) {}

  private final AlertFacts facts;
  private final SortedMap<Alert, List<Subject>> firing = new TreeMap<>();
  private final Set<String> gaps = new LinkedHashSet<>();

  public Alerts(AlertFacts facts) {
    this.facts = facts;
    judgeNodes();
    known(facts.quorum()).ifPresent(this::judgeQuorum);
    // Users care most for their own topics, and only the first few are named.
    facts.cluster().topics().stream()
        .sorted(Comparator.comparing(ClusterFacts.Topic::isInternal))
        .forEach(this::judgePartitions);
    if (facts.cluster().isMillrace()) {
      known(facts.cluster().store()).flatMap(store -> store).ifPresent(this::judgeStore);
    }
    known(facts.activity()).ifPresent(this::judgeActivity);
    known(facts.mirrors()).orElse(List.of()).forEach(this::judgeMirror);
    known(facts.tables()).orElse(List.of()).forEach(this::judgeTable);
  }

  /// The alerts whose conditions hold, the urgent ones first.
  public SortedMap<Alert, List<Subject>> firing() {
    return Collections.unmodifiableSortedMap(firing);
  }

  /// The reasons for which further alerts may hold unseen.
  public List<String> gaps() {
    return List.copyOf(gaps);
  }

  private void fire(Alert alert, Kind kind, Object name, String text) {
    firing
        .computeIfAbsent(alert, _ -> new ArrayList<>())
        .add(new Subject(kind, name.toString(), text));
  }

  private <T> Optional<T> known(Seen<T> seen) {
    seen.problem().ifPresent(gaps::add);
    return seen.known();
  }

  private void judgeNodes() {
    for (int id : facts.cluster().downBrokers()) {
      fire(Alert.NODE_DOWN, Kind.NODE, id, "Broker " + id + " is down");
    }
    for (ClusterFacts.Broker broker : facts.cluster().brokers()) {
      int id = broker.id();
      if (broker.isSilent()) {
        fire(Alert.NODE_DOWN, Kind.NODE, id, "Broker " + id + " is not responding");
      }
      for (ClusterFacts.Directory directory : known(broker.directories()).orElse(List.of())) {
        if (!directory.problem().isEmpty()) {
          fire(
              directory.isOffline() ? Alert.LOG_DIRECTORY_FAILED : Alert.DISK_FULL_OR_HANGING,
              Kind.NODE,
              id,
              "%s of broker %d: %s".formatted(directory.path(), id, directory.problem()));
        }
      }
    }
  }

  private void judgeQuorum(Optional<DescribeQuorumResponse.PartitionData> quorum) {
    if (quorum.isEmpty()) {
      fire(Alert.NO_ACTIVE_CONTROLLER, Kind.CLUSTER, "", "no voter answers as the leader");
      return;
    }
    for (int id : VoterSilence.downIn(quorum.get())) {
      if (!facts.cluster().downBrokers().contains(id)) {
        fire(Alert.NODE_DOWN, Kind.CLUSTER, id, "Voter " + id + " does not follow the controller");
      }
    }
  }

  private void judgePartitions(ClusterFacts.Topic topic) {
    for (int i = 0; i < topic.partitions().size(); i++) {
      ClusterFacts.Partition partition = topic.partitions().get(i);
      Alert alert;
      if (partition.leader() < 0) {
        alert = Alert.PARTITIONS_WITHOUT_LEADER;
      } else if (partition.inSync() >= partition.replicas().size()) {
        continue;
      } else {
        int needed =
            known(topic.settings())
                .map(settings -> settings.get(Survey.MIN_ISR))
                .map(Integer::parseInt)
                .orElse(1);
        alert = partition.inSync() < needed ? Alert.PRODUCERS_REFUSED : Alert.REPLICAS_MISSING;
      }
      fire(alert, Kind.PARTITION, topic.name(), topic.name() + "-" + i);
    }
  }

  private void judgeStore(DescribeArchiveResponse store) {
    store.problems().forEach(problem -> fire(Alert.UPLOADS_FAIL, Kind.CLUSTER, "", problem));
    long ageMs = store.restorableAgeMs();
    if (store.isBackupEnabled() && (ageMs < 0 || ageMs > Checklist.MAX_BACKUP_AGE.toMillis())) {
      fire(
          Alert.BACKUP_OLD,
          Kind.CLUSTER,
          "",
          ageMs < 0 ? "the first one is not complete yet" : "it lacks the last " + span(ageMs));
    }
  }

  private void judgeActivity(ClusterActivity activity) {
    gaps.addAll(activity.gaps());
    activity.groups().values().stream()
        .sorted(Comparator.comparingLong(GroupActivity::lag).reversed())
        .forEach(this::judgeGroup);
    for (TopicActivity topic : activity.topics().values()) {
      if (topic.openTransactionMs() > MAX_TRANSACTION_AGE.toMillis()) {
        fire(
            Alert.TRANSACTION_HOLDS_READERS_BACK,
            Kind.TOPIC,
            topic.name(),
            "%s (for %s)".formatted(topic.name(), span(topic.openTransactionMs())));
      }
    }
    activity
        .certificates()
        .forEach((broker, all) -> all.forEach(each -> judgeCertificate(broker, each)));
  }

  private void judgeGroup(GroupActivity group) {
    boolean isUnattended =
        group.isUnattended()
            || (group.lag() > 0
                && known(facts.emptyQueues()).orElse(Set.of()).contains(group.name()));
    if (isUnattended || group.isGrowing() || group.lagMs() > MAX_GROUP_LAG.toMillis()) {
      fire(
          isUnattended ? Alert.NOBODY_CONSUMES : Alert.CONSUMER_LAG_HIGH,
          Kind.GROUP,
          group.name(),
          String.format(
              Locale.ROOT,
              "%s (%,d record%s%s%s)",
              group.name(),
              group.lag(),
              group.lag() == 1 ? "" : "s",
              group.lagMs() > 0 ? ", " + span(group.lagMs()) : "",
              group.isGrowing() ? ", growing" : ""));
    }
  }

  private void judgeCertificate(int broker, ListenerCertificate certificate) {
    long leftMs = certificate.endMs() - facts.nowMs();
    if (leftMs < MIN_CERTIFICATE_LIFE.toMillis()) {
      fire(
          Alert.CERTIFICATE_EXPIRING,
          Kind.NODE,
          broker,
          "listener %s of broker %d (%s)"
              .formatted(
                  certificate.listener(), broker, leftMs > 0 ? "in " + span(leftMs) : "expired"));
    }
  }

  private void judgeMirror(DescribedMirror mirror) {
    String name = mirror.name();
    for (String problem : mirror.problems()) {
      fire(Alert.MIRROR_PROBLEM, Kind.MIRROR, name, name + ": " + problem);
    }
    boolean isCopying = false;
    for (DescribedMirrorTopic topic : mirror.topics()) {
      if (topic.state().equals(MirrorState.HALTED.text())) {
        fire(
            Alert.MIRROR_PROBLEM,
            Kind.MIRROR,
            name,
            "%s is halted: %s".formatted(topic.name(), topic.problem()));
      } else if (!hasState(topic, MirrorState::isOwn)
          && topic.lagMs() > MAX_MIRROR_LAG.toMillis()) {
        String state = hasState(topic, MirrorState::isCopying) ? "" : topic.state() + ", ";
        fire(
            Alert.MIRROR_BEHIND,
            Kind.MIRROR,
            name,
            "%s (%s%s)".formatted(topic.name(), state, span(topic.lagMs())));
      }
      isCopying |= hasState(topic, MirrorState::isCopying);
    }
    if (isCopying && mirror.groupsAgeMs() > MAX_MIRRORED_OFFSETS_AGE.toMillis()) {
      fire(
          Alert.MIRROR_BEHIND,
          Kind.MIRROR,
          name,
          "the group offsets of %s (%s)".formatted(name, span(mirror.groupsAgeMs())));
    }
  }

  private static boolean hasState(DescribedMirrorTopic topic, Predicate<MirrorState> wanted) {
    return Stream.of(MirrorState.values())
        .anyMatch(state -> wanted.test(state) && state.text().equals(topic.state()));
  }

  private void judgeTable(DescribedTable table) {
    if (!table.problem().isEmpty() || table.lagMs() > MAX_TABLE_LAG.toMillis()) {
      fire(
          Alert.TABLE_BEHIND,
          Kind.TABLE,
          table.topic(),
          "%s (%s)"
              .formatted(
                  table.name(), table.problem().isEmpty() ? span(table.lagMs()) : table.problem()));
    }
  }

  /// Formats a time in the largest unit of which it has two.
  private static String span(long ms) {
    Duration time = Duration.ofMillis(ms);
    if (time.toDays() >= 2) {
      return time.toDays() + " days";
    } else if (time.toHours() >= 2) {
      return time.toHours() + " h";
    }
    return time.toMinutes() >= 2 ? time.toMinutes() + " min" : time.toSeconds() + " s";
  }
}

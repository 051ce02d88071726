package io.millrace.ops.check;

import io.millrace.ops.cluster.Seen;
import io.millrace.protocol.message.DescribeArchiveResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Judges a cluster by the checklist of `docs/production.md`.
public final class Checklist {
  /// The fewest brokers, voters, replicas and racks with which a cluster keeps a majority after a
  /// failure.
  static final int REDUNDANCY = 3;

  /// The same as in the alert for an old backup.
  public static final Duration MAX_BACKUP_AGE = Duration.ofMinutes(10);

  private Checklist() {}

  /// Returns the findings in the order of [Check]. Checks of something that the cluster does not
  /// have, such as a backup on Apache Kafka, are left out.
  public static List<Finding> judge(ClusterFacts cluster) {
    TopicChecks topics = new TopicChecks(cluster);
    BrokerChecks brokers = new BrokerChecks(cluster);
    List<Finding> findings = new ArrayList<>();
    for (Check check : Check.values()) {
      if (applies(check, cluster)) {
        findings.add(
            switch (check) {
              case BROKERS -> brokers.count();
              case VOTERS -> voters(cluster);
              case REPLICAS -> topics.replicas();
              case MIN_ISR -> topics.minIsr();
              case INTERNAL_TOPICS -> topics.internalTopics();
              case TOPIC_DEFAULTS -> brokers.topicDefaults();
              case IN_SYNC -> topics.inSync();
              case UNCLEAN_ELECTION -> topics.uncleanElection();
              case DURABILITY -> topics.durability();
              case RACKS -> topics.racks();
              case LEADERS -> topics.leaders();
              case TLS -> brokers.tls();
              case AUTHENTICATION -> brokers.authentication();
              case ACLS -> brokers.acls();
              case LOG_DIRECTORIES -> brokers.logDirectories();
              case DISK_SPACE -> brokers.diskSpace();
              case HEAP -> brokers.heap();
              case OPEN_FILES -> brokers.openFiles();
              case OBJECT_STORE -> objectStore(cluster);
              case BACKUP -> backup(cluster);
              case ALERTS, RESTORE_REHEARSAL ->
                  new Finding(check, Finding.Status.NOT_CHECKED, "a cluster cannot tell");
            });
      }
    }
    return findings;
  }

  private static boolean applies(Check check, ClusterFacts cluster) {
    if (check == Check.DURABILITY || check == Check.OBJECT_STORE) {
      return cluster.isMillrace();
    }
    if (check == Check.BACKUP || check == Check.RESTORE_REHEARSAL) {
      boolean hasNone =
          cluster.store() instanceof Seen.Known<Optional<DescribeArchiveResponse>>(var store)
              && store
                  .filter(each -> each.isBackupEnabled() || !each.problems().isEmpty())
                  .isEmpty();
      return cluster.isMillrace() && !hasNone;
    }
    return true;
  }

  private static Finding voters(ClusterFacts cluster) {
    Evidence evidence = new Evidence(Check.VOTERS);
    Optional<Integer> voters = evidence.read(cluster.voters(), "");
    String found = "voters in the metadata quorum: " + voters.orElse(0);
    if (voters.isPresent() && voters.get() < REDUNDANCY) {
      evidence.fault(found);
    }
    return evidence.conclude(found);
  }

  private static Finding objectStore(ClusterFacts cluster) {
    Evidence evidence = new Evidence(Check.OBJECT_STORE);
    evidence
        .read(cluster.store(), "")
        .ifPresent(
            store -> {
              if (store.isEmpty() || store.get().url().isEmpty()) {
                evidence.fault("there is no object store, and so no backup");
              } else if (!store.get().isBackupEnabled()) {
                evidence.fault("the backup is off");
              } else if (store.get().partialTopics() > 0) {
                evidence.fault("topics whose uploads are off: " + store.get().partialTopics());
              }
            });
    return evidence.conclude("the cluster has a store, and its backup is on");
  }

  private static Finding backup(ClusterFacts cluster) {
    Evidence evidence = new Evidence(Check.BACKUP);
    Optional<DescribeArchiveResponse> described =
        evidence.read(cluster.store(), "").flatMap(store -> store);
    long ageMs = described.map(DescribeArchiveResponse::restorableAgeMs).orElse(-1L);
    String age = "the backup is " + Math.ceilDiv(ageMs, 1000) + " s old";
    if (described.isPresent()) {
      DescribeArchiveResponse store = described.get();
      if (!store.isBackupEnabled()) {
        evidence.gap("the backup is off", "");
      } else if (ageMs < 0) {
        evidence.fault("the first backup is not complete yet");
      } else if (ageMs > MAX_BACKUP_AGE.toMillis()) {
        evidence.fault(age);
      }
      if (store.lostExtents() > 0) {
        evidence.fault("extents that the store has lost: " + store.lostExtents());
      }
      store.problems().forEach(evidence::fault);
    }
    return evidence.conclude(age);
  }
}

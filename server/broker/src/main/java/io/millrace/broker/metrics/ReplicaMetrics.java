package io.millrace.broker.metrics;

import io.millrace.host.Clock;
import io.millrace.listeners.metrics.DetailedSource;
import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.Labels;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImageListener;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.replication.FollowedPartition;
import io.millrace.replication.HostedPartition;
import io.millrace.replication.LedPartition;
import io.millrace.replication.PartitionRegistration;
import io.millrace.replication.Partitions;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.health.DirectoryWork;
import io.millrace.storage.log.PartitionLog;
import java.io.IOException;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// The metrics of the replicas on this broker. Metrics of a whole partition are written by its
/// leader only, so that sums over all brokers are right.
public final class ReplicaMetrics implements DetailedSource, ImageListener {
  /// The number of series of each replica, and of those that only a leader has.
  private static final int OF_REPLICA = 3;

  private static final int OF_LEADER = 11;
  private final int brokerId;
  private final Partitions partitions;
  private final LogDirectories directories;
  private final CommittedMetadata metadata;
  private final Clock clock;
  private final AtomicLong shrinks = new AtomicLong();
  private final AtomicLong expands = new AtomicLong();

  public ReplicaMetrics(
      int brokerId,
      Partitions partitions,
      LogDirectories directories,
      CommittedMetadata metadata,
      Clock clock) {
    this.metadata = metadata;
    this.brokerId = brokerId;
    this.partitions = partitions;
    this.directories = directories;
    this.clock = clock;
  }

  /// Counts the ISR changes of the partitions that this broker leads.
  @Override
  public void onImage(ImageDelta delta) {
    for (String name : delta.changedTopics()) {
      Topic before = delta.before().topic(name).orElse(null);
      Topic after = delta.after().topic(name).orElse(null);
      if (before == null || after == null) {
        continue;
      }
      after
          .partitions()
          .forEach(
              (index, partition) -> {
                Partition earlier = before.partition(index);
                if (earlier != null && partition.leader() == brokerId) {
                  int change = partition.isr().size() - earlier.isr().size();
                  (change < 0 ? shrinks : expands).addAndGet(change == 0 ? 0 : 1);
                }
              });
    }
  }

  /// A partition that this broker leads, with what several metrics need of it.
  private record Led(LedPartition partition, PartitionRegistration registration) {
    Led(LedPartition partition) {
      this(partition, partition.registration());
    }

    boolean isUnderReplicated() {
      return registration.isr().size() < registration.replicas().size();
    }

    boolean isUnderMinIsr() {
      return registration.isr().size() < partition.requiredReplicas();
    }

    long inSync() {
      return registration.isr().size();
    }
  }

  @Override
  public long countSeries(Exposition page) {
    return countSeries(partitions.led(), partitions.followed());
  }

  private static long countSeries(List<LedPartition> led, List<FollowedPartition> followed) {
    long count = (long) OF_REPLICA * followed.size();
    for (LedPartition partition : led) {
      count += seriesOf(partition) + (hasOpenTransaction(partition) ? 1 : 0);
    }
    return count;
  }

  private static int seriesOf(LedPartition partition) {
    return OF_REPLICA + OF_LEADER + (partition.name().partition() == 0 ? 1 : 0);
  }

  private static boolean hasOpenTransaction(LedPartition partition) {
    return partition.log().firstUnstableOffset() != Long.MAX_VALUE;
  }

  /// The partitions that have series on a page, and the totals of all.
  private record Shown(
      List<LedPartition> open,
      List<LedPartition> led,
      List<FollowedPartition> followed,
      long leftOut,
      Totals totals) {}

  private record Totals(
      long led, long hosted, long underReplicated, long underMinIsr, long bytes) {}

  /// A partition has all of its series or none. Open transactions come first, because no total
  /// reveals them, then the partitions that are led here, by name.
  private Shown choose(long maxSeries) {
    List<LedPartition> led = partitions.led();
    List<FollowedPartition> followed = partitions.followed();
    List<LedPartition> open =
        led.stream().filter(ReplicaMetrics::hasOpenTransaction).limit(maxSeries).toList();
    long shown = open.size();
    int ledCount = 0;
    while (ledCount < led.size() && shown + seriesOf(led.get(ledCount)) <= maxSeries) {
      shown += seriesOf(led.get(ledCount++));
    }
    int followedCount = (int) Math.min(followed.size(), (maxSeries - shown) / OF_REPLICA);
    shown += (long) OF_REPLICA * followedCount;
    boolean isWhole = ledCount == led.size() && followedCount == followed.size();
    return new Shown(
        open,
        List.copyOf(led.subList(0, ledCount)),
        List.copyOf(followed.subList(0, followedCount)),
        isWhole ? 0 : Math.max(0, countSeries(led, followed) - shown),
        new Totals(
            led.size(),
            (long) led.size() + followed.size(),
            led.stream().map(Led::new).filter(Led::isUnderReplicated).count(),
            led.stream().map(Led::new).filter(Led::isUnderMinIsr).count(),
            Stream.<HostedPartition>concat(led.stream(), followed.stream())
                .mapToLong(each -> each.log().sizeInBytes())
                .sum()));
  }

  @Override
  public long writeTo(Exposition page, long maxSeries) throws IOException {
    Shown shown = choose(maxSeries);
    writeCounts(page, shown.totals);
    writeTopics(page, shown.led);
    writeLeaders(page, shown.led);
    writeLogs(page, shown);
    writeTransactions(page, shown.open);
    return shown.leftOut;
  }

  private static Labels labels(HostedPartition partition) {
    return Labels.of(
        "topic",
        partition.name().topic(),
        "partition",
        String.valueOf(partition.name().partition()));
  }

  private void writeCounts(Exposition page, Totals totals) throws IOException {
    page.gauge("millrace_log_bytes", "Bytes of all replicas on this broker.");
    page.sample(totals.bytes);
    String prefix = "kafka_server_replicamanager_";
    page.gauge(prefix + "leadercount", "Partitions that this broker leads.");
    page.sample(totals.led);
    page.gauge(prefix + "partitioncount", "Partitions with a replica on this broker.");
    page.sample(totals.hosted);
    page.gauge(
        prefix + "underreplicatedpartitions",
        "Under-replicated partitions that this broker leads.");
    page.sample(totals.underReplicated);
    page.gauge(
        prefix + "underminisrpartitioncount",
        "Partitions led here with fewer replicas in sync than min.insync.replicas.");
    page.sample(totals.underMinIsr);
    page.counter(prefix + "isrshrinks_total", "Times that a replica left the ISR.");
    page.sample(shrinks.get());
    page.counter(prefix + "isrexpands_total", "Times that a replica joined the ISR.");
    page.sample(expands.get());
    page.gauge(
        "kafka_log_logmanager_offlinelogdirectorycount", "Log directories that have failed.");
    page.sample(
        directories.opened().stream().filter(LogDirectory::isFailed).count()
            + directories.unopened().size());
    page.counter(
        "millrace_damage_found_total", "Times that a damaged log or journal was found on a disk.");
    page.sample(directories.opened().stream().mapToLong(LogDirectory::damageCount).sum());
    writeWork(page);
  }

  private void writeWork(Exposition page) throws IOException {
    DirectoryWork work =
        directories.opened().stream()
            .map(LogDirectory::work)
            .reduce(DirectoryWork.NONE, DirectoryWork::plus);
    page.summary(
        "kafka_log_logflushstats_logflushrateandtimems",
        "Duration of flush rounds in milliseconds.");
    page.total(Labels.NONE, work.flushes(), work.flushNanos() / 1e6);
    page.counter(
        "millrace_journal_seconds_total", "Time that flush rounds spent writing to the journal.");
    page.sample(Labels.NONE, work.journalNanos() / 1e9);
    page.counter("millrace_compaction_read_bytes_total", "Bytes that compaction has read.");
    page.sample(work.compactedBytes());
    page.counter("millrace_compaction_freed_bytes_total", "Bytes that compaction has freed.");
    page.sample(work.freedBytes());
    page.counter(
        "millrace_checked_bytes_total", "Bytes that were read in the background to find damage.");
    page.sample(work.checkedBytes());
  }

  /// The leader of a topic's first partition writes the metrics of the topic.
  private void writeTopics(Exposition page, List<LedPartition> led) throws IOException {
    page.gauge("kafka_topic_partitions", "Partitions of a topic, from the leader of the first.");
    for (LedPartition each : led) {
      String name = each.name().topic();
      Topic topic =
          each.name().partition() == 0 ? metadata.committed().topic(name).orElse(null) : null;
      if (topic != null) {
        page.sample(Labels.of("topic", name), topic.partitionCount());
      }
    }
  }

  private void writeLeaders(Exposition page, List<LedPartition> led) throws IOException {
    String ofExporter = "kafka_topic_partition_";
    write(
        page,
        ofExporter + "current_offset",
        "Offset after the last committed record.",
        led,
        each -> each.partition.highWatermark());
    write(
        page,
        ofExporter + "oldest_offset",
        "Offset of the first record.",
        led,
        each -> each.partition.log().firstOffset());
    write(page, ofExporter + "in_sync_replica", "Replicas in sync.", led, Led::inSync);
    write(
        page,
        ofExporter + "replicas",
        "Replicas.",
        led,
        each -> each.registration.replicas().size());
    write(page, ofExporter + "leader", "Id of the leader.", led, _ -> brokerId);
    write(
        page,
        ofExporter + "leader_is_preferred",
        "Whether the preferred replica leads.",
        led,
        each -> each.registration.replicas().getFirst() == brokerId ? 1 : 0);
    write(
        page,
        ofExporter + "under_replicated_partition",
        "Whether a replica is not in sync.",
        led,
        each -> each.isUnderReplicated() ? 1 : 0);
    String ofBroker = "kafka_cluster_partition_";
    write(
        page,
        ofBroker + "replicascount",
        "Replicas.",
        led,
        each -> each.registration.replicas().size());
    write(
        page,
        ofBroker + "underreplicated",
        "Whether a replica is not in sync.",
        led,
        each -> each.isUnderReplicated() ? 1 : 0);
    write(
        page,
        ofBroker + "atminisr",
        "Whether the ISR is no larger than min.insync.replicas.",
        led,
        each -> each.inSync() == each.partition.requiredReplicas() ? 1 : 0);
    write(
        page,
        ofBroker + "underminisr",
        "Whether fewer replicas are in sync than min.insync.replicas.",
        led,
        each -> each.isUnderMinIsr() ? 1 : 0);
  }

  private static void write(
      Exposition page, String name, String help, List<LedPartition> led, ToLongFunction<Led> value)
      throws IOException {
    page.gauge(name, help);
    for (LedPartition each : led) {
      page.sample(labels(each), value.applyAsLong(new Led(each)));
    }
  }

  private static void writeLogs(Exposition page, Shown shown) throws IOException {
    writeLogs(page, "size", "Bytes of a replica.", shown, PartitionLog::sizeInBytes);
    writeLogs(
        page, "logstartoffset", "First offset of a replica.", shown, PartitionLog::logStartOffset);
    writeLogs(
        page,
        "logendoffset",
        "Offset that the next record of a replica gets.",
        shown,
        PartitionLog::logEndOffset);
  }

  private static void writeLogs(
      Exposition page, String name, String help, Shown shown, ToLongFunction<PartitionLog> value)
      throws IOException {
    page.gauge("kafka_log_log_" + name, help);
    for (List<? extends HostedPartition> some : List.of(shown.led, shown.followed)) {
      for (HostedPartition each : some) {
        page.sample(labels(each), value.applyAsLong(each.log()));
      }
    }
  }

  private void writeTransactions(Exposition page, List<LedPartition> led) throws IOException {
    page.gauge(
        "millrace_partition_oldest_open_transaction_seconds",
        "Age of the transaction that read_committed consumers wait for, if there is one.");
    for (LedPartition each : led) {
      long first = each.log().firstUnstableOffset();
      OptionalDouble seconds =
          first == Long.MAX_VALUE ? OptionalDouble.empty() : Backlog.of(each, first).age(clock);
      if (seconds.isPresent()) {
        page.sample(labels(each), seconds.getAsDouble());
      }
    }
  }
}

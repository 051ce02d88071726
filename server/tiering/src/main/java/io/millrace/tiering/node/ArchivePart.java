package io.millrace.tiering.node;

import io.millrace.broker.BrokerServices;
import io.millrace.broker.api.LatestMetadata;
import io.millrace.broker.replicas.ReplicaHook;
import io.millrace.cluster.Node;
import io.millrace.cluster.Part;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.config.StoreSetting;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.listeners.route.Guard;
import io.millrace.listeners.route.Route;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.SharedSettings;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.replication.Replica;
import io.millrace.storage.log.PartitionLog;
import io.millrace.tiering.Catalog;
import io.millrace.tiering.TieringSettings;
import io.millrace.tiering.backup.BackupMaintenance;
import io.millrace.tiering.bucket.Buckets;
import io.millrace.tiering.read.Downloads;
import io.millrace.tiering.read.RemoteLogs;
import io.millrace.tiering.read.Seeding;
import io.millrace.tiering.restore.Restore;
import io.millrace.tiering.upload.Archiver;
import io.millrace.tiering.upload.LocalRetention;
import io.millrace.tiering.upload.UploadContext;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tiered storage and the backup. Without a store it runs no task, but replicas still know of
/// records that are in one, so that a node which has lost its address does not hide them.
final class ArchivePart implements Part, ReplicaHook {
  private static final Logger LOG = LoggerFactory.getLogger(ArchivePart.class);

  /// Between two passes of local retention, however often the metadata change.
  private static final Duration SHORTEST_PAUSE = Duration.ofMillis(250);

  private final UploadContext context;
  private final Buckets buckets;
  private final RemoteLogs remoteLogs;
  private final Seeding seeding;
  private final Archiver archiver;
  private final LocalRetention retention;
  private final ClusterMetadata metadata;
  private final BackupMaintenance maintenance;
  private final List<Route<?>> routes;
  private final List<Tasks.Task> tasks = new ArrayList<>();
  private final AtomicBoolean isRetryAnnounced = new AtomicBoolean();

  /// Work that is repeated. Returns when it is due again.
  private interface Round {
    Deadline run() throws InterruptedException;
  }

  ArchivePart(BrokerServices broker) {
    Node node = broker.node();
    Host host = node.host();
    metadata = broker.metadata();
    Catalog catalog =
        new ControllerCatalog(
            node.id(), broker::brokerEpoch, metadata, broker.controller().channel(), host.clock());
    TieringSettings settings =
        new TieringSettings(
            StoreSetting.of(node.config()),
            () -> node.settings().effective(metadata.committed()),
            node.config().fetch().storeCacheBytes());
    buckets = new Buckets(host, settings.address(), () -> metadata.committed().archive());
    context =
        new UploadContext(
            host,
            node.id(),
            catalog,
            settings,
            topic -> node.settings().topic(metadata.committed(), topic),
            broker.partitions(),
            new Downloads(host, buckets, settings));
    remoteLogs = new RemoteLogs(catalog, context.downloads(), settings, context.topics());
    seeding =
        new Seeding(
            catalog,
            context.downloads(),
            () -> {
              if (!isRetryAnnounced.getAndSet(true)) {
                broker.announceAgain();
              }
            });
    archiver = new Archiver(context, broker.transactions()::settledMs);
    retention = new LocalRetention(context, archiver::reliableEnd);
    maintenance = new BackupMaintenance(context.ownership(), settings);
    Restore restore =
        new Restore(
            host,
            catalog,
            settings,
            image -> SharedSettings.ofAllBrokers(node.config().settings(), image),
            Set.of(node.config().settings().get(BrokerKeys.ACCESS_AUDIT_TOPIC)));
    routes =
        List.of(
            new Route<>(
                new DescribeArchiveHandler(
                    node.id(), metadata, settings, this::problems, host.clock()),
                Guard.cluster(Operation.DESCRIBE)),
            // Those who may alter the cluster can give themselves every other right anyway.
            new Route<>(
                new RestoreClusterHandler(restore, new LatestMetadata(broker.controller())),
                Guard.cluster(Operation.ALTER)),
            new Route<>(
                new SkipLostRecordsHandler(archiver.losses()), Guard.cluster(Operation.ALTER)));
  }

  /// A download that ends later announces another image.
  @Override
  public void beforeImage() {
    isRetryAnnounced.set(false);
  }

  @Override
  public void attach(PartitionLog log) {
    remoteLogs.attach(log);
  }

  @Override
  public boolean tryPrepareLeader(Replica replica, Partition placement) throws IOException {
    boolean isReady = seeding.tryPrepare(replica, placement);
    if (isReady && context.settings().address().isPresent()) {
      retention.beforeLeading(replica.log());
    }
    return isReady;
  }

  private List<String> problems() {
    List<String> problems = new ArrayList<>(maintenance.problems());
    if (!archiver.problem().isEmpty()) {
      problems.add(archiver.problem());
    }
    return problems;
  }

  @Override
  public List<Route<?>> routes() {
    return routes;
  }

  @Override
  public List<MetricSource> metrics() {
    return context.settings().address().isEmpty()
        ? List.of()
        : List.of(new ArchiveMetrics(context, archiver, buckets.traffic()));
  }

  @Override
  public void start() {
    if (context.settings().address().isEmpty()) {
      if (context.settings().broker().get().get(BrokerKeys.REMOTE_LOG_STORAGE_SYSTEM_ENABLE)) {
        LOG.warn(
            "Tiered topics stay on local disks: the nodes of a cluster need a store that they share. Set remote.storage.url");
      }
      return;
    }
    // Copying and checksums would hold a carrier thread that connections need.
    tasks.add(context.host().tasks().startDedicated("archiver", () -> repeat(archiver::runRound)));
    tasks.add(context.host().tasks().startDedicated("manifests", () -> repeat(maintenance::save)));
    tasks.add(context.host().tasks().startDedicated("sweeper", () -> repeat(maintenance::sweep)));
    tasks.add(
        context
            .host()
            .tasks()
            .startDedicated("store check", () -> repeat(archiver.losses()::check)));
    tasks.add(
        context
            .host()
            .tasks()
            .startDedicated("local retention", () -> repeat(this::applyLocalRetention)));
  }

  /// Runs again early after a change of settings or replicas, and while a trim may wait for one.
  @SuppressWarnings("ReferenceEquality") // images share the parts that have not changed
  private Deadline applyLocalRetention() throws InterruptedException {
    Clock clock = context.host().clock();
    ClusterImage before = metadata.committed();
    boolean isAwaited = retention.run();
    Deadline next = clock.deadlineIn(context.settings().interval().dividedBy(2));
    Predicate<ClusterImage> isNew =
        image ->
            image.offset() > before.offset()
                && (image.settings() != before.settings()
                    || image.topics() != before.topics()
                    || (isAwaited && image.archive() != before.archive()));
    return metadata.awaitInForce(isNew, next)
        ? clock.deadlineIn(SHORTEST_PAUSE).earlier(next)
        : next;
  }

  private void repeat(Round round) throws InterruptedException {
    Clock clock = context.host().clock();
    while (true) {
      clock.sleep(Duration.ofNanos(Math.max(1_000_000, round.run().remainingNanos(clock.nanos()))));
    }
  }

  @Override
  public void close() throws IOException {
    tasks.forEach(Tasks.Task::cancel);
    context.downloads().close();
    for (Tasks.Task task : tasks) {
      task.joinOnClose();
    }
    buckets.close();
  }
}

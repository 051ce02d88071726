package io.millrace.storage.directory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.host.ShortageException;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.checkpoint.CheckpointedLog;
import io.millrace.storage.checkpoint.Checkpoints;
import io.millrace.storage.checkpoint.DirectoryCheckpoint;
import io.millrace.storage.compaction.CompactionOptions;
import io.millrace.storage.compaction.Compactor;
import io.millrace.storage.file.CachingDisk;
import io.millrace.storage.file.DurableNames;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.OpenFiles;
import io.millrace.storage.file.PartitionMetadata;
import io.millrace.storage.file.WatchedDisk;
import io.millrace.storage.flush.Flusher;
import io.millrace.storage.flush.Journal;
import io.millrace.storage.flush.JournalPlace;
import io.millrace.storage.health.DamageReports;
import io.millrace.storage.health.DirectoryFailure;
import io.millrace.storage.health.DirectoryHealth;
import io.millrace.storage.health.DirectoryState;
import io.millrace.storage.health.DirectoryWork;
import io.millrace.storage.health.DiskReserve;
import io.millrace.storage.health.LogDirectoryException;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.log.LogHome;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.ReadGates;
import io.millrace.storage.log.TruncatedRecords;
import io.millrace.storage.recovery.JournalReplay;
import io.millrace.storage.repair.LogRepairs;
import io.millrace.storage.repair.OtherReplicas;
import io.millrace.storage.repair.ScrubOptions;
import io.millrace.storage.repair.Scrubber;
import io.millrace.storage.segment.Deletions;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A directory of partition logs, which belongs to one node. It opens, finds and deletes logs.
///
/// It owns the lock file, the background job ([Housekeeping]) and the services that its logs share
/// ([LogHome]). Thread-safe.
public final class LogDirectory implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(LogDirectory.class);

  private final Disk disk;
  private final Path path;
  private final MetaProperties meta;
  private final JournalPlace journalPlace;
  private final Disk.Lock directoryLock;
  private final LogHome home;
  private final Checkpoints checkpoints;
  private final Housekeeping housekeeping;
  private final Compactor compactor;
  private final Scrubber scrubber;
  private final LogRepairs repairs;
  private final LogLoader loader;
  private final FutureLogs futures;
  private final DeletedLogs deleted;
  private final DirectoryJobs jobs;
  private final DirectoryStamp stamp;
  private final CleanShutdown shutdown;
  private final RollbackMark rollback;
  private final DirectoryWatch watch;
  private final Map<TopicPartition, PartitionLog> logs = new ConcurrentSkipListMap<>();

  private final ReentrantLock lock = new ReentrantLock();

  /// Logs that are being opened.
  @GuardedBy("lock")
  private final Set<TopicPartition> opening = new HashSet<>();

  @GuardedBy("lock")
  private boolean isClosed;

  private volatile boolean requiresReplicas;

  /// The host as the logs see it, and the layers of its disk that count calls and limit writes.
  private record Disks(Host host, WatchedDisk watched, LimitedDisk limited) {
    static Disks of(Host node, Path path, OpenFiles openFiles) {
      WatchedDisk watched = new WatchedDisk(node.disk(), node.tasks());
      LimitedDisk limited = new LimitedDisk(watched, path);
      return new Disks(node.with(new CachingDisk(limited, openFiles)), watched, limited);
    }
  }

  private LogDirectory(
      Disks disks,
      Path path,
      LogDirectoryOptions options,
      DirectoryPreparation preparation,
      Disk.Lock directoryLock,
      Optional<DirectoryCheckpoint.Content> checkpoint,
      LogLoader.KnownOffsets knownOffsets,
      DirectoryStamp stamp) {
    Host host = disks.host();
    this.disk = host.disk();
    this.path = path;
    this.meta = preparation.meta();
    this.journalPlace = preparation.journal();
    this.directoryLock = directoryLock;
    this.stamp = stamp;
    this.shutdown = new CleanShutdown(disk, path);
    DirectoryFailure failure = new DirectoryFailure(path, host.tasks());
    disks.watched().onFailedForce(failure::happen);
    DurableNames names = new DurableNames(disk, path);
    DiskReserve reserve =
        new DiskReserve(
            disk, path, options.space().reserveBytes(), options.budgets().writtenBytes());
    this.checkpoints =
        new Checkpoints(
            disk,
            path,
            failure,
            checkpoint,
            this::addOpenLogs,
            new StartOffsetCopies(disk, path, reserve));
    DirectoryHealth health =
        new DirectoryHealth(path, failure, reserve, new DamageReports(host.clock()));
    disks.watched().onCreation(reserve::noteCreated);
    disks.limited().limitBy(reserve);
    this.home =
        new LogHome(
            host,
            ReadGates.of(host.tasks()),
            health,
            new Deletions(host, checkpoints::noteUntracedDeletions),
            new Flusher(
                host,
                names,
                health,
                journal(host, options),
                options.budgets().writeBuffers(),
                options.space().load()),
            checkpoints,
            options.budgets(),
            new TruncatedRecords(host, path));
    this.watch =
        new DirectoryWatch(
            home, preparation.journal(), disks.watched(), stamp, options.limits().stallTimeout());
    this.loader =
        new LogLoader(home, path, options.maxProducersPerPartition(), knownOffsets, preparation);
    this.rollback = new RollbackMark(home, path);
    this.futures = new FutureLogs(home, path, loader);
    this.deleted = new DeletedLogs(home, path, loader, rollback);
    this.jobs = new DirectoryJobs(host.tasks(), host.clock(), health);
    this.housekeeping =
        new Housekeeping(
            home, path, preparation, options, deleted, this::logs, this::tended, this::log);
    this.compactor = new Compactor(home, this::tended);
    this.scrubber = new Scrubber(home, path, this::tended);
    this.repairs = new LogRepairs(home, this::log);
  }

  /// Locks the directory, reads `meta.properties` or formats a directory that is new, and starts
  /// the flusher and the background job. No log is opened yet.
  ///
  /// Throws [LogDirectoryException], with a message for the operator, if the directory cannot be
  /// used.
  public static LogDirectory open(Host host, Path path, LogDirectoryOptions options)
      throws IOException {
    return open(host, path, options, true);
  }

  /// Opens the directory as above.
  ///
  /// @param needsRoom whether to fail if the disk is full. If false, no log can be opened until
  ///   there is space for the startup writes
  public static LogDirectory open(
      Host node, Path path, LogDirectoryOptions given, boolean needsRoom) throws IOException {
    return open(node, path, given, needsRoom, List.of());
  }

  /// @param all the log directories of the node
  static LogDirectory open(
      Host node, Path path, LogDirectoryOptions given, boolean needsRoom, List<Path> all)
      throws IOException {
    LogDirectoryOptions options = given.withBudgets();
    Disks disks = Disks.of(node, path, options.budgets().openFiles());
    Host host = disks.host();
    Disk disk = host.disk();
    Disk.Lock held = DirectoryLock.take(disk, path);
    try {
      DataFormat.check(disk, path);
      MetaProperties meta = MetaProperties.readOrMake(disk, host.entropy(), path, options);
      Optional<DirectoryCheckpoint.Content> checkpoint = readCheckpoint(disk, path);
      JournalPlace place =
          options
              .space()
              .journalRoot()
              .map(root -> JournalPlace.below(root, path, meta.directoryId()))
              .orElse(JournalPlace.in(path));
      DirectoryPreparation preparation =
          new DirectoryPreparation(
              host,
              place,
              meta,
              checkpoint,
              all.stream().filter(other -> !other.equals(path)).toList());
      prepare(preparation, path, needsRoom);
      LogLoader.KnownOffsets offsets =
          checkpoint.isPresent()
              ? LogLoader.KnownOffsets.NONE
              : LogLoader.KnownOffsets.read(disk, path);
      DirectoryStamp stamp = DirectoryStamp.read(disk, path);
      LogDirectory directory =
          new LogDirectory(disks, path, options, preparation, held, checkpoint, offsets, stamp);
      directory.begin();
      return directory;
    } catch (IOException | RuntimeException e) {
      held.close();
      throw e;
    }
  }

  private static void prepare(DirectoryPreparation preparation, Path path, boolean needsRoom)
      throws IOException {
    try {
      preparation.finish();
    } catch (DiskFullException e) {
      if (needsRoom) {
        throw e;
      }
      LOG.error("{} is not used until there is space on its disk: {}", path, e.getMessage());
    }
  }

  private Optional<Journal> journal(Host host, LogDirectoryOptions options) {
    int fileBytes = options.space().journalBytesOn(disk, journalPlace) / Journal.FILES;
    return fileBytes == 0
        ? Optional.empty()
        : Optional.of(
            new Journal(disk, host.entropy(), journalPlace, fileBytes, checkpoints::generation));
  }

  private static Optional<DirectoryCheckpoint.Content> readCheckpoint(Disk disk, Path path)
      throws IOException {
    Optional<DirectoryCheckpoint.Content> content = DirectoryCheckpoint.read(disk, path);
    if (content.isEmpty() && disk.exists(path.resolve(DirectoryCheckpoint.FILE))) {
      LOG.warn(
          "{} is damaged and is not used: all logs in it are read in full",
          path.resolve(DirectoryCheckpoint.FILE));
    }
    return content;
  }

  private void begin() throws IOException {
    checkpoints.begin();
    rollback.load();
    shutdown.begin(checkpoints.wereLogsOpen() || stamp.get() >= 0);
    // The last process may have been killed before it made its changes durable.
    disk.forceDirectory(path);
    boolean holdsPartitions = false;
    for (String name : disk.list(path)) {
      holdsPartitions = holdsPartitions || LogNames.partition(name).isPresent();
      if (name.endsWith(LogNames.DELETED_DIRECTORY)) {
        repairs.deleteLeftOver(path.resolve(name));
      } else if (name.endsWith(LogNames.FUTURE_DIRECTORY)) {
        futures.noteLeft(name);
      } else if (name.endsWith(CancelledMoves.SUFFIX)) {
        futures.cancelled().noteLeft(name);
      } else if (name.endsWith(LogNames.STRAY_DIRECTORY)) {
        loader.strays().note(name);
      } else if (name.endsWith(LogNames.TRASH_DIRECTORY)) {
        deleted.note(name);
      } else if (LogNames.departed(name, LogNames.TRUNCATED_DIRECTORY).isPresent()) {
        home.truncated().noteLeft(name);
      }
    }
    home.producers().addDirectory(() -> logs().stream().map(PartitionLog::producerHolder).toList());
    housekeeping.start(holdsPartitions);
  }

  /// Whether there are partitions in a directory. The directory need not be open, nor exist.
  public static boolean holdsPartitions(Disk disk, Path directory) throws IOException {
    if (disk.exists(directory)) {
      for (String name : disk.list(directory)) {
        if (LogNames.partition(name).isPresent() && disk.isDirectory(directory.resolve(name))) {
          return true;
        }
      }
    }
    return false;
  }

  public int nodeId() {
    return meta.nodeId();
  }

  public String clusterId() {
    return meta.clusterId();
  }

  public Uuid directoryId() {
    return meta.directoryId();
  }

  public Path path() {
    return path;
  }

  /// The broker epoch of the directory's last clean shutdown; -1 if the last shutdown was unclean.
  /// After a clean shutdown every replica in it is complete (KIP-966).
  public long cleanShutdownEpoch() {
    return shutdown.lastEpoch();
  }

  /// Sets the broker epoch that [#close] records in the directory. Until then it is the epoch of
  /// the last shutdown.
  public void closeUnder(long brokerEpoch) {
    shutdown.closeUnder(brokerEpoch);
  }

  /// The durable stamp of the directory ([DirectoryStamp]); -1 if it has none.
  public long stamp() {
    return stamp.get();
  }

  /// The last stamp that was seen in the metadata; -1 if none was.
  public long recordedStamp() {
    return stamp.recorded();
  }

  /// Disables retention and compaction until the next start.
  public void suspendRetention() {
    home.health().suspendRetention();
    compactor.suspend();
  }

  public boolean isRetentionSuspended() {
    return home.health().isRetentionSuspended();
  }

  /// Whether the directory can accept records, as of the last check by [DiskMonitor].
  public DirectoryState state() {
    return home.health().state();
  }

  /// Whether the disk neither hangs nor has failed.
  public boolean responds() {
    return home.health().responds();
  }

  /// The disk for other files in this directory, so that a hang is noticed there too.
  public Disk disk() {
    return disk;
  }

  RollbackMark rollback() {
    return rollback;
  }

  DirectoryWatch watch() {
    return watch;
  }

  /// The directories with records that followers have truncated ([TruncatedRecords]).
  public List<Path> truncatedRecords() {
    return home.truncated().paths();
  }

  /// The files of damaged journals, which stay until an operator removes them.
  public List<Path> quarantinedJournals() throws IOException {
    return JournalReplay.quarantined(disk, journalPlace.directory());
  }

  /// How often damage was found since the directory was opened: in its journal, in a log that was
  /// being opened, or in a segment that was in use.
  public long damageCount() {
    return home.damages().foundCount() + (loader.wasJournalDamaged() ? 1 : 0);
  }

  /// Adds the ids of topics that have a log here, until there are `limit` ids.
  void addTopicIds(Set<Uuid> ids, int limit) throws IOException {
    Set<String> seen = new HashSet<>();
    for (String name : disk.list(path)) {
      Optional<TopicPartition> partition = LogNames.partition(name);
      if (ids.size() < limit
          && partition.isPresent()
          && seen.add(partition.get().topic())
          && disk.isDirectory(path.resolve(name))) {
        PartitionMetadata.read(disk, path.resolve(name)).ifPresent(ids::add);
      }
    }
  }

  /// The highest leader epoch of the open logs, and of the others in the last checkpoint.
  public int highestLeaderEpoch() {
    int highest = logs().stream().mapToInt(PartitionLog::latestEpoch).reduce(-1, Math::max);
    for (TopicPartition partition : checkpoints.unopened()) {
      CheckpointedLog state = checkpoints.state(partition);
      highest = state == null ? highest : Math.max(highest, state.epochs().latestEpoch());
    }
    return highest;
  }

  /// Starts compacting the logs of compacted topics, or applies new options.
  public void compactWith(CompactionOptions options) {
    compactor.configure(options);
  }

  /// Starts checking the data in the background, or applies new options. Called by one task.
  public void scrubWith(ScrubOptions options) {
    scrubber.configure(options);
  }

  /// Starts repairing logs that are in use. Call once.
  public void repairFrom(OtherReplicas others) {
    repairs.start(others, this::tended);
  }

  MovedLogs moved() {
    return loader.moved();
  }

  public LogHome home() {
    return home;
  }

  /// The logs that are being moved here, including moves interrupted when the node stopped.
  FutureLogs futures() {
    return futures;
  }

  /// The logs that are being moved here from other directories of the node.
  public List<PartitionLog> futureLogs() {
    return futures.open();
  }

  /// Counters of the background work in this directory.
  public DirectoryWork work() {
    return home.flusher().work().plus(compactor.work()).plus(scrubber.work());
  }

  /// Whether a write or fsync has failed. Then nothing is written to the directory any more.
  public boolean isFailed() {
    return home.failure().hasHappened();
  }

  /// Calls `callback` when the directory fails, at once if it has failed.
  public void onFailure(Runnable callback) {
    home.failure().whenHappened(callback);
  }

  /// Opens the log of a partition, and recovers or creates it if need be. If there is a log with
  /// another topic id, it is set aside first. [Uuid#ZERO] stands for any topic id.
  public PartitionLog openLog(TopicPartition partition, Uuid topicId, LogConfig config)
      throws IOException {
    return openLog(partition, topicId, config, DiskReserve.Use.COPIED);
  }

  /// @param use decides whether there is space, if the log has to be created
  PartitionLog openLog(
      TopicPartition partition, Uuid topicId, LogConfig config, DiskReserve.Use use)
      throws IOException {
    home.failure().throwIfHappened();
    lock.lock();
    try {
      if (isClosed || logs.containsKey(partition) || !opening.add(partition)) {
        throw new IllegalStateException(
            "the log of " + partition + " is open, or its directory closed");
      }
    } finally {
      lock.unlock();
    }
    PartitionLog log = null;
    try {
      deleted.bringBack(partition, topicId);
      log = loader.load(partition, topicId, config, checkpoints.state(partition), use);
    } finally {
      lock.lock();
      try {
        opening.remove(partition);
        if (log != null) {
          logs.put(partition, log);
          checkpoints.noteOpened(partition);
        }
      } finally {
        lock.unlock();
      }
    }
    if (log.damage().isUnresolved()) {
      checkpoints.noteRecovered();
    }
    loader.settle(partition);
    home.producers().enforce(home.host().clock());
    return log;
  }

  /// Frees the name of a log that is being moved here. Once the metadata names this directory, a
  /// start would take whatever has that name.
  void setAsideOldCopy(TopicPartition partition) throws IOException {
    home.failure().throwIfHappened();
    if (!logs.containsKey(partition) && disk.exists(path.resolve(partition.toString()))) {
      loader.setAside(partition, "the log comes from another directory now");
      checkpoints.noteGone(partition);
    }
  }

  /// Turns a complete copy from another directory into the log of its partition, and opens it.
  PartitionLog adopt(PartitionLog copy, LogConfig config) throws IOException {
    try {
      setAsideOldCopy(copy.partition());
      checkpoints.forgetGone(copy.partition());
      home.flusher().forget(path.resolve(copy.partition().toString()));
      checkpoints.put(futures.complete(copy));
    } catch (DiskFullException e) {
      throw e; // the log stays where it was
    } catch (IOException e) {
      throw home.failure().happen(e);
    }
    return openLog(copy.partition(), copy.topicId(), config);
  }

  /// Notes that the metadata has a log of this directory on a disk that the node no longer has.
  void noteOriginGone(TopicPartition partition, boolean wasUnclean) throws IOException {
    if (!logs.containsKey(partition) && checkpoints.state(partition) == null) {
      moved().noteOriginGone(partition, wasUnclean);
    }
  }

  CleanShutdown shutdown() {
    return shutdown;
  }

  /// Whether the log of a partition is here, open or not.
  boolean has(TopicPartition partition) throws IOException {
    return logs.containsKey(partition) || disk.exists(path.resolve(partition.toString()));
  }

  /// Whether the last checkpoint knows records of a log.
  boolean hadRecords(TopicPartition partition, Uuid topicId) {
    CheckpointedLog known = checkpoints.state(partition);
    return known != null && known.topicId().equals(topicId) && known.offsets().end() > 0;
  }

  /// Like [#has], for a log that the metadata assign to another directory. That replica must not
  /// depend on this disk: an error fails this directory, and a hung disk is not asked.
  boolean hasUnassigned(TopicPartition partition) throws IOException {
    if (!responds()) {
      return logs.containsKey(partition)
          || checkpoints.state(partition) != null
          || moved().contains(partition);
    }
    try {
      return has(partition);
    } catch (ShortageException e) {
      throw e;
    } catch (IOException e) {
      home.failure().happen(e);
      return false;
    }
  }

  /// Whether the log of a partition, which is here, is closed and has never held a record.
  boolean hasUnusedLog(TopicPartition partition) throws IOException {
    loader.prepare(); // Its first records may be in the journal.
    return !logs.containsKey(partition)
        && Strays.isUnused(disk, path.resolve(partition.toString()));
  }

  /// Whether the log of a partition with this topic id is here, open or not.
  boolean has(TopicPartition partition, Uuid topicId) throws IOException {
    return has(partition) && topicIdOf(partition).filter(topicId::equals).isPresent();
  }

  private Optional<Uuid> topicIdOf(TopicPartition partition) throws IOException {
    Optional<Uuid> known =
        log(partition)
            .map(PartitionLog::topicId)
            .or(
                () ->
                    Optional.ofNullable(checkpoints.state(partition))
                        .map(CheckpointedLog::topicId));
    return known.isPresent()
        ? known
        : PartitionMetadata.read(disk, path.resolve(partition.toString()));
  }

  /// The topic ids of the logs on the disk, as far as they are known.
  public SortedMap<TopicPartition, Uuid> topicIds() throws IOException {
    SortedMap<TopicPartition, Uuid> ids = new TreeMap<>();
    for (String name : disk.list(path)) {
      Optional<TopicPartition> partition = LogNames.partition(name);
      if (partition.isPresent() && disk.isDirectory(path.resolve(name))) {
        topicIdOf(partition.get()).ifPresent(id -> ids.put(partition.get(), id));
      }
    }
    return ids;
  }

  /// The number of logs in the directory, as far as they are known.
  int logCount() {
    return logs.size() + checkpoints.countUnopened();
  }

  public Optional<PartitionLog> log(TopicPartition partition) {
    return Optional.ofNullable(logs.get(partition));
  }

  /// All open logs, in the order of their partitions.
  public List<PartitionLog> logs() {
    return List.copyOf(logs.values());
  }

  /// From now on, retention, compaction and scrubbing wait until a log has a replica. Only then
  /// does it know its settings, what is committed, and what backups and mirrors still need.
  public void requireReplicas() {
    requiresReplicas = true;
  }

  private List<PartitionLog> tended() {
    return requiresReplicas
        ? logs.values().stream().filter(each -> each.view().hasReplica()).toList()
        : logs();
  }

  /// See [LogDirectories#forgetMissing].
  void forgetMissing(Predicate<TopicPartition> isUnassigned) throws IOException {
    for (TopicPartition partition : checkpoints.unopened()) {
      if (isUnassigned.test(partition) && !has(partition)) {
        checkpoints.noteGone(partition);
      }
    }
  }

  /// Deletes a log. Its directory is renamed at once, and its files are removed in the background.
  public void deleteLog(TopicPartition partition) throws IOException {
    deleteOnlyLog(partition);
    home.truncated().remove(partition, home.deletions());
  }

  /// See [LogDirectories#addDeparture].
  void deleteDepartedLog(TopicPartition partition, boolean keepsEnd) throws IOException {
    PartitionLog log = logs.get(partition);
    if (keepsEnd && log != null) {
      UncommittedEnd.keep(log);
    }
    try {
      if (log != null && !log.damage().lostOffsetsForFollower().isEmpty()) {
        home.truncated().keepQuarantined(partition, log.path());
      }
    } catch (DiskFullException e) {
      LOG.warn("The damaged files of {} cannot be kept: {}", partition, e.getMessage());
    }
    deleteOnlyLog(
        partition, (renamed, delayMs) -> repairs.deleteDeparted(partition, renamed, delayMs));
  }

  /// Deletes a log that is in another directory now. Its damaged files and truncated records were
  /// not copied, and stay here.
  void deleteMovedLog(TopicPartition partition) throws IOException {
    try {
      home.truncated().keepQuarantined(partition, path.resolve(partition.toString()));
    } catch (IOException e) {
      Optional.ofNullable(logs.remove(partition)).ifPresent(PartitionLog::abandon);
      throw e;
    }
    deleteOnlyLog(partition);
    // After a power loss the old log must not be back, since the new one takes records from now on.
    try {
      disk.forceDirectory(path);
    } catch (IOException e) {
      throw home.failure().happen(e);
    }
  }

  private void deleteOnlyLog(TopicPartition partition) throws IOException {
    deleteOnlyLog(partition, home.deletions()::addDirectory);
  }

  /// @param deletion gets the renamed directory and its delay in milliseconds
  private void deleteOnlyLog(TopicPartition partition, ObjLongConsumer<Path> deletion)
      throws IOException {
    home.failure().throwIfHappened();
    PartitionLog log = logs.remove(partition);
    if (log != null) {
      log.abandon();
      log.reshaping().awaitRewrite();
    }
    if (disk.exists(path.resolve(partition.toString()))) {
      try {
        Path renamed = loader.rename(partition, LogNames.DELETED_DIRECTORY);
        loader.forgetDeparted(partition);
        deletion.accept(renamed, log == null ? 0 : log.config().retention().fileDeleteDelayMs());
      } catch (DiskFullException e) {
        LOG.warn("{} has no space even for a rename, so {} is deleted at once", path, partition);
        Deletions.remove(disk, path.resolve(partition.toString()));
        loader.forgetDeparted(partition);
      }
    }
    // Must follow the rename, which the next checkpoint makes durable: a directory that reappeared
    // would be mistaken for the next log with this name.
    checkpoints.noteGone(partition);
  }

  /// Closes the log of a deleted topic and keeps it in [#deletedLogs], if it is here. If the disk
  /// has no space even for that, the log is deleted.
  public void trashLog(TopicPartition partition, Uuid topicId) throws IOException {
    home.failure().throwIfHappened();
    futures.discard(partition);
    if (!has(partition, topicId)) {
      return;
    }
    PartitionLog log = logs.remove(partition);
    try {
      deleted.add(partition, topicId, log);
      home.truncated().remove(partition, home.deletions());
    } catch (DiskFullException e) {
      LOG.warn("{} is not kept for an undelete: {}", partition, e.getMessage());
      if (log != null) {
        log.abandon();
      }
      deleteLog(partition);
    } catch (IOException e) {
      throw home.failure().happen(e);
    }
  }

  /// Where the task that applies the metadata runs [#openLog], [#deleteLog], [#trashLog] and the
  /// changes of [#deletedLogs].
  public DirectoryJobs jobs() {
    return jobs;
  }

  /// The logs of deleted topics.
  public DeletedLogs deletedLogs() {
    return deleted;
  }

  /// Renames the directories of partitions that `known` does not accept. This keeps their data and
  /// frees their names.
  public void setAsideStrays(Predicate<TopicPartition> known) throws IOException {
    boolean hasStrays = false;
    for (String name : disk.list(path)) {
      Optional<TopicPartition> partition = LogNames.partition(name);
      if (partition.isPresent()
          && !known.test(partition.get())
          && !logs.containsKey(partition.get())
          && disk.isDirectory(path.resolve(name))) {
        loader.setAside(partition.get(), "no topic owns it, or another directory has its log");
        checkpoints.noteGone(partition.get());
        hasStrays = true;
      }
    }
    if (hasStrays) {
      try {
        disk.forceDirectory(path);
      } catch (IOException e) {
        throw home.failure().happen(e);
      }
    }
  }

  /// Writes a checkpoint of all logs; it is durable on return.
  public void checkpoint() throws IOException {
    checkpoints.write();
  }

  private void addOpenLogs(Checkpoints.Next next) throws IOException {
    for (PartitionLog log : logs()) {
      log.checkpoint().ifPresent(next::add);
    }
  }

  /// Closes all logs cleanly: they are flushed, and a final checkpoint records that, so the next
  /// start need not scan them. A failed directory is only unlocked. If the disk is full, the logs
  /// are flushed, and the next start recovers as after a crash.
  @Override
  public void close() throws IOException {
    jobs.close(); // They may still open logs.
    lock.lock();
    try {
      if (isClosed) {
        return;
      }
      isClosed = true;
    } finally {
      lock.unlock();
    }
    try {
      compactor.stop();
      scrubber.stop();
      repairs.stop();
      housekeeping.stop();
      home.flusher().stop();
      closeLogs();
    } finally {
      directoryLock.close();
    }
  }

  private void closeLogs() throws IOException {
    noteUntracedDeletions();
    Checkpoints.Next last = checkpoints.beginLast();
    home.deletions().runAll(); // frees space
    boolean isComplete = LogClosings.closeAll(home, logs(), last);
    if (!isFailed() && isComplete) {
      try {
        checkpoints.writeLast(last);
        home.flusher().deleteJournal();
        OffsetCheckpoint.writeAll(disk, path, logs());
        shutdown.note();
      } catch (DiskFullException e) {
        LOG.warn("{}; the next start may take longer", e.getMessage());
      }
    }
  }

  /// The files of deleted segments are removed before the final checkpoint, which may never come.
  private void noteUntracedDeletions() {
    try {
      if (!isFailed() && home.deletions().arePending()) {
        checkpoints.noteUntracedDeletions();
      }
    } catch (IOException e) {
      home.failure().happen(e);
    }
  }
}

package io.millrace.client.internal.work;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.Fetcher;
import io.millrace.client.fetch.PartitionFeed;
import io.millrace.client.internal.group.CommitPosition;
import io.millrace.client.internal.group.FixedPartitions;
import io.millrace.client.internal.group.GroupOffsets;
import io.millrace.client.internal.group.Membership;
import io.millrace.client.internal.observe.MetricValues;
import io.millrace.client.internal.observe.RetryTracker;
import io.millrace.client.internal.produce.ProduceSettings;
import io.millrace.client.observe.ClientEvent;
import io.millrace.client.observe.Metric;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.StopSignal;
import io.millrace.host.Tasks;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Processes the partitions assigned to this member and commits their offsets. Start reading the
/// package here.
public final class GroupWork implements Membership.Owner, Work {
  /// Receives fatal errors.
  public interface Listener {
    /// Reading a partition or joining the group has failed.
    ///
    /// @param partition null if the error affects all partitions
    void failed(@Nullable TopicPartition partition, ClientException reason);
  }

  /// The offsets of an empty group expire, after one minute at the earliest.
  private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(30);

  /// How long closing waits to leave a group whose coordinator did not answer the last commit.
  private static final Duration LEAVE_AFTER_TIMEOUT = Duration.ofSeconds(1);

  private final Cluster cluster;
  private final WorkSettings settings;
  private final Fetcher fetcher;
  private final GroupOffsets offsets;
  private final PartitionStarter starter;
  private final boolean commitsStart;
  private final PartitionTaskFactory taskFactory;
  private final Listener listener;
  private final Commits commits;
  private final HandlerCalls calls;
  private final Rebalances rebalances;
  private final List<MetricValues.Gauge> gauges;
  private final Consumer<ClientException> onClientFailure = this::failed;
  private final StopSignal stop;
  private final Tasks.Task committing;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<TopicPartition, AssignedPartition> held = new TreeMap<>();

  /// The partitions whose handlers are finishing before the last commit.
  @GuardedBy("lock")
  private final List<AssignedPartition> handedOver = new ArrayList<>();

  @GuardedBy("lock")
  private final Pauses pauses = new Pauses();

  private volatile @Nullable Membership membership;

  /// Shared by revocations. Closing takes it exclusively, to wait for those in progress.
  private final ReadWriteLock revoking = new ReentrantReadWriteLock();

  /// Held while closing hands the partitions over.
  private final ReentrantLock closing = new ReentrantLock();

  /// Whether closing has given up on a commit.
  private volatile boolean isCoordinatorGone;

  /// Callbacks from the assigned partitions.
  private final class PartitionOwner implements AssignedPartition.Owner {
    @Override
    public void restartTask(AssignedPartition held, PartitionFeed feed) {
      fetcher.stop(feed);
      PartitionTask last = held.work;
      if (last != null) {
        cluster
            .host()
            .tasks()
            .start("restart " + held.partition, () -> GroupWork.this.restartTask(held, last));
      }
    }

    @Override
    public boolean isStillAssigned(AssignedPartition held) {
      return GroupWork.this.isStillAssigned(held);
    }

    @Override
    public void failed(TopicPartition partition, ClientException reason) {
      listener.failed(partition, reason);
    }
  }

  private final class StarterOwner implements PartitionStarter.Owner {
    @Override
    public List<AssignedPartition> begin(
        List<AssignedPartition> given,
        Map<TopicPartition, CommitPosition> positions,
        boolean areCommitted) {
      return GroupWork.this.begin(given, positions, areCommitted);
    }

    @Override
    public void failed(ClientException reason) {
      failedUnlessStopped(reason);
    }
  }

  private AssignedPartition held(TopicPartition partition) {
    return new AssignedPartition(partition, cluster, offsets, commits, new PartitionOwner());
  }

  /// Creates work that calls the handler for each record.
  public static GroupWork of(Parts parts, WorkSettings settings, Handler handler) {
    Slots slots = new Slots(settings.concurrency());
    RecordBudget budget = budget(parts, settings);
    Host host = parts.cluster.host();
    return new GroupWork(
        parts,
        settings,
        calls ->
            (held, start) ->
                new PartitionWork(
                    host, start, settings, slots, budget.newShare(), calls, handler, held));
  }

  /// Creates work whose handler commits manually.
  public static GroupWork manual(Parts parts, WorkSettings settings, CheckpointHandler handler) {
    Slots slots = new Slots(settings.concurrency());
    RecordBudget budget = budget(parts, settings);
    Host host = parts.cluster.host();
    return new GroupWork(
        parts,
        settings,
        calls ->
            (held, start) ->
                new ManualWork(
                    held,
                    start,
                    handler,
                    each ->
                        new PartitionWork(
                            host, start, settings, slots, budget.newShare(), calls, each, held)));
  }

  /// Creates work that calls the handler with batches of records.
  public static GroupWork inBatches(Parts parts, WorkSettings settings, Batching batching) {
    Slots slots = new Slots(settings.concurrency());
    RecordBudget budget = budget(parts, settings);
    Host host = parts.cluster.host();
    return new GroupWork(
        parts,
        settings,
        calls ->
            (held, start) ->
                new BatchWork(
                    host,
                    held,
                    start,
                    settings.retry(),
                    batching,
                    slots,
                    budget.newShare(),
                    calls));
  }

  /// Creates work that handles records in transactions.
  public static GroupWork inTransactions(
      Parts parts, WorkSettings settings, ProduceSettings produce, TransactionHandler handler) {
    return new GroupWork(
        parts,
        settings,
        calls ->
            new TransactionTaskFactory(
                parts.cluster, produce, parts.offsets, budget(parts, settings), calls, handler));
  }

  /// Decoded records get half of the buffer size, because the partitions' equal shares can take as
  /// much again.
  private static RecordBudget budget(Parts parts, WorkSettings settings) {
    return new RecordBudget(parts.fetcher.bufferBytes() / 2, settings.concurrency());
  }

  /// The collaborators that every group needs.
  ///
  /// @param instanceId the static member's instance id; null for a dynamic member
  public record Parts(
      Cluster cluster,
      Fetcher fetcher,
      GroupOffsets offsets,
      Start start,
      Listener listener,
      @Nullable String instanceId,
      RebalanceHandlers rebalances) {
    public Parts(
        Cluster cluster,
        Fetcher fetcher,
        GroupOffsets offsets,
        Start start,
        Listener listener,
        @Nullable String instanceId) {
      this(cluster, fetcher, offsets, start, listener, instanceId, RebalanceHandlers.NONE);
    }
  }

  private GroupWork(
      Parts parts, WorkSettings settings, Function<HandlerCalls, PartitionTaskFactory> maker) {
    this.cluster = parts.cluster;
    this.settings = settings;
    this.fetcher = parts.fetcher;
    this.offsets = parts.offsets;
    this.calls = new HandlerCalls(cluster.observation(), offsets.groupId(), settings);
    this.stop = new StopSignal(cluster.host().clock());
    this.rebalances = new Rebalances(parts.rebalances, calls, cluster, settings.handOver(), stop);
    this.taskFactory = maker.apply(calls);
    this.commitsStart = parts.start.movesWithTime();
    this.listener = parts.listener;
    this.commits =
        new Commits(cluster, offsets, parts.instanceId, () -> membership, this::noteCommitted);

    this.starter = new PartitionStarter(parts, taskFactory, stop, new StarterOwner());
    this.committing = cluster.host().tasks().start("commits", this::autoCommit);
    cluster.host().tasks().start("watch of handlers", this::watchHandlers);
    MetricValues metrics = cluster.observation().metrics();
    this.gauges =
        List.of(
            metrics.register(Metric.ASSIGNED_PARTITIONS, () -> partitions().size()),
            metrics.register(
                Metric.LAG, () -> all().stream().mapToLong(AssignedPartition::lag).sum()));
    cluster.supervisor().onFailure(onClientFailure);
  }

  /// Joins the group.
  public void join(Function<Membership.Owner, Membership> how) {
    membership = how.apply(this);
  }

  /// Starts every partition whose position is known. Partitions with an unresponsive leader block
  /// neither the others nor the group.
  @Override
  public void assigned(Set<TopicPartition> partitions) {
    try {
      starter.begin(rebalances.assign(() -> hold(partitions)));
    } catch (InterruptedException e) {
      throw new ClientException.Interrupted("taking over partitions");
    }
  }

  private List<AssignedPartition> hold(Set<TopicPartition> partitions) {
    lock.lock();
    try {
      List<AssignedPartition> given = new ArrayList<>();
      // Ignore assignments while leaving the group.
      if (!stop.isGiven()) {
        partitions.forEach(partition -> given.add(held(partition)));
        given.forEach(each -> held.put(each.partition, each));
      }
      return given;
    } finally {
      lock.unlock();
    }
  }

  /// Starts the partitions that have a position. Returns the others that are still assigned.
  private List<AssignedPartition> begin(
      List<AssignedPartition> given,
      Map<TopicPartition, CommitPosition> positions,
      boolean areCommitted) {
    List<AssignedPartition> left = new ArrayList<>();
    Map<TopicPartition, AssignedPartition> begun = new TreeMap<>();
    Map<TopicPartition, Long> starts = new TreeMap<>();
    Map<TopicPartition, Integer> epochs = new TreeMap<>();
    lock.lock();
    try {
      for (AssignedPartition each : given) {
        CommitPosition position = positions.get(each.partition);
        if (!isAssigned(each)) {
          continue;
        } else if (position == null) {
          left.add(each);
          continue;
        }
        int epoch = each.validatedEpoch(position.leaderEpoch());
        each.epochs.begin(position.offset(), epoch);
        each.start = position;
        PartitionTask work = taskFactory.create(each, position.offset());
        work.setPaused(pauses.has(each.partition));
        each.work = work;
        each.committed = areCommitted ? position.offset() : -1;
        begun.put(each.partition, each);
        starts.put(each.partition, position.offset());
        epochs.put(each.partition, epoch);
      }
      // Hold the lock: a revocation must find the partition's feed, and close it before the next
      // one starts.
      for (PartitionFeed feed : fetcher.start(starts, epochs, begun::get)) {
        AssignedPartition each = Objects.requireNonNull(begun.get(feed.partition()));
        each.feed = feed;
        if (!areCommitted && commitsStart) {
          Objects.requireNonNull(each.work).renewCommit(feed);
        }
      }
      return left;
    } finally {
      lock.unlock();
    }
  }

  private void failedUnlessStopped(ClientException reason) {
    if (!stop.isGiven()) {
      listener.failed(null, reason);
    }
  }

  /// Restarts a partition whose offsets are no longer valid, and commits the new position.
  private void restartTask(AssignedPartition old, PartitionTask work) throws InterruptedException {
    work.stop();
    finish(old, work, cluster.host().clock().deadlineIn(settings.handOver()));
    long done = work.release();
    RetryTracker retries =
        cluster.observation().retryTracker("restarting " + calls.subject() + ", " + old.partition);
    for (int failures = 0; isStillAssigned(old); failures++) {
      try {
        CommitPosition next = old.restart(done);
        if (next != null
            && commits.commit(
                () -> isStillAssigned(old) ? Map.of(old.partition, next) : Map.of())) {
          List<AssignedPartition> unused = begin(replace(old), Map.of(old.partition, next), true);
          retries.end();
          return;
        }
        // Nothing fetches the topic now, so the client would not learn of its successor.
        cluster.metadata().follow(old.partition.topic());
        retries.retry("its topic does not exist, or the group has not assigned the new one", null);
      } catch (ClientException.TimedOut e) {
        retries.retry(e);
      } catch (ClientException e) {
        failedUnlessStopped(e);
        return;
      }
      if (stop.await(cluster.pause(failures))) {
        return;
      }
    }
  }

  private void finish(AssignedPartition each, PartitionTask work, Deadline deadline) {
    if (!work.finish(deadline)) {
      cluster
          .observation()
          .events()
          .report(
              ClientEvent.Kind.HANDLER_ABANDONED,
              calls.subject() + ", " + each.partition,
              "a handler is still running after %d ms (handOver). Its records will be handled again, perhaps at the same time"
                  .formatted(settings.handOver().toMillis()),
              null);
    }
  }

  private List<AssignedPartition> replace(AssignedPartition old) {
    lock.lock();
    try {
      if (!isAssigned(old)) {
        return List.of();
      }
      AssignedPartition next = held(old.partition);
      held.put(next.partition, next);
      return List.of(next);
    } finally {
      lock.unlock();
    }
  }

  /// Whether this assignment is still current and the work is not closing.
  @GuardedBy("lock")
  private boolean isAssigned(AssignedPartition one) {
    return !stop.isGiven() && one.equals(held.get(one.partition));
  }

  private boolean isStillAssigned(AssignedPartition one) {
    lock.lock();
    try {
      return isAssigned(one);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void revoked(Set<TopicPartition> partitions) {
    handOver(partitions);
    closing.lock();
    try {
      // Closing may have taken them first, and the group must wait for its handlers and commit.
    } finally {
      closing.unlock();
    }
  }

  private void handOver(Set<TopicPartition> partitions) {
    revoking.readLock().lock();
    List<AssignedPartition> taken = take(partitions, false);
    try {
      finishAndCommit(taken);
    } finally {
      forget(taken);
      revoking.readLock().unlock();
    }
  }

  private void forget(List<AssignedPartition> taken) {
    lock.lock();
    try {
      handedOver.removeAll(new HashSet<>(taken));
    } finally {
      lock.unlock();
    }
  }

  private void finishAndCommit(List<AssignedPartition> taken) {
    Deadline deadline = cluster.host().clock().deadlineIn(settings.handOver());
    // Stop all partitions before waiting for any.
    for (AssignedPartition each : taken) {
      stopReading(each);
      PartitionTask work = each.work;
      if (work != null) {
        work.stop();
      }
    }
    try {
      for (AssignedPartition each : taken) {
        PartitionTask work = each.work;
        if (work != null) {
          finish(each, work, deadline);
        }
      }
      rebalances.revoked(taken);
      Map<AssignedPartition, Long> reached = new LinkedHashMap<>();
      for (AssignedPartition each : taken) {
        PartitionTask work = each.work;
        reached.put(each, work == null ? -1 : work.release());
      }
      if (stop.isGiven()) {
        commitOnClose(reached);
      } else {
        commitReached(reached);
      }
    } catch (ClientException e) {
      // Tasks that were not awaited must not keep running alongside the next owner.
      taken.forEach(this::abandon);
      listener.failed(null, e);
    }
  }

  /// Waits only one request timeout, because a process that is stopping may soon be killed.
  private void commitOnClose(Map<AssignedPartition, Long> reached) {
    Errand commit = new Errand(cluster.host(), "last commit", () -> commitReached(reached));
    if (!commit.await(cluster.requestDeadline())) {
      isCoordinatorGone = true;
      // A commit that arrived after closing could overwrite a newer offset.
      commit.cancel();
      committing.cancel();
      commits.report(
          "the coordinator did not respond within %d ms (requestTimeout) while closing"
              .formatted(cluster.settings().requestTimeout().toMillis()),
          null);
    }
  }

  private void commitReached(Map<AssignedPartition, Long> reached) {
    try {
      Map<TopicPartition, CommitPosition> done = new TreeMap<>();
      reached.forEach(
          (each, offset) -> {
            // At-most-once has committed ahead, so rewind: the next owner gets the records that
            // were not started.
            if (!each.isOutdated()
                && (offset > each.committed || (offset >= 0 && settings.commitsFirst()))) {
              done.put(each.partition, each.doneTo(offset));
            }
          });
      commits.commit(() -> unlessLost(reached.keySet(), done));
      // Commit outdated partitions separately: they need an offset fetch, whose failure must not
      // affect the others.
      Map<TopicPartition, CommitPosition> restarts = new TreeMap<>();
      reached.forEach(
          (each, offset) -> {
            CommitPosition next = each.isOutdated() ? each.restart(offset) : null;
            if (next != null) {
              restarts.put(each.partition, next);
            }
          });
      commits.commit(() -> unlessLost(reached.keySet(), restarts));
    } catch (ClientException.TimedOut | ClientException.Interrupted e) {
      // The next owner handles these records again.
    } catch (ClientException e) {
      listener.failed(null, e);
    }
  }

  private Map<TopicPartition, CommitPosition> unlessLost(
      Set<AssignedPartition> partitions, Map<TopicPartition, CommitPosition> positions) {
    if (!positions.isEmpty() && partitions.stream().anyMatch(each -> each.isLost)) {
      commits.report("the group removed this member while its handlers were finishing", null);
      return Map.of();
    }
    return positions;
  }

  private void stopReading(AssignedPartition each) {
    PartitionFeed feed = each.feed;
    if (feed != null) {
      fetcher.stop(feed);
    }
  }

  private List<AssignedPartition> take(Set<TopicPartition> partitions, boolean areLost) {
    lock.lock();
    try {
      List<AssignedPartition> taken = new ArrayList<>();
      for (TopicPartition partition : new TreeSet<>(partitions)) {
        AssignedPartition each = held.remove(partition);
        if (each != null) {
          taken.add(each);
        }
      }
      if (areLost) {
        // A member loses all its partitions at once.
        handedOver.forEach(each -> each.isLost = true);
        taken.forEach(each -> each.isLost = true);
      } else {
        handedOver.addAll(taken);
      }
      return taken;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void lost(Set<TopicPartition> partitions) {
    List<AssignedPartition> taken = take(partitions, true);
    taken.forEach(this::abandon);
    try {
      rebalances.lost(taken);
    } catch (ClientException e) {
      listener.failed(null, e);
    }
  }

  private void abandon(AssignedPartition each) {
    stopReading(each);
    PartitionTask work = each.work;
    if (work != null) {
      work.abandon();
    }
  }

  @Override
  public void failed(ClientException reason) {
    lost(Set.copyOf(partitions()));
    listener.failed(null, reason);
  }

  @Override
  public List<TopicPartition> partitions() {
    lock.lock();
    try {
      return List.copyOf(held.keySet());
    } finally {
      lock.unlock();
    }
  }

  private List<AssignedPartition> all() {
    lock.lock();
    try {
      return List.copyOf(held.values());
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void setPaused(@Nullable Collection<TopicPartition> partitions, boolean isPaused) {
    lock.lock();
    try {
      pauses.set(partitions, isPaused);
      for (AssignedPartition each : held.values()) {
        PartitionTask work = each.work;
        if (work != null) {
          work.setPaused(pauses.has(each.partition));
        }
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public List<TopicPartition> paused() {
    lock.lock();
    try {
      List<TopicPartition> paused = new ArrayList<>();
      for (TopicPartition partition : held.keySet()) {
        if (pauses.has(partition)) {
          paused.add(partition);
        }
      }
      return paused;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public boolean runsOnThisThread() {
    return calls.monitor().isRunningOnThisThread();
  }

  private void watchHandlers() throws InterruptedException {
    while (!stop.await(Duration.ofSeconds(1))) {
      calls
          .monitor()
          .reportBlocked("Records ordered after it wait, and no later offset is committed");
    }
  }

  /// The loop of the auto-commit task.
  private void autoCommit() throws InterruptedException {
    Deadline renewal = cluster.host().clock().deadlineIn(RENEWAL_INTERVAL);
    while (!stop.await(settings.commitInterval())) {
      try {
        commitDone();
        if (membership instanceof FixedPartitions && cluster.host().clock().isPast(renewal)) {
          renewal = cluster.host().clock().deadlineIn(RENEWAL_INTERVAL);
          commits.commit(this::renewCommits);
        }
      } catch (ClientException.TimedOut e) {
        // The next commit covers these offsets.
      } catch (ClientException.Interrupted e) {
        return; // Closing has given up on the coordinator.
      } catch (ClientException e) {
        listener.failed(null, e);
      }
    }
  }

  /// Returns the committed offsets, to be committed again. Tasks that commit their own offsets
  /// renew them themselves.
  private Map<TopicPartition, CommitPosition> renewCommits() {
    Map<TopicPartition, CommitPosition> again = new TreeMap<>();
    for (AssignedPartition each : all()) {
      PartitionTask work = each.work;
      PartitionFeed feed = each.feed;
      if (work == null || feed == null || each.isOutdated()) {
        continue;
      }
      work.renewCommit(feed);
      if (work.doneTo() >= 0 && each.committed >= 0) {
        again.put(each.partition, each.doneTo(each.committed));
      }
    }
    return again;
  }

  @Override
  public void commitDone() {
    if (settings.commitsFirst()) {
      return;
    }
    commits.commit(this::done);
  }

  /// Returns the finished offsets that are not committed yet.
  private Map<TopicPartition, CommitPosition> done() {
    Map<TopicPartition, CommitPosition> done = new TreeMap<>();
    lock.lock();
    try {
      held.forEach(
          (partition, each) -> {
            PartitionTask work = each.work;
            long offset = work == null || each.isOutdated() ? -1 : work.doneTo();
            if (offset > each.committed) {
              done.put(partition, each.doneTo(offset));
            }
          });
      return done;
    } finally {
      lock.unlock();
    }
  }

  private void noteCommitted(Map<TopicPartition, CommitPosition> offsets) {
    lock.lock();
    try {
      offsets.forEach(
          (partition, done) -> {
            AssignedPartition each = held.get(partition);
            if (each != null) {
              each.committed = Math.max(each.committed, done.offset());
            }
          });
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void stopHandingOut() {
    for (AssignedPartition each : all()) {
      PartitionTask work = each.work;
      if (work != null) {
        work.stop();
      }
    }
  }

  /// Finishes the records in progress, commits their offsets, and leaves the group.
  @Override
  public void close() {
    stop.give();
    closing.lock();
    try {
      handOver(Set.copyOf(partitions()));
    } finally {
      closing.unlock();
      leave();
    }
    // Drop partitions that were assigned while closing.
    lost(Set.copyOf(partitions()));
    fetcher.close();
    gauges.forEach(MetricValues.Gauge::close);
    cluster.supervisor().ignore(onClientFailure);
  }

  /// If the coordinator does not respond, it removes the member when its session times out.
  private void leave() {
    Errand leaving =
        new Errand(
            cluster.host(),
            "leaving",
            () -> {
              Membership joined = membership;
              if (joined != null) {
                joined.close();
              }
              committing.join();
            });
    revoking.writeLock().lock();
    try {
      rebalances.awaitCallback();
    } finally {
      revoking.writeLock().unlock();
    }
    Duration limit = isCoordinatorGone ? LEAVE_AFTER_TIMEOUT : cluster.settings().requestTimeout();
    if (!leaving.await(cluster.host().clock().deadlineIn(limit))) {
      committing.cancel();
    }
  }
}

package io.millrace.client.internal.work;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.Fetcher;
import io.millrace.client.fetch.PartitionFeed;
import io.millrace.client.internal.group.Done;
import io.millrace.client.internal.group.FixedPartitions;
import io.millrace.client.internal.group.GroupOffsets;
import io.millrace.client.internal.group.Membership;
import io.millrace.client.internal.observe.MetricValues;
import io.millrace.client.internal.produce.ProduceSettings;
import io.millrace.client.observe.ClientEvent;
import io.millrace.client.observe.Metric;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.StopSignal;
import io.millrace.host.Tasks;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Works on the partitions that a group gives to this program, and commits what is done. Start
/// here.
public final class GroupWork implements Membership.Owner, AutoCloseable {
  /// Is told what keeps the work from going on.
  public interface Listener {
    /// Something cannot be read or joined.
    ///
    /// @param partition null if it concerns all
    void failed(@Nullable TopicPartition partition, ClientException reason);
  }

  /// The offsets of a group without members expire, after a minute at the soonest.
  private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(30);

  private final Cluster cluster;
  private final WorkSettings settings;
  private final Fetcher fetcher;
  private final GroupOffsets offsets;
  private final FreshPartitions fresh;
  private final boolean commitsStart;
  private final Maker maker;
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
  private final Map<TopicPartition, Held> held = new TreeMap<>();

  @GuardedBy("lock")
  private final Pauses pauses = new Pauses();

  private volatile @Nullable Membership membership;

  /// The callbacks from held partitions to this work.
  private final class HeldOwner implements Held.Owner {
    @Override
    public void beginAnew(Held held, PartitionFeed feed) {
      fetcher.stop(feed);
      PartitionTask last = held.work;
      if (last != null) {
        cluster
            .host()
            .tasks()
            .start("begin " + held.partition + " anew", () -> GroupWork.this.beginAnew(held, last));
      }
    }

    @Override
    public boolean isHeldNow(Held held) {
      return GroupWork.this.isHeldNow(held);
    }

    @Override
    public void failed(TopicPartition partition, ClientException reason) {
      listener.failed(partition, reason);
    }
  }

  private final class FreshOwner implements FreshPartitions.Owner {
    @Override
    public List<Held> begin(List<Held> given, Map<TopicPartition, Long> positions) {
      Map<TopicPartition, Done> starts = new TreeMap<>();
      positions.forEach((partition, offset) -> starts.put(partition, new Done(Uuid.ZERO, offset)));
      return GroupWork.this.begin(given, starts, false);
    }

    @Override
    public void failed(ClientException reason) {
      failedUnlessStopped(reason);
    }
  }

  private Held held(TopicPartition partition) {
    return new Held(partition, cluster, offsets, commits, new HeldOwner());
  }

  /// Work with a handler for each record.
  public static GroupWork of(Parts parts, WorkSettings settings, Handler handler) {
    Slots slots = new Slots(settings.concurrency());
    Host host = parts.cluster.host();
    return new GroupWork(
        parts,
        settings,
        calls ->
            (held, start) ->
                new PartitionWork(
                    host, held.partition, start, settings, slots, calls, handler, held));
  }

  /// Work whose handler commits by itself.
  public static GroupWork manual(Parts parts, WorkSettings settings, CheckpointHandler handler) {
    Slots slots = new Slots(settings.concurrency());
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
                            host, held.partition, start, settings, slots, calls, each, held)));
  }

  /// Work with a handler for several records at a time.
  public static GroupWork inBatches(Parts parts, WorkSettings settings, Batching batching) {
    Slots slots = new Slots(settings.concurrency());
    Host host = parts.cluster.host();
    return new GroupWork(
        parts,
        settings,
        calls ->
            (held, start) ->
                new BatchWork(host, held, start, settings.retry(), batching, slots, calls));
  }

  /// Work in transactions.
  public static GroupWork inTransactions(
      Parts parts, WorkSettings settings, ProduceSettings produce, TransactionHandler handler) {
    return new GroupWork(
        parts,
        settings,
        calls ->
            new TransactionMaker(
                parts.cluster, produce, parts.offsets, settings.retry(), calls, handler));
  }

  /// The collaborators that every group needs.
  ///
  /// @param instanceId the name of the member that outlives the process; null for none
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

  private GroupWork(Parts parts, WorkSettings settings, Function<HandlerCalls, Maker> maker) {
    this.cluster = parts.cluster;
    this.settings = settings;
    this.fetcher = parts.fetcher;
    this.offsets = parts.offsets;
    this.calls = new HandlerCalls(cluster.observation(), offsets.groupId(), settings);
    this.rebalances = new Rebalances(parts.rebalances, calls, cluster.observation().events());
    this.maker = maker.apply(calls);
    this.commitsStart = parts.start.movesWithTime();
    this.listener = parts.listener;
    this.commits =
        new Commits(cluster, offsets, parts.instanceId, () -> membership, this::noteCommitted);
    this.stop = new StopSignal(cluster.host().clock());
    this.fresh = new FreshPartitions(cluster, parts.start, stop, new FreshOwner());
    this.committing = cluster.host().tasks().start("commits", this::commitNowAndThen);
    MetricValues metrics = cluster.observation().metrics();
    this.gauges =
        List.of(
            metrics.register(Metric.ASSIGNED_PARTITIONS, () -> partitions().size()),
            metrics.register(Metric.LAG, () -> all().stream().mapToLong(Held::lag).sum()));
    cluster.supervisor().onFailure(onClientFailure);
  }

  /// Joins the group.
  public void join(Function<Membership.Owner, Membership> how) {
    membership = how.apply(this);
  }

  /// Begins at once what can begin. Partitions whose leaders cannot say where do not hold up
  /// others, nor the group.
  @Override
  public void assigned(Set<TopicPartition> partitions) {
    try {
      fresh.begin(begin(rebalances.assign(() -> hold(partitions)), committed(partitions), true));
    } catch (InterruptedException e) {
      throw new ClientException.Interrupted("taking over partitions");
    }
  }

  private List<Held> hold(Set<TopicPartition> partitions) {
    lock.lock();
    try {
      List<Held> given = new ArrayList<>();
      // What is given to somebody who leaves is for others.
      if (!stop.isGiven()) {
        partitions.forEach(partition -> given.add(held(partition)));
        given.forEach(each -> held.put(each.partition, each));
      }
      return given;
    } finally {
      lock.unlock();
    }
  }

  /// Tries until it succeeds: the group counts on this member.
  private Map<TopicPartition, Done> committed(Set<TopicPartition> partitions)
      throws InterruptedException {
    int failures = 0;
    do {
      try {
        maker.takeOver(partitions);
        Map<TopicPartition, Done> committed = offsets.committedWithEpochs(partitions);
        describeTopics(committed);
        return committed;
      } catch (ClientException.TimedOut e) {
        // As long as it takes.
      }
    } while (!stop.await(cluster.pause(failures++)));
    return Map.of();
  }

  /// A committed epoch is used only if the metadata show that there has been such a leader.
  private void describeTopics(Map<TopicPartition, Done> committed) {
    committed.entrySet().stream()
        .filter(each -> each.getValue().leaderEpoch() >= 0)
        .map(each -> each.getKey().topic())
        .distinct()
        .filter(topic -> cluster.metadata().view().topic(topic) == null)
        .forEach(
            topic -> {
              try {
                cluster.metadata().describe(topic, cluster.requestDeadline());
              } catch (ClientException.Refused | ClientException.TimedOut e) {
                // Reading begins without the epoch, and reports what is wrong with the topic.
              }
            });
  }

  /// Begins the partitions that have a position. Returns the others, without those that were taken
  /// away meanwhile.
  private List<Held> begin(
      List<Held> given, Map<TopicPartition, Done> positions, boolean areCommitted) {
    List<Held> left = new ArrayList<>();
    Map<TopicPartition, Held> begun = new TreeMap<>();
    Map<TopicPartition, Long> starts = new TreeMap<>();
    Map<TopicPartition, Integer> epochs = new TreeMap<>();
    lock.lock();
    try {
      for (Held each : given) {
        Done position = positions.get(each.partition);
        if (!isHeld(each)) {
          continue;
        } else if (position == null) {
          left.add(each);
          continue;
        }
        int epoch = each.plausible(position.leaderEpoch());
        each.epochs.begin(position.offset(), epoch);
        each.start = position.offset();
        PartitionTask work = maker.make(each, position.offset());
        work.setPaused(pauses.has(each.partition));
        each.work = work;
        each.committed = areCommitted ? position.offset() : -1;
        begun.put(each.partition, each);
        starts.put(each.partition, position.offset());
        epochs.put(each.partition, epoch);
      }
      // With the lock: whoever takes a partition away has to find its feed, and close it before the
      // next one begins.
      for (PartitionFeed feed : fetcher.start(starts, epochs, begun::get)) {
        Held each = Objects.requireNonNull(begun.get(feed.partition()));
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

  /// Restarts a partition whose offsets are no longer valid, and tells the group the new position.
  private void beginAnew(Held old, PartitionTask work) throws InterruptedException {
    work.stop();
    finish(old, work, cluster.host().clock().deadlineIn(settings.handOver()));
    long done = work.release();
    for (int failures = 0; isHeldNow(old); failures++) {
      try {
        Done next = old.restart(done);
        if (commits.commit(() -> isHeldNow(old) ? Map.of(old.partition, next) : Map.of())) {
          List<Held> unused = begin(replace(old), Map.of(old.partition, next), true);
          return;
        }
      } catch (ClientException.TimedOut e) {
        // As long as it takes.
      } catch (ClientException e) {
        failedUnlessStopped(e);
        return;
      }
      if (stop.await(cluster.pause(failures))) {
        return;
      }
    }
  }

  private void finish(Held each, PartitionTask work, Deadline deadline) {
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

  private List<Held> replace(Held old) {
    lock.lock();
    try {
      if (!isHeld(old)) {
        return List.of();
      }
      Held next = held(old.partition);
      held.put(next.partition, next);
      return List.of(next);
    } finally {
      lock.unlock();
    }
  }

  /// Whether work on it still makes sense.
  @GuardedBy("lock")
  private boolean isHeld(Held one) {
    return !stop.isGiven() && one.equals(held.get(one.partition));
  }

  private boolean isHeldNow(Held one) {
    lock.lock();
    try {
      return isHeld(one);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void revoked(Set<TopicPartition> partitions) {
    List<Held> taken = take(partitions);
    Deadline deadline = cluster.host().clock().deadlineIn(settings.handOver());
    // All stop first, then each is waited for.
    for (Held each : taken) {
      stopReading(each);
      PartitionTask work = each.work;
      if (work != null) {
        work.stop();
      }
    }
    try {
      for (Held each : taken) {
        PartitionTask work = each.work;
        if (work != null) {
          finish(each, work, deadline);
        }
      }
      rebalances.revoked(taken);
      Map<Held, Long> reached = new LinkedHashMap<>();
      for (Held each : taken) {
        PartitionTask work = each.work;
        reached.put(each, work == null ? -1 : work.release());
      }
      Map<TopicPartition, Done> done = new TreeMap<>();
      reached.forEach(
          (each, offset) -> {
            // With commits before the work, too much was committed: what has not begun is for
            // others.
            if (!each.isOutdated()
                && (offset > each.committed || (offset >= 0 && settings.commitsFirst()))) {
              done.put(each.partition, each.doneTo(offset));
            }
          });
      commits.commit(() -> done);
      // The group has to be asked about the others. If it does not answer, that concerns only them.
      Map<TopicPartition, Done> restarts = new TreeMap<>();
      reached.forEach(
          (each, offset) -> {
            if (each.isOutdated()) {
              restarts.put(each.partition, each.restart(offset));
            }
          });
      commits.commit(() -> restarts);
    } catch (ClientException.TimedOut e) {
      // The next member handles these records again.
    } catch (ClientException e) {
      // Whoever was not waited for must not go on beside the next owner.
      taken.forEach(this::abandon);
      listener.failed(null, e);
    }
  }

  private void stopReading(Held each) {
    PartitionFeed feed = each.feed;
    if (feed != null) {
      fetcher.stop(feed);
    }
  }

  private List<Held> take(Set<TopicPartition> partitions) {
    lock.lock();
    try {
      List<Held> taken = new ArrayList<>();
      for (TopicPartition partition : new TreeSet<>(partitions)) {
        Held each = held.remove(partition);
        if (each != null) {
          taken.add(each);
        }
      }
      return taken;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void lost(Set<TopicPartition> partitions) {
    List<Held> taken = take(partitions);
    taken.forEach(this::abandon);
    try {
      rebalances.lost(taken);
    } catch (ClientException e) {
      listener.failed(null, e);
    }
  }

  private void abandon(Held each) {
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

  /// The partitions that are worked on now.
  public List<TopicPartition> partitions() {
    lock.lock();
    try {
      return List.copyOf(held.keySet());
    } finally {
      lock.unlock();
    }
  }

  private List<Held> all() {
    lock.lock();
    try {
      return List.copyOf(held.values());
    } finally {
      lock.unlock();
    }
  }

  /// Pauses or resumes partitions. Handlers that run go on.
  ///
  /// @param partitions null for all, also those that are assigned later
  public void setPaused(@Nullable Collection<TopicPartition> partitions, boolean isPaused) {
    lock.lock();
    try {
      pauses.set(partitions, isPaused);
      for (Held each : held.values()) {
        PartitionTask work = each.work;
        if (work != null) {
          work.setPaused(pauses.has(each.partition));
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /// The partitions of this member that are paused.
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

  /// Whether this thread runs a handler of this work, and so cannot wait for its end.
  public boolean runsOnThisThread() {
    return calls.runOnThisThread();
  }

  /// The body of the task that commits.
  private void commitNowAndThen() throws InterruptedException {
    Deadline renewal = cluster.host().clock().deadlineIn(RENEWAL_INTERVAL);
    while (!stop.await(settings.commitInterval())) {
      try {
        commitDone();
        if (membership instanceof FixedPartitions && cluster.host().clock().isPast(renewal)) {
          renewal = cluster.host().clock().deadlineIn(RENEWAL_INTERVAL);
          commits.commit(this::renewCommits);
        }
      } catch (ClientException.TimedOut e) {
        // With the next commit.
      } catch (ClientException e) {
        listener.failed(null, e);
      }
    }
  }

  /// Returns what is committed already. Work that commits by itself is told to do so.
  private Map<TopicPartition, Done> renewCommits() {
    Map<TopicPartition, Done> again = new TreeMap<>();
    for (Held each : all()) {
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

  /// Commits what is done by now.
  public void commitDone() {
    if (settings.commitsFirst()) {
      return;
    }
    commits.commit(this::done);
  }

  /// What is done and not committed yet.
  private Map<TopicPartition, Done> done() {
    Map<TopicPartition, Done> done = new TreeMap<>();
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

  private void noteCommitted(Map<TopicPartition, Done> offsets) {
    lock.lock();
    try {
      offsets.forEach(
          (partition, done) -> {
            Held each = held.get(partition);
            if (each != null) {
              each.committed = Math.max(each.committed, done.offset());
            }
          });
    } finally {
      lock.unlock();
    }
  }

  /// The part of [#close] that does not wait.
  public void stopHandingOut() {
    for (Held each : all()) {
      PartitionTask work = each.work;
      if (work != null) {
        work.stop();
      }
    }
  }

  /// Finishes what was begun, commits it, and leaves the group.
  @Override
  public void close() {
    stop.give();
    try {
      revoked(Set.copyOf(partitions()));
    } finally {
      Membership joined = membership;
      if (joined != null) {
        joined.close();
      }
    }
    // What the group has given to this member at the last moment.
    lost(Set.copyOf(partitions()));
    fetcher.close();
    gauges.forEach(MetricValues.Gauge::close);
    cluster.supervisor().ignore(onClientFailure);
    try {
      committing.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

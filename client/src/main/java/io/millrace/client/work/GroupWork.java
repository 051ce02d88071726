package io.millrace.client.work;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.Fetcher;
import io.millrace.client.fetch.PartitionFeed;
import io.millrace.client.group.Done;
import io.millrace.client.group.GroupOffsets;
import io.millrace.client.group.Membership;
import io.millrace.client.produce.ProduceSettings;
import io.millrace.host.Deadline;
import io.millrace.host.StopSignal;
import io.millrace.host.Tasks;
import io.millrace.protocol.TopicPartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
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

  /// Records that are handled on their own, many at a time.
  private static Maker handling(Cluster cluster, WorkSettings settings, Handler handler) {
    Slots slots = new Slots(settings.concurrency());
    return (held, start) ->
        new PartitionWork(cluster.host(), held.partition, start, settings, slots, handler, held);
  }

  private final Cluster cluster;
  private final WorkSettings settings;
  private final Fetcher fetcher;
  private final GroupOffsets offsets;
  private final FreshPartitions fresh;
  private final Maker maker;
  private final Listener listener;
  private final Commits commits;
  private final StopSignal stop;
  private final Tasks.Task committing;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<TopicPartition, Held> held = new TreeMap<>();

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
      return GroupWork.this.begin(given, positions, false);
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
    return new GroupWork(parts, settings, handling(parts.cluster, settings, handler));
  }

  /// Work whose handler commits by itself.
  public static GroupWork manual(Parts parts, WorkSettings settings, CheckpointHandler handler) {
    Slots slots = new Slots(settings.concurrency());
    Maker maker =
        (held, start) ->
            new ManualWork(
                held,
                start,
                handler,
                each ->
                    new PartitionWork(
                        parts.cluster.host(), held.partition, start, settings, slots, each, held));
    return new GroupWork(parts, settings, maker);
  }

  /// Work in transactions.
  public static GroupWork inTransactions(
      Parts parts, WorkSettings settings, ProduceSettings produce, TransactionHandler handler) {
    return new GroupWork(
        parts,
        settings,
        new TransactionMaker(parts.cluster, produce, parts.offsets, settings.retry(), handler));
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
      @Nullable String instanceId) {}

  private GroupWork(Parts parts, WorkSettings settings, Maker maker) {
    this.cluster = parts.cluster;
    this.settings = settings;
    this.fetcher = parts.fetcher;
    this.offsets = parts.offsets;
    this.maker = maker;
    this.listener = parts.listener;
    this.commits =
        new Commits(cluster, offsets, parts.instanceId, () -> membership, this::noteCommitted);
    this.stop = new StopSignal(cluster.host().clock());
    this.fresh = new FreshPartitions(cluster, parts.start, stop, new FreshOwner());
    this.committing = cluster.host().tasks().start("commits", this::commitNowAndThen);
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
      fresh.begin(begin(hold(partitions), committed(partitions), true));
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
  private Map<TopicPartition, Long> committed(Set<TopicPartition> partitions)
      throws InterruptedException {
    int failures = 0;
    do {
      try {
        maker.takeOver(partitions);
        return offsets.committed(partitions);
      } catch (ClientException.TimedOut e) {
        // As long as it takes.
      }
    } while (!stop.await(cluster.pause(failures++)));
    return Map.of();
  }

  /// Begins the partitions that have a position. Returns the others, without those that were taken
  /// away meanwhile.
  private List<Held> begin(
      List<Held> given, Map<TopicPartition, Long> positions, boolean areCommitted) {
    List<Held> left = new ArrayList<>();
    Map<TopicPartition, Held> begun = new TreeMap<>();
    Map<TopicPartition, Long> starts = new TreeMap<>();
    lock.lock();
    try {
      for (Held each : given) {
        Long position = positions.get(each.partition);
        if (!isHeld(each)) {
          continue;
        } else if (position == null) {
          left.add(each);
          continue;
        }
        each.start = position;
        each.work = maker.make(each, position);
        each.committed = areCommitted ? position : -1;
        begun.put(each.partition, each);
        starts.put(each.partition, position);
      }
      // With the lock: whoever takes a partition away has to find its feed, and close it before the
      // next one begins.
      for (PartitionFeed feed : fetcher.start(starts, begun::get)) {
        Objects.requireNonNull(begun.get(feed.partition())).feed = feed;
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
    long done = work.finish(cluster.host().clock().deadlineIn(settings.handOver()));
    for (int failures = 0; isHeldNow(old); failures++) {
      try {
        Done next = old.restart(done);
        if (commits.commit(() -> isHeldNow(old) ? Map.of(old.partition, next) : Map.of())) {
          List<Held> unused = begin(replace(old), Map.of(old.partition, next.offset()), true);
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
      Map<Held, Long> reached = new LinkedHashMap<>();
      for (Held each : taken) {
        PartitionTask work = each.work;
        reached.put(each, work == null ? -1 : work.finish(deadline));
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
    take(partitions).forEach(this::abandon);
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

  /// The body of the task that commits.
  private void commitNowAndThen() throws InterruptedException {
    while (!stop.await(settings.commitInterval())) {
      try {
        commitDone();
      } catch (ClientException.TimedOut e) {
        // With the next commit.
      } catch (ClientException e) {
        listener.failed(null, e);
      }
    }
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
    try {
      committing.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

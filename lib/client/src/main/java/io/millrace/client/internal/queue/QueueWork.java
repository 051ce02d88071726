package io.millrace.client.internal.queue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.ClusterView;
import io.millrace.client.cluster.Node;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.CallbackScope;
import io.millrace.client.internal.observe.MetricValues;
import io.millrace.client.internal.observe.RetryTracker;
import io.millrace.client.internal.work.Errand;
import io.millrace.client.internal.work.Work;
import io.millrace.client.observe.ClientEvent;
import io.millrace.client.observe.Metric;
import io.millrace.host.Deadline;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A running member of a share group. It routes the assigned partitions to their leaders, each of
/// which gets a [LaneTask]. Start reading the package here.
public final class QueueWork implements Work {
  private final Cluster cluster;
  private final QueueSettings settings;
  private final Consumer<ClientException> listener;
  private final String memberId;
  private final Dispatcher dispatcher;
  private final QueueHandlers handlers;
  private final ShareMember member;
  private final RetryTracker missing;
  private final Parts parts = new Parts();
  private final Runnable onMetadata = this::route;
  private final Consumer<ClientException> onFailure = parts::failed;

  /// Acquired before the lock of the dispatcher, so that an old route cannot replace a new one.
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private SortedMap<Uuid, List<Integer>> assignment = new TreeMap<>();

  @GuardedBy("lock")
  private final Map<LaneTask, Errand> lanes = new LinkedHashMap<>();

  @GuardedBy("lock")
  private @Nullable Errand heartbeats;

  @GuardedBy("lock")
  private MetricValues.@Nullable Gauge gauge;

  @GuardedBy("lock")
  private boolean isClosing;

  private volatile List<TopicPartition> partitions = List.of();

  /// Checks that the cluster has share groups. Nothing runs before [#start].
  ///
  /// @param listener receives fatal errors
  public QueueWork(
      Cluster cluster,
      QueueSettings settings,
      QueueHandlers.Handler handler,
      Consumer<ClientException> listener) {
    checkSupport(cluster, settings);
    this.cluster = cluster;
    this.settings = settings;
    this.listener = listener;
    this.memberId =
        new Uuid(cluster.host().entropy().nextLong(), cluster.host().entropy().nextLong())
            .toString();
    this.dispatcher = new Dispatcher(cluster.host().clock(), settings);
    this.handlers = new QueueHandlers(cluster, settings, dispatcher, handler);
    this.member = new ShareMember(cluster, settings, memberId, parts);
    this.missing = cluster.observation().retryTracker("the topics of " + settings.subject());
  }

  private static void checkSupport(Cluster cluster, QueueSettings settings) {
    boolean isSupported;
    try {
      isSupported =
          cluster.versions().newest(ApiKey.SHARE_FETCH, ShareSession.VERSION)
              == ShareSession.VERSION;
    } catch (IOException e) {
      isSupported = false;
    }
    if (!isSupported) {
      throw ClientException.Refused.because(
          "joining share " + settings.subject(),
          ErrorCode.UNSUPPORTED_VERSION,
          "the cluster has no share groups. They need a newer Millrace, or Apache Kafka 4.2 or later");
    }
  }

  /// Receives the results of the member and of the lanes.
  private final class Parts implements ShareMember.Owner, LaneTask.Owner {
    @Override
    public void update(SortedMap<Uuid, List<Integer>> next) {
      lock.lock();
      try {
        assignment = next;
      } finally {
        lock.unlock();
      }
      checkTopics();
      if (!route()) {
        cluster.metadata().refresh();
      }
      handlers
          .monitor()
          .reportBlocked(
              "Its record stays locked, and with key order the later records of its key wait");
    }

    @Override
    public void acquired() {
      handlers.startWaiting();
    }

    /// Leaves the group at once, so that other members get this one's partitions.
    @Override
    public void failed(ClientException reason) {
      dispatcher.drain();
      member.leave();
      listener.accept(reason);
    }
  }

  /// Joins the group.
  public void start() {
    settings.topics().forEach(cluster.metadata()::follow);
    lock.lock();
    try {
      if (isClosing) {
        return;
      }
      gauge =
          cluster
              .observation()
              .metrics()
              .register(Metric.ASSIGNED_PARTITIONS, () -> partitions.size());
      cluster.metadata().onChange(onMetadata);
      heartbeats =
          new Errand(cluster.host(), "group " + settings.groupId() + " heartbeats", member::run);
    } finally {
      lock.unlock();
    }
    cluster.supervisor().onFailure(onFailure);
  }

  /// Reports missing topics, for which the group protocol has no error, only an empty assignment.
  private void checkTopics() {
    List<String> absent = new ArrayList<>();
    for (String topic : settings.topics()) {
      ClientException refusal = cluster.metadata().refusal(topic);
      if (refusal instanceof ClientException.Refused refused
          && refused.code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
        absent.add(topic);
      } else if (refusal != null) {
        throw refusal;
      }
      cluster.metadata().follow(topic);
    }
    if (absent.isEmpty()) {
      missing.end();
    } else {
      missing.retry(absent + " do not exist", null);
    }
  }

  /// Returns whether every assigned partition has a known leader.
  @CanIgnoreReturnValue
  private boolean route() {
    lock.lock();
    try {
      ClusterView view = cluster.metadata().view();
      Map<Node, SortedSet<QueuePartition>> byLeader =
          new TreeMap<>(Comparator.comparingInt(Node::id));
      SortedSet<TopicPartition> names = new TreeSet<>();
      boolean isComplete = true;
      for (var each : assignment.entrySet()) {
        TopicView topic = view.topic(each.getKey());
        if (topic == null) {
          isComplete = false;
          continue;
        }
        for (int index : each.getValue()) {
          TopicPartition name = new TopicPartition(topic.name(), index);
          names.add(name);
          Node leader = view.leader(name);
          if (leader == null) {
            isComplete = false;
          } else {
            byLeader
                .computeIfAbsent(leader, node -> new TreeSet<>())
                .add(new QueuePartition(topic.id(), name));
          }
        }
      }
      partitions = isClosing ? partitions : List.copyOf(names);
      for (Lane lane : dispatcher.route(byLeader)) {
        LaneTask task = new LaneTask(cluster, settings, memberId, dispatcher, lane, parts);
        lanes.put(
            task, new Errand(cluster.host(), "share session of " + settings.groupId(), task::run));
      }
      return isComplete;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public List<TopicPartition> partitions() {
    return partitions;
  }

  @Override
  public void setPaused(@Nullable Collection<TopicPartition> some, boolean isPaused) {
    dispatcher.setPaused(some, isPaused);
    handlers.startWaiting();
  }

  @Override
  public List<TopicPartition> paused() {
    return partitions.stream().filter(dispatcher::isPaused).toList();
  }

  @Override
  public boolean runsOnThisThread() {
    return handlers.monitor().isRunningOnThisThread();
  }

  @Override
  public void commitDone() {
    String what = "acknowledging records in " + settings.subject();
    CallbackScope.checkMayWait(what);
    try {
      if (!dispatcher.awaitAcknowledged(cluster.patience())) {
        throw new ClientException.TimedOut(what + " did not succeed in time", true, null);
      }
    } catch (InterruptedException e) {
      throw new ClientException.Interrupted(what);
    }
  }

  @Override
  public void stopHandingOut() {
    dispatcher.drain();
  }

  @Override
  public void close() {
    dispatcher.drain();
    Map<LaneTask, Errand> tasks;
    Errand beating;
    lock.lock();
    try {
      isClosing = true;
      tasks = new LinkedHashMap<>(lanes);
      beating = heartbeats;
      if (gauge != null) {
        gauge.close();
      }
    } finally {
      lock.unlock();
    }
    cluster.metadata().ignore(onMetadata);
    // On a task of its own, because an interrupt must not cut the handlers' time short.
    new Errand(cluster.host(), "closing " + settings.groupId(), this::awaitHandlers)
        .await(Deadline.NEVER);
    Deadline acknowledged = cluster.requestDeadline();
    tasks.forEach(
        (task, errand) -> {
          if (!errand.await(acknowledged)) {
            task.abort();
          }
        });
    member.leave();
    Deadline deadline = cluster.requestDeadline();
    for (Errand errand : tasks.values()) {
      errand.await(deadline);
    }
    if (beating != null) {
      beating.await(deadline);
    }
    cluster.supervisor().ignore(onFailure);
    partitions = List.of();
  }

  private void awaitHandlers() throws InterruptedException {
    int running = dispatcher.end(cluster.host().clock().deadlineIn(settings.handOver()));
    if (running > 0) {
      cluster
          .observation()
          .events()
          .report(
              ClientEvent.Kind.HANDLER_ABANDONED,
              settings.subject(),
              "%d handlers have not returned within %d ms (handOver), so their records are delivered again"
                  .formatted(running, settings.handOver().toMillis()),
              null);
    }
  }
}

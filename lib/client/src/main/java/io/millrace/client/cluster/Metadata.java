package io.millrace.client.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.CallbackScope;
import io.millrace.client.internal.observe.Observation;
import io.millrace.client.internal.observe.RetryTracker;
import io.millrace.connection.ConnectionPool;
import io.millrace.connection.PoolClosedException;
import io.millrace.connection.VersionedRequest;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataRequest.MetadataRequestTopic;
import io.millrace.protocol.message.MetadataResponse;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Keeps the cluster metadata up to date: the brokers, and the partition leaders of the topics that
/// this client uses.
///
/// One task refreshes the metadata on demand and every few minutes. If no known broker responds, it
/// falls back to the bootstrap addresses (KIP-899).
///
/// A metadata request can create a topic. Only the first use of a topic allows that, because
/// continued use must not recreate a deleted topic.
public final class Metadata implements Closeable {
  private static final int NEWEST = 13;
  private static final Duration MAX_AGE = Duration.ofMinutes(5);

  /// How long a broker that is not cut off may take to learn of a deletion.
  private static final Duration MAX_BROKER_LAG = Duration.ofMinutes(1);

  /// A topic returns with a higher leader epoch if it is undeleted, but with any if a mirror copies
  /// it again.
  ///
  /// @param leaderEpoch the highest of its partitions
  private record Deletion(int leaderEpoch, Deadline knownEverywhere) {}

  /// A new topic takes time to propagate to every broker.
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(1);

  /// Automatic topic creation takes longer.
  private static final Duration CREATION_GRACE_PERIOD = Duration.ofSeconds(5);

  /// How long after its last use a missing topic stays in metadata requests.
  private static final Duration MISSING_TOPIC_RETENTION = Duration.ofSeconds(10);

  private static final int MAX_DELETED = 1000;

  private final Host host;
  private final ConnectionPool pool;
  private final ClusterSettings settings;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final RetryTracker trouble;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /// Replaced under the lock, read without it.
  private volatile ClusterView view = ClusterView.EMPTY;

  /// The topics in use, each with the time at which to stop requesting it if it is missing.
  @GuardedBy("lock")
  private final NavigableMap<String, Deadline> wanted = new TreeMap<>();

  /// Newly used topics that no broker has described yet. The cluster may create them.
  @GuardedBy("lock")
  private final TreeSet<String> begun = new TreeSet<>();

  /// The metadata errors, by topic.
  @GuardedBy("lock")
  private final NavigableMap<String, TopicError> topicErrors = new TreeMap<>();

  /// The ids of the last topics that this client knows to be deleted. A lagging broker still
  /// reports them.
  @GuardedBy("lock")
  private final LinkedHashMap<Uuid, Deletion> deleted = new LinkedHashMap<>();

  /// The last metadata of the topics in use that have left the view. Records may still be queued
  /// for them.
  @GuardedBy("lock")
  private final Map<String, TopicView> missing = new TreeMap<>();

  @GuardedBy("lock")
  private boolean isNeeded = true;

  /// Whether a caller has started waiting since the last response.
  @GuardedBy("lock")
  private boolean isUrgent;

  /// The number of refreshes started.
  @GuardedBy("lock")
  private long asked;

  /// The number of the last completed refresh.
  @GuardedBy("lock")
  private long answered;

  /// The reason the client is closed; null while it is open.
  @GuardedBy("lock")
  private @Nullable ClientException closed;

  /// The number of callers watching for new partitions or replica changes, which no failed request
  /// would reveal.
  @GuardedBy("lock")
  private int watchers;

  @GuardedBy("lock")
  private @Nullable IOException lastFailure;

  private int rotation;

  private record Answer(Net.Endpoint node, MetadataResponse response) {}

  public Metadata(Host host, ConnectionPool pool, ClusterSettings settings) {
    this(host, pool, settings, Observation.of(settings.observers(), host.clock()));
  }

  Metadata(Host host, ConnectionPool pool, ClusterSettings settings, Observation observation) {
    this.trouble =
        observation.retryTracker(
            "the cluster at "
                + settings.bootstrap().stream()
                    .map(String::valueOf)
                    .collect(Collectors.joining(",")));
    this.host = host;
    this.pool = pool;
    this.settings = settings;
    host.tasks().start("metadata", this::follow);
  }

  public ClusterView view() {
    return view;
  }

  /// Registers a listener that runs after every change. It must return quickly.
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  /// Removes a listener registered with [#onChange].
  public void ignore(Runnable listener) {
    listeners.remove(listener);
  }

  /// Refreshes the metadata every `discoveryInterval`, until a matching call of [#unwatch].
  public void watch() {
    countWatchers(1);
  }

  public void unwatch() {
    countWatchers(-1);
  }

  private void countWatchers(int change) {
    lock.lock();
    try {
      watchers += change;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Requests a refresh, because the metadata appears to be stale.
  public void refresh() {
    lock.lock();
    try {
      isNeeded = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Starts tracking a topic. Returns its cached metadata, or null if there is none yet.
  public @Nullable TopicView follow(String topic) {
    TopicView known = view.topic(topic);
    if (known != null) {
      return known;
    }
    lock.lock();
    try {
      want(topic);
      return view.topic(topic);
    } finally {
      lock.unlock();
    }
  }

  /// Starts tracking topics, so that one request describes them all.
  public void followAll(Collection<String> topics) {
    lock.lock();
    try {
      for (String topic : topics) {
        if (view.topic(topic) == null) {
          want(topic);
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /// Starts tracking a topic on its first use, and allows the cluster to create it if it is
  /// missing.
  public @Nullable TopicView use(String topic) {
    TopicView known = view.topic(topic);
    if (known != null) {
      return known;
    }
    lock.lock();
    try {
      begin(topic, true);
      return view.topic(topic);
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void want(String topic) {
    if (wanted.put(topic, host.clock().deadlineIn(MISSING_TOPIC_RETENTION)) == null) {
      topicErrors.remove(topic);
      hurry();
    }
  }

  /// Requests a topic's metadata, and clears a final error so that the topic is tried again.
  @GuardedBy("lock")
  private void begin(String topic, boolean mayCreate) {
    want(topic);
    if (mayCreate && settings.createsTopics()) {
      begun.add(topic);
    }
    TopicError problem = topicErrors.get(topic);
    if (problem != null && problem.isFinal()) {
      topicErrors.remove(topic);
    }
    hurry();
  }

  @GuardedBy("lock")
  private void hurry() {
    isNeeded = true;
    isUrgent = true;
    changed.signalAll();
  }

  /// Returns why a topic cannot be used, or null while it may still appear.
  public @Nullable ClientException refusal(String topic) {
    lock.lock();
    try {
      ClientException lockout = lockout(topic);
      TopicError problem = topicErrors.get(topic);
      if (lockout != null || problem == null || !problem.isFinal()) {
        return lockout;
      }
      String reason =
          problem.code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
              ? "there is no such topic"
                  + (begun.contains(topic)
                      ? ", and the cluster does not create topics automatically"
                      : "")
              : null;
      return ClientException.Refused.because(named(topic), problem.code(), reason);
    } finally {
      lock.unlock();
    }
  }

  /// Returns the failure that affects all topics, if there is one.
  @GuardedBy("lock")
  private @Nullable ClientException lockout(String topic) {
    return closed != null ? closed : Attempts.lockout(named(topic), lastFailure);
  }

  private static String named(String topic) {
    return "topic '" + topic + "'";
  }

  /// Waits for fresh metadata on the first use of a topic, and allows the cluster to create it if
  /// it is missing. Falls back to the cached metadata if no broker responds soon.
  public TopicView await(String topic, Deadline deadline) {
    return await(topic, true, host.clock().deadlineIn(GRACE_PERIOD), deadline);
  }

  /// Like [#await(String, Deadline)], but never creates the topic.
  public TopicView describe(String topic, Deadline deadline) {
    return await(topic, false, host.clock().deadlineIn(GRACE_PERIOD), deadline);
  }

  /// Like [#describe], but never falls back on the cached view, which may lack new partitions.
  public TopicView describeFresh(String topic, Deadline deadline) {
    return await(topic, false, Deadline.NEVER, deadline);
  }

  /// @param soon the time after which cached metadata is good enough
  private TopicView await(String topic, boolean mayCreate, Deadline soon, Deadline deadline) {
    CallbackScope.checkMayWait("describing " + named(topic));
    lock.lock();
    try {
      begin(topic, mayCreate);
      long before = asked;
      while (true) {
        boolean isNew = answered > before;
        TopicView known = view.topic(topic);
        if (known != null && (isNew || host.clock().isPast(soon))) {
          return known;
        }
        ClientException refusal = isNew ? refusal(topic) : lockout(topic);
        if (refusal != null) {
          throw refusal;
        }
        if (host.clock().isPast(deadline)) {
          throw new ClientException.TimedOut(
              "no metadata for " + named(topic) + ": " + whyNothingIsKnown(), false, lastFailure);
        }
        host.clock().await(lock, changed, known != null ? soon.earlier(deadline) : deadline);
      }
    } catch (InterruptedException e) {
      throw new ClientException.Interrupted("waiting for " + named(topic));
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private String whyNothingIsKnown() {
    return lastFailure == null ? "no response yet" : String.valueOf(lastFailure.getMessage());
  }

  /// Applies a leader hint from an error response.
  ///
  /// @param topic the id of the requested topic
  public void note(TopicPartition partition, Uuid topic, int leader, int epoch) {
    lock.lock();
    try {
      view = view.withLeader(partition, topic, leader, epoch);
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    listeners.forEach(Runnable::run);
  }

  /// Drops a topic that this client has deleted, so that later records are for a new topic.
  ///
  /// @param id the deleted topic's id; zero if unknown
  public void noteDeleted(String topic, Uuid id) {
    forget(topic, cached -> id.isZero() || cached.equals(id));
  }

  /// Drops what is known about earlier topics with the name of one that this client has created.
  ///
  /// @param id the new topic's id; zero if unknown
  public void noteCreated(String topic, Uuid id) {
    forget(topic, cached -> !id.isZero() && !cached.hasSameOrigin(id));
  }

  private void forget(String topic, Predicate<Uuid> isGone) {
    lock.lock();
    try {
      TopicView cached =
          view.topics().containsKey(topic) ? view.topics().get(topic) : missing.get(topic);
      if (cached != null && !cached.id().isZero() && isGone.test(cached.id())) {
        noteGone(cached);
        view = view.without(topic);
      }
      if (wanted.containsKey(topic)) {
        topicErrors.remove(topic);
        hurry();
      }
    } finally {
      lock.unlock();
    }
    listeners.forEach(Runnable::run);
  }

  /// Notes that this client has deleted a topic, which it may never have used. A broker that lags
  /// may still list it, even after a new topic of that name was created.
  public void noteGone(TopicView topic) {
    lock.lock();
    try {
      if (!topic.id().isZero()) {
        Deletion before = deleted.get(topic.id());
        int epoch = Math.max(highestEpoch(topic), before == null ? -1 : before.leaderEpoch());
        deleted.put(topic.id(), new Deletion(epoch, host.clock().deadlineIn(MAX_BROKER_LAG)));
      }
      if (deleted.size() > MAX_DELETED) {
        deleted.pollFirstEntry();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Whether this client has deleted or replaced the topic with this id.
  public boolean isDeleted(Uuid id) {
    lock.lock();
    try {
      return deleted.containsKey(id);
    } finally {
      lock.unlock();
    }
  }

  /// Like [#isDeleted(Uuid)], but false if the listed topic has been undeleted since.
  public boolean isDeleted(TopicView listed) {
    return !revive(listed);
  }

  /// Forgets the deletion of a topic that was undeleted. Returns false if it still counts as
  /// deleted.
  private boolean revive(TopicView topic) {
    lock.lock();
    try {
      Deletion deletion = deleted.get(topic.id());
      if (deletion != null && highestEpoch(topic) <= deletion.leaderEpoch()) {
        // A broker that is cut off may list it for any time, but must not displace its successor.
        TopicView known =
            view.topics().containsKey(topic.name())
                ? view.topics().get(topic.name())
                : missing.get(topic.name());
        boolean hasSuccessor = known != null && !known.id().equals(topic.id());
        if (hasSuccessor || !host.clock().isPast(deletion.knownEverywhere())) {
          return false;
        }
      }
      deleted.remove(topic.id());
      return true;
    } finally {
      lock.unlock();
    }
  }

  private static int highestEpoch(TopicView topic) {
    return topic.partitions().stream().mapToInt(TopicView.Partition::leaderEpoch).max().orElse(-1);
  }

  /// The loop of the refresh task.
  private void follow() throws InterruptedException {
    int failures = 0;
    while (awaitNeed()) {
      boolean isSettled = false;
      boolean isAnswered = false;
      try {
        isSettled = ask();
        isAnswered = true;
        trouble.end();
      } catch (PoolClosedException e) {
        noteFailure(e);
      } catch (IOException e) {
        noteFailure(e);
        trouble.retry(e);
      }
      if (isSettled) {
        failures = 0;
      } else {
        pause(Attempts.waitAfter(host, failures++), isAnswered);
        refresh();
      }
    }
  }

  private boolean awaitNeed() throws InterruptedException {
    Deadline old = host.clock().deadlineIn(MAX_AGE);
    Deadline watched = old.earlier(host.clock().deadlineIn(settings.discoveryInterval()));
    lock.lock();
    try {
      while (!isNeeded && closed == null && !host.clock().isPast(watchers > 0 ? watched : old)) {
        host.clock().await(lock, changed, watchers > 0 ? watched : old);
      }
      isNeeded = false;
      isUrgent = false;
      asked++;
      return closed == null;
    } finally {
      lock.unlock();
    }
  }

  /// Backs off before the next refresh, but no longer than until a response could make a topic's
  /// error final.
  ///
  /// @param endsIfUrgent whether a new waiting caller ends the backoff
  private void pause(Duration wait, boolean endsIfUrgent) throws InterruptedException {
    Deadline end = host.clock().deadlineIn(wait);
    lock.lock();
    try {
      for (TopicError problem : topicErrors.values()) {
        if (!host.clock().isPast(problem.until())) {
          end = end.earlier(problem.until());
        }
      }
      while (closed == null && !(isUrgent && endsIfUrgent) && !host.clock().isPast(end)) {
        host.clock().await(lock, changed, end);
      }
    } finally {
      lock.unlock();
    }
  }

  private void noteFailure(IOException e) {
    lock.lock();
    try {
      lastFailure = e;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    listeners.forEach(Runnable::run);
  }

  /// Fetches metadata for all topics in use. Returns false if another refresh is needed soon.
  private boolean ask() throws IOException {
    List<String> toCreate;
    List<String> others;
    long number;
    lock.lock();
    try {
      toCreate = List.copyOf(begun);
      others = new ArrayList<>(wanted.keySet());
      others.removeAll(begun);
      number = asked;
    } finally {
      lock.unlock();
    }
    if (toCreate.isEmpty()) {
      return take(ask(others, false), List.of(), number);
    }
    boolean isSettled = take(ask(toCreate, true), toCreate, others.isEmpty() ? number : 0);
    return others.isEmpty() ? isSettled : take(ask(others, false), List.of(), number) && isSettled;
  }

  private Answer ask(List<String> topics, boolean mayCreate) throws IOException {
    MetadataRequest request =
        MetadataRequest.builder()
            .topics(
                topics.stream()
                    .map(topic -> MetadataRequestTopic.builder().name(topic).build())
                    .toList())
            .allowAutoTopicCreation(mayCreate)
            .build();
    IOException failure = null;
    for (Net.Endpoint node : candidates()) {
      try {
        MetadataResponse response =
            (MetadataResponse)
                pool.call(
                    node, VersionedRequest.of(ApiKey.METADATA, NEWEST, request), requestDeadline());
        ErrorCode error = ErrorCode.forCode(response.errorCode());
        if (error == ErrorCode.NONE) {
          return new Answer(node, response);
        }
        failure = new IOException(node + " rejected the metadata request: " + error);
      } catch (IOException e) {
        failure = e;
      }
    }
    throw failure == null ? new IOException("no node is known") : failure;
  }

  /// Returns the known brokers in rotating order, followed by the bootstrap addresses.
  private List<Net.Endpoint> candidates() {
    List<Net.Endpoint> all = view.endpoints();
    if (!all.isEmpty()) {
      Collections.rotate(all, rotation++);
    }
    all.addAll(settings.bootstrap());
    if (isMinority(view.nodes().size()) && hasUndecidedTopic()) {
      Collections.rotate(all, rotation);
    }
    return all;
  }

  /// Whether `nodes` is less than half the number of bootstrap addresses. A lagging broker may know
  /// neither the other brokers nor their topics, so it must not be the only one queried.
  private boolean isMinority(int nodes) {
    return 2 * nodes < settings.bootstrap().size();
  }

  private boolean hasUndecidedTopic() {
    lock.lock();
    try {
      return topicErrors.values().stream()
          .anyMatch(each -> each.code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && !each.isFinal());
    } finally {
      lock.unlock();
    }
  }

  private static NavigableMap<Integer, Node> nodes(MetadataResponse response) {
    NavigableMap<Integer, Node> nodes = new TreeMap<>();
    response
        .brokers()
        .forEach(
            node ->
                nodes.put(
                    node.nodeId(),
                    new Node(
                        node.nodeId(), new Net.Endpoint(node.host(), node.port()), node.rack())));
    return nodes;
  }

  /// Returns a metadata request for the brokers only.
  static VersionedRequest nodesRequest() {
    MetadataRequest request =
        MetadataRequest.builder().topics(List.of()).allowAutoTopicCreation(false).build();
    return VersionedRequest.of(ApiKey.METADATA, NEWEST, request);
  }

  /// Updates and returns the brokers from the response to another component's request.
  NavigableMap<Integer, Node> noteNodes(MetadataResponse response) {
    NavigableMap<Integer, Node> nodes = nodes(response);
    lock.lock();
    try {
      view = new ClusterView(response.clusterId(), response.controllerId(), nodes, view.topics());
    } finally {
      lock.unlock();
    }
    return nodes;
  }

  /// Applies a response. Returns false if another refresh is needed soon.
  ///
  /// @param created the topics that the cluster was allowed to create
  /// @param number the refresh that this response completes; 0 if another response follows
  private boolean take(Answer answer, List<String> created, long number) {
    MetadataResponse response = answer.response;
    NavigableMap<Integer, Node> nodes = nodes(response);
    NavigableMap<String, TopicView> topics = new TreeMap<>();
    NavigableMap<String, ErrorCode> failed = new TreeMap<>();
    for (MetadataResponse.MetadataResponseTopic topic : response.topics()) {
      String name = String.valueOf(topic.name());
      ErrorCode error = ErrorCode.forCode(topic.errorCode());
      TopicView found = error == ErrorCode.NONE ? TopicView.of(topic) : null;
      if (found == null) {
        failed.put(name, error);
      } else if (revive(found)) {
        topics.put(name, found);
      } else {
        failed.put(name, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      }
    }
    ClusterView news =
        new ClusterView(response.clusterId(), response.controllerId(), nodes, topics);
    List<String> doubted = aboutToBeFinal(failed);
    if (!doubted.isEmpty()) {
      // Wait for a topic that is being created, as for one without a leader.
      ExpectedTopics.among(doubted, created, answer.node, nodes, pool, requestDeadline())
          .forEach(topic -> failed.put(topic, ErrorCode.LEADER_NOT_AVAILABLE));
    }
    lock.lock();
    try {
      view = merge(news, failed, answer.node);
      for (String topic : created) {
        if (topics.containsKey(topic)) {
          begun.remove(topic);
        }
      }
      answered = Math.max(answered, number);
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    listeners.forEach(Runnable::run);
    return failed.isEmpty() && topics.values().stream().noneMatch(Metadata::lacksLeader);
  }

  /// Returns the missing topics whose grace period is over but whose error is not final yet.
  private List<String> aboutToBeFinal(Map<String, ErrorCode> failed) {
    lock.lock();
    try {
      List<String> due = new ArrayList<>();
      failed.forEach(
          (topic, error) -> {
            TopicError problem = topicErrors.get(topic);
            if (error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                && problem != null
                && !problem.isFinal()
                && host.clock().isPast(problem.until())) {
              due.add(topic);
            }
          });
      return due;
    } finally {
      lock.unlock();
    }
  }

  private Deadline requestDeadline() {
    return host.clock().deadlineIn(settings.requestTimeout());
  }

  private static boolean lacksLeader(TopicView topic) {
    return topic.partitions().stream().anyMatch(partition -> partition.leader() < 0);
  }

  @GuardedBy("lock")
  private ClusterView merge(
      ClusterView news, NavigableMap<String, ErrorCode> failed, Net.Endpoint witness) {
    ClusterView merged = view.with(news);
    // The topic may have been deleted since the response was checked.
    for (TopicView topic : news.topics().values()) {
      if (deleted.containsKey(topic.id())) {
        merged = merged.without(topic.name());
      }
    }
    lastFailure = null;
    news.topics().keySet().forEach(topicErrors::remove);
    news.topics().keySet().forEach(missing::remove);
    for (var entry : failed.entrySet()) {
      note(entry.getKey(), entry.getValue(), witness, news.nodes().size());
      if (entry.getValue() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
        TopicView last = merged.topics().get(entry.getKey());
        if (last != null) {
          missing.put(entry.getKey(), last);
        }
        merged = merged.without(entry.getKey());
      }
    }
    return merged;
  }

  /// Records a topic's metadata error. Stops requesting the topic once the error is final and the
  /// topic is unused.
  @GuardedBy("lock")
  private void note(String topic, ErrorCode error, Net.Endpoint witness, int nodes) {
    TopicError problem = topicErrors.get(topic);
    if (problem == null || problem.code() != error) {
      Duration patience = begun.contains(topic) ? CREATION_GRACE_PERIOD : GRACE_PERIOD;
      problem = new TopicError(error, patience, host.clock());
      topicErrors.put(topic, problem);
    } else if (problem.isFinal()
        && host.clock().isPast(wanted.getOrDefault(topic, problem.until()))) {
      wanted.remove(topic);
      missing.remove(topic);
      begun.remove(topic);
    }
    problem.confirm(witness, isMinority(nodes) ? settings.bootstrap().size() : nodes, host.clock());
  }

  @Override
  public void close() {
    stop(new ClientException.Closed("the client was closed"));
  }

  void stop(ClientException reason) {
    lock.lock();
    try {
      closed = closed == null ? reason : closed;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    listeners.forEach(Runnable::run);
  }
}

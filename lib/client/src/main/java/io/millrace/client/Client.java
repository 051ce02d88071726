package io.millrace.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.admin.Admin;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.Node;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.Fetcher;
import io.millrace.client.fetch.Offsets;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.fetch.Reset;
import io.millrace.client.internal.fetch.LastRecords;
import io.millrace.client.internal.observe.CallbackScope;
import io.millrace.client.internal.observe.ClientLog;
import io.millrace.client.internal.produce.Producer;
import io.millrace.client.internal.produce.TransactionalProducer;
import io.millrace.client.internal.telemetry.MetricsPush;
import io.millrace.client.observe.Metric;
import io.millrace.client.record.Format;
import io.millrace.client.record.NewRecord;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The entry point for producing, consuming and administration. A client is thread-safe, so an
/// application needs only one per cluster.
///
/// ```java
/// try (Client client = Client.connect("127.0.0.1:9092")) {
///   Topic<String, String> fruit = client.topic("fruit");
///   fruit.send("apple", "red");
///   for (StoredRecord<String, String> record : fruit.read().untilEnd()) {
///     System.out.println(record.key() + " is " + record.value());
///   }
/// }
/// ```
public final class Client implements AutoCloseable {

  private final Cluster cluster;
  private final ClientSettings settings;
  private final @Nullable MetricsPush push;
  private final Closing closing = new Closing();
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private @Nullable Producer producer;

  /// Closed before the connections are.
  @GuardedBy("lock")
  private final List<Subscription> subscriptions = new ArrayList<>();

  /// Whether new subscriptions are rejected. Subscriptions that are closing may still send.
  @GuardedBy("lock")
  private boolean isClosing;

  @GuardedBy("lock")
  private boolean isClosed;

  private Client(Host host, ClientSettings settings) {
    this.settings = settings;
    this.cluster = new Cluster(host, settings.cluster());
    this.push = settings.pushesMetrics() ? new MetricsPush(cluster) : null;
  }

  /// Creates a client with the default settings. It connects on first use.
  ///
  /// @param bootstrap the bootstrap servers, such as `host1:9092,host2:9092`
  public static Client connect(String bootstrap) {
    return connect(ClientSettings.of(bootstrap));
  }

  public static Client connect(ClientSettings settings) {
    return on(
        new JdkHost(
            (task, failure) ->
                ClientLog.log(
                    Client.class.getName(), System.Logger.Level.ERROR, task + " failed", failure)),
        settings);
  }

  /// Creates a client that gets its clock, threads and sockets from `host`, for example in a
  /// simulation.
  public static Client on(Host host, ClientSettings settings) {
    return new Client(host, settings);
  }

  /// Returns a handle for a topic whose keys and values are UTF-8 strings.
  public Topic<String, String> topic(String name) {
    return topic(name, Format.text(), Format.text());
  }

  /// Returns a handle for a topic with the given key and value formats. No request is sent and no
  /// topic is created until the handle is used.
  public <K, V> Topic<K, V> topic(String name, Format<K> keys, Format<V> values) {
    return new Topic<>(
        this::producer,
        this::consuming,
        cluster.observation(),
        new Codec<>(name, keys, values),
        null);
  }

  /// Consumes several topics as one member of a consumer group. Each topic keeps its own formats.
  /// For a single topic, use [Topic#consume].
  public <K, V> Consumption<K, V> consume(String groupId, List<Topic<K, V>> topics) {
    return new Consumption<>(
        consuming(), Sources.named(groupId, topics.stream().map(Topic::codec).toList()), groupId);
  }

  /// Consumes all topics whose entire name matches a pattern, including topics created later.
  /// Internal topics and the subscription's own dead-letter topic are excluded.
  public <K, V> Consumption<K, V> consumeMatching(
      String groupId, Pattern topics, Format<K> keys, Format<V> values) {
    return new Consumption<>(consuming(), Sources.matching(topics, keys, values), groupId);
  }

  /// Consumes all topics that match a pattern, with UTF-8 strings as keys and values.
  public Consumption<String, String> consumeMatching(String groupId, Pattern topics) {
    return consumeMatching(groupId, topics, Format.text(), Format.text());
  }

  /// Consumes a topic as a queue, with UTF-8 strings as keys and values.
  public QueueConsumption<String, String> queue(String groupId, String topic) {
    return queue(groupId, List.of(topic(topic)));
  }

  /// Consumes several topics as one member of a share group. Each topic keeps its own formats. For
  /// a single topic, use [Topic#queue].
  public <K, V> QueueConsumption<K, V> queue(String groupId, List<Topic<K, V>> topics) {
    return new QueueConsumption<>(
        consuming(), Sources.named(groupId, topics.stream().map(Topic::codec).toList()), groupId);
  }

  /// Returns the current value of a metric.
  public long metric(Metric metric) {
    return cluster.observation().metrics().get(metric);
  }

  /// Returns a transactional producer. No other application may use the same transactional id. The
  /// first transaction aborts any transaction that the id's previous user left open.
  public Transactions transactions(String transactionalId) {
    return transactions(transactionalId, Transactions.TIMEOUT);
  }

  /// Returns a transactional producer whose transactions the cluster aborts if they stay open
  /// longer than `timeout`.
  public Transactions transactions(String transactionalId, Duration timeout) {
    return new Transactions(
        new TransactionalProducer(cluster, settings.produce(), transactionalId, timeout));
  }

  /// Returns the admin API, which manages topics, settings, groups and queues.
  public Admin admin() {
    return Admin.of(cluster);
  }

  /// Returns the routing of single requests.
  ///
  /// @deprecated It exposes the client's internals, which change without notice. Use [#admin].
  @Deprecated
  public Cluster cluster() {
    return cluster;
  }

  /// Returns a topic's partitions and their leaders.
  ///
  /// @throws ClientException.Refused if the topic does not exist
  public TopicView describe(String topic) {
    return cluster.metadata().describe(topic, cluster.patience());
  }

  /// Returns the cluster's brokers.
  public List<Node> nodes() {
    return List.copyOf(cluster.nodes());
  }

  /// Returns the offset lookup for this client's isolation level. If the client reads only
  /// committed records, a partition ends at its last stable offset. [Admin#offsets] ignores open
  /// transactions.
  public Offsets offsets() {
    return new Offsets(cluster, settings.fetch().committedOnly());
  }

  /// Reads raw records from arbitrary partitions. Most applications use [Topic#read] instead.
  ///
  /// @param positions the offset to start at in each partition
  /// @param ends the offset to stop before; a partition without an entry is followed indefinitely
  public RecordStream stream(Map<TopicPartition, Long> positions, Map<TopicPartition, Long> ends) {
    Fetcher fetcher = new Fetcher(cluster, settings.fetch(), Reset.START);
    return new RecordStream(fetcher, cluster.host().clock(), positions, ends);
  }

  /// Returns, for each partition, the offset of the first of the last `records` records before
  /// `ends`. Records are counted as in [Reading#last].
  public Map<TopicPartition, Long> lastRecords(Map<TopicPartition, Long> ends, long records) {
    return LastRecords.before(cluster, settings.fetch(), ends, records);
  }

  /// Returns the deadline that is `limit` from now.
  public Deadline in(Duration limit) {
    return cluster.host().clock().deadlineIn(limit);
  }

  /// Waits until a broker responds. Calling this is optional: other calls also wait for the
  /// cluster, with a longer timeout.
  public void awaitCluster(Duration limit) {
    cluster.versions(in(limit));
  }

  private Producer producer() {
    lock.lock();
    try {
      if (isClosed) {
        throw closed();
      }
      if (producer == null) {
        producer = new Producer(cluster, settings.produce());
      }
      return producer;
    } finally {
      lock.unlock();
    }
  }

  private SubscriptionContext consuming() {
    return new SubscriptionContext(
        cluster, settings.fetch(), settings.produce(), this::forward, this::closeFirst);
  }

  private void closeFirst(Subscription subscription) {
    lock.lock();
    try {
      if (isClosing) {
        throw closed();
      }
      subscriptions.removeIf(Subscription::isClosed);
      subscriptions.add(subscription);
    } finally {
      lock.unlock();
    }
  }

  private static ClientException closed() {
    return new ClientException.Closed("the client was closed");
  }

  private void forward(String topic, NewRecord<byte[], byte[]> record) {
    topic(topic, Format.bytes(), Format.bytes()).send(record);
  }

  /// Waits until every record sent so far is acknowledged or has failed.
  public void flush() {
    producer().flush();
  }

  /// Closes the subscriptions, sends the buffered records, and closes all connections. Blocks until
  /// that is done, even if another thread called it first. Called from a handler or a callback, it
  /// returns immediately and closing continues in the background.
  @Override
  public void close() {
    List<Subscription> open = endSubscriptions();
    boolean mayWait =
        !CallbackScope.isInside() && open.stream().noneMatch(Subscription::runsOnThisThread);
    if (!mayWait) {
      open.forEach(Subscription::stopHandingOut);
    }
    closing.close(cluster.host().tasks(), mayWait, () -> finish(open));
  }

  private void finish(List<Subscription> open) {
    try (cluster) {
      open.forEach(Subscription::close);
      Producer last = endSending();
      if (last != null) {
        last.close();
      }
      if (push != null) {
        push.close();
      }
    }
  }

  private List<Subscription> endSubscriptions() {
    lock.lock();
    try {
      isClosing = true;
      return List.copyOf(subscriptions);
    } finally {
      lock.unlock();
    }
  }

  private @Nullable Producer endSending() {
    lock.lock();
    try {
      isClosed = true;
      return producer;
    } finally {
      lock.unlock();
    }
  }
}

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

/// A client of a cluster. It is safe for use by any number of threads, and a program needs one.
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

  /// What has to end before the connections do.
  @GuardedBy("lock")
  private final List<Subscription> subscriptions = new ArrayList<>();

  /// Whether no more subscriptions begin. Those that end may still send.
  @GuardedBy("lock")
  private boolean isClosing;

  @GuardedBy("lock")
  private boolean isClosed;

  private Client(Host host, ClientSettings settings) {
    this.settings = settings;
    this.cluster = new Cluster(host, settings.cluster());
    this.push = settings.pushesMetrics() ? new MetricsPush(cluster) : null;
  }

  /// A client with the usual settings. It connects when it is first used.
  ///
  /// @param bootstrap addresses of some nodes, such as `host1:9092,host2:9092`
  public static Client connect(String bootstrap) {
    return connect(ClientSettings.of(bootstrap));
  }

  public static Client connect(ClientSettings settings) {
    return on(
        new JdkHost(
            (task, failure) ->
                System.getLogger(Client.class.getName())
                    .log(System.Logger.Level.ERROR, task + " failed", failure)),
        settings);
  }

  /// A client that reaches time, threads and sockets through `host`, as in a simulation.
  public static Client on(Host host, ClientSettings settings) {
    return new Client(host, settings);
  }

  /// A topic whose keys and values are text.
  public Topic<String, String> topic(String name) {
    return topic(name, Format.text(), Format.text());
  }

  /// A topic. Nothing is asked or created until it is used.
  public <K, V> Topic<K, V> topic(String name, Format<K> keys, Format<V> values) {
    return new Topic<>(
        this::producer,
        this::consuming,
        cluster.observation(),
        new Codec<>(name, keys, values),
        null);
  }

  /// Reads several topics as one member of a group, each in its own formats. [Topic#consume] reads
  /// one.
  public <K, V> Consumption<K, V> consume(String groupId, List<Topic<K, V>> topics) {
    return new Consumption<>(
        consuming(), Sources.named(groupId, topics.stream().map(Topic::codec).toList()), groupId);
  }

  /// Reads all topics whose whole name matches a pattern, also those that are created later.
  /// Internal topics and the subscription's own dead-letter topic are left out.
  public <K, V> Consumption<K, V> consumeMatching(
      String groupId, Pattern topics, Format<K> keys, Format<V> values) {
    return new Consumption<>(consuming(), Sources.matching(topics, keys, values), groupId);
  }

  /// The same for keys and values that are text.
  public Consumption<String, String> consumeMatching(String groupId, Pattern topics) {
    return consumeMatching(groupId, topics, Format.text(), Format.text());
  }

  /// The current value of a metric.
  public long metric(Metric metric) {
    return cluster.observation().metrics().get(metric);
  }

  /// Transactions under an id that belongs to this program alone. What its last user left open is
  /// aborted with the first one.
  public Transactions transactions(String transactionalId) {
    return transactions(transactionalId, Transactions.TIMEOUT);
  }

  /// Transactions that the cluster aborts when they are open for longer than `timeout`.
  public Transactions transactions(String transactionalId, Duration timeout) {
    return new Transactions(
        new TransactionalProducer(cluster, settings.produce(), transactionalId, timeout));
  }

  /// Topics, settings and groups, to look at and to change.
  public Admin admin() {
    return Admin.of(cluster);
  }

  /// The partitions of a topic, with who leads them.
  ///
  /// @throws ClientException.Refused if there is no such topic
  public TopicView describe(String topic) {
    return cluster.metadata().describe(topic, cluster.patience());
  }

  /// The nodes that serve clients.
  public List<Node> nodes() {
    return List.copyOf(cluster.nodes());
  }

  /// Where partitions begin and end for readers of this client: before the first open transaction,
  /// if they leave out what belongs to it. [Admin#offsets] has the ends of the logs.
  public Offsets offsets() {
    return new Offsets(cluster, settings.fetch().committedOnly());
  }

  /// The records of any partitions, as bytes. [Topic#read] is the usual way.
  ///
  /// @param positions where to begin
  /// @param ends where to stop; partitions that are not here go on for ever
  public RecordStream stream(Map<TopicPartition, Long> positions, Map<TopicPartition, Long> ends) {
    Fetcher fetcher = new Fetcher(cluster, settings.fetch(), Reset.START);
    return new RecordStream(fetcher, cluster.host().clock(), positions, ends);
  }

  /// The offsets at which the last `records` records before `ends` begin, as [Reading#last] finds
  /// them.
  public Map<TopicPartition, Long> lastRecords(Map<TopicPartition, Long> ends, long records) {
    return LastRecords.before(cluster, settings.fetch(), ends, records);
  }

  /// The deadline for a wait that begins now.
  public Deadline in(Duration limit) {
    return cluster.host().clock().deadlineIn(limit);
  }

  /// Waits until a node of the cluster answers. Everything else does so, too, and for longer.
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

  private Consuming consuming() {
    return new Consuming(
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

  /// Waits until everything that was sent so far is acknowledged or has failed.
  public void flush() {
    producer().flush();
  }

  /// Ends the subscriptions, sends what still waits, and then ends all connections. Returns when
  /// that is done, whichever thread has begun it. In a handler or a callback it returns at once,
  /// and closing goes on in the background.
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

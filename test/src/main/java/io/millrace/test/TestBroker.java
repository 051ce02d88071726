package io.millrace.test;

import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.Records;
import io.millrace.client.admin.Admin;
import io.millrace.client.admin.Topics;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.Deadline;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An embedded broker for tests, usable by Kafka clients in any language. It listens on its own
/// port, starts empty, and keeps its data in memory where possible. It behaves like a real broker,
/// except that a test can inject faults and advance its clock.
///
/// ```java
/// try (TestBroker broker = TestBroker.start()) {
///   broker.fail(ApiKey.PRODUCE, ErrorCode.NOT_LEADER_OR_FOLLOWER, 2);
///   new Shop(broker.bootstrap()).order("tea");
///   assertThat(broker.records("orders", 1).getFirst().value()).isEqualTo("tea");
/// }
/// ```
public final class TestBroker implements AutoCloseable {
  static final Duration WAIT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration LOOK = Duration.ofMillis(100);
  private static final Path MEMORY = Path.of("/dev/shm");
  private static final String PREFIX = "millrace-test-";
  private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

  private static final Map<String, String> DEFAULTS =
      Map.ofEntries(
          Map.entry("group.consumer.heartbeat.interval.ms", "500"),
          Map.entry("group.consumer.min.heartbeat.interval.ms", "100"),
          Map.entry("group.share.assignment.interval.ms", "0"),
          Map.entry("group.share.heartbeat.interval.ms", "500"),
          Map.entry("group.share.min.heartbeat.interval.ms", "100"),
          Map.entry("group.share.min.record.lock.duration.ms", "1000"),
          Map.entry("group.streams.heartbeat.interval.ms", "500"),
          Map.entry("group.streams.min.heartbeat.interval.ms", "100"),
          Map.entry("group.streams.initial.rebalance.delay.ms", "0"),
          Map.entry("log.durability", "replicated"),
          Map.entry("log.journal.bytes", "0"),
          Map.entry("disk.reserve.bytes", "0"),
          // Topics are deleted between tests, and must leave nothing behind.
          Map.entry("deleted.topic.retention.ms", "0"),
          // Advancing the clock must not close connections: a share consumer would lose its locks.
          Map.entry("connections.max.idle.ms", "-1"),
          Map.entry("offsets.topic.num.partitions", "1"),
          Map.entry("share.coordinator.state.topic.num.partitions", "1"),
          Map.entry("transaction.state.log.num.partitions", "1"),
          Map.entry("group.initial.rebalance.delay.ms", "0"),
          Map.entry("controlled.shutdown.enable", "false"));

  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final JdkHost host = new JdkHost((task, failure) -> failures.add(failure));
  private final Faults faults = new Faults();
  private final TestClock clock = new TestClock(host.clock());
  private final TestEntropy entropy = new TestEntropy();
  private final TestNodes nodes;

  /// A shutdown hook that stops an unclosed broker, whose data would otherwise stay in memory until
  /// the next reboot.
  final Thread shutdownHook = new Thread(this::end, "left-over test broker");

  private @Nullable Path directory;
  private @Nullable Client client;

  /// Polls for the conditions that a test waits for, without consuming the injected faults.
  private @Nullable Client observer;

  private TestBroker(int count, Map<String, String> settings) {
    Map<String, String> all = new TreeMap<>(DEFAULTS);
    all.putAll(settings);
    nodes =
        new TestNodes(
            host.with(clock).with(entropy),
            count,
            all,
            handler -> new FaultyHandler<>(handler, faults, clock));
  }

  /// Starts a broker on a free local port.
  public static TestBroker start() {
    return start(Map.of());
  }

  /// Starts a broker with settings, such as `num.partitions`.
  public static TestBroker start(Map<String, String> settings) {
    return start(1, settings);
  }

  /// Starts a cluster of brokers with ids from 1. Topics have up to three replicas.
  public static TestBroker start(int brokers, Map<String, String> settings) {
    TestBroker broker = new TestBroker(brokers, settings);
    Runtime.getRuntime().addShutdownHook(broker.shutdownHook);
    boolean hasBegun = false;
    try {
      broker.begin();
      hasBegun = true;
      return broker;
    } finally {
      if (!hasBegun) {
        broker.close();
      }
    }
  }

  private void begin() {
    try {
      Path data =
          Files.isWritable(MEMORY)
              ? Files.createDirectory(
                  MEMORY.resolve(PREFIX + Long.toHexString(entropy.nextLong())), OWNER_ONLY)
              : Files.createTempDirectory(PREFIX);
      directory = data;
      nodes.startAll(data);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while the test broker started", e);
    }
  }

  /// The data directory; null once the broker has stopped.
  @Nullable Path directory() {
    return directory;
  }

  /// Returns the addresses for `bootstrap.servers`. They stay the same across [#reset].
  public String bootstrap() {
    return nodes.bootstrap();
  }

  /// Returns a client of this broker. It is closed with the broker, and by [#reset].
  public Client client() {
    Client known = client;
    if (known == null) {
      known = Client.connect(bootstrap());
      client = known;
    }
    return known;
  }

  Client observer() {
    Client known = observer;
    if (known == null) {
      known =
          Client.connect(
              ClientSettings.of(bootstrap()).clientId(FaultyHandler.OBSERVER).createTopics(false));
      observer = known;
    }
    return known;
  }

  /// Rejects the next `times` requests of an API with `error`.
  public void fail(ApiKey api, ErrorCode error, int times) {
    faults.add(api, new Faults.Fault.Refusal(error), times);
  }

  /// Delays the next `times` requests of an API.
  public void delay(ApiKey api, Duration by, int times) {
    faults.add(api, new Faults.Fault.Delay(by), times);
  }

  /// Closes the connection instead of handling each of the next `times` requests of an API.
  public void disconnect(ApiKey api, int times) {
    faults.add(api, new Faults.Fault.Disconnect(), times);
  }

  /// Handles the next `times` requests of an API, but closes their connections instead of
  /// responding. The client cannot tell whether they took effect.
  public void loseAnswers(ApiKey api, int times) {
    faults.add(api, new Faults.Fault.LostResponse(), times);
  }

  /// Triggers a rebalance by making the next group member that sends a heartbeat rejoin.
  public void rebalance() {
    faults.rebalance();
  }

  /// Returns the broker id of a partition's leader, or -1 if it has none.
  public int leader(String topic, int partition) {
    return client().describe(topic).partition(partition).leader();
  }

  /// Moves a partition's leadership to another in-sync replica, waits for that, and returns the new
  /// leader's id.
  ///
  /// @throws IllegalStateException if no other replica is in sync
  public int moveLeader(String topic, int partition) {
    var known = client().describe(topic).partition(partition);
    int next =
        known.inSync().stream()
            .filter(id -> id != known.leader())
            .findFirst()
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "partition %d of %s has no other replica in sync: %s"
                            .formatted(partition, topic, known)));
    client().admin().topics().lead(new TopicPartition(topic, partition), next);
    return next;
  }

  /// Stops a broker without a controlled shutdown, as in a crash. The others take over its
  /// partitions.
  public void kill(int broker) {
    change(() -> nodes.stop(broker));
  }

  /// Restarts a killed broker with its data.
  public void restart(int broker) {
    change(() -> nodes.start(broker, Objects.requireNonNull(directory)));
  }

  private interface Change {
    void run() throws IOException, InterruptedException;
  }

  private static void change(Change change) {
    uninterrupted(
        () -> {
          try {
            change.run();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(
                "interrupted while starting or stopping a test broker", e);
          }
        });
  }

  /// Runs `work` with the interrupt status cleared. The code under test may have left it set, which
  /// would abort a broker's shutdown and leave its port in use.
  static void uninterrupted(Runnable work) {
    boolean isInterrupted = Thread.interrupted();
    try {
      work.run();
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Returns the number of injected faults that have not been triggered yet.
  public int faultsLeft() {
    return faults.left();
  }

  /// Advances the broker's clock. Sessions, transactions and records expire at once if their time
  /// has passed. In share groups, so do locks, backoffs and the waits for delivery times.
  public void advance(Duration by) {
    clock.advance(by);
  }

  /// Waits until a topic has `count` records, and returns them sorted by partition and offset.
  public List<StoredRecord<String, String>> records(String topic, int count) {
    List<StoredRecord<String, String>> found = new ArrayList<>();
    if (count == 0) {
      return found;
    }
    Deadline deadline = client().in(WAIT_TIMEOUT);
    awaitTopic(topic, deadline);
    try (Records<String, String> records = client().topic(topic).read().follow()) {
      while (found.size() < count) {
        var next = records.next(remaining(deadline));
        if (next == null) {
          throw new AssertionError(
              "%s has %d records after %d s, not %d: %s"
                  .formatted(topic, found.size(), WAIT_TIMEOUT.toSeconds(), count, found));
        }
        found.add(next);
      }
    }
    found.sort(
        Comparator.<StoredRecord<String, String>>comparingInt(StoredRecord::partition)
            .thenComparingLong(StoredRecord::offset));
    return found;
  }

  /// Waits until the code under test has created a topic. Reading it would auto-create it, with the
  /// wrong settings.
  private void awaitTopic(String topic, Deadline deadline) {
    Topics topics = observer().admin().topics();
    if (!await(
        () -> topics.list().stream().anyMatch(each -> each.name().equals(topic)), deadline)) {
      throw new AssertionError(
          "there is no topic %s after %d s".formatted(topic, WAIT_TIMEOUT.toSeconds()));
    }
  }

  private Duration remaining(Deadline deadline) {
    return Duration.ofNanos(Math.max(0, deadline.remainingNanos(host.clock().nanos())));
  }

  /// Waits until a group has committed all records that are currently in a topic. A share group
  /// must have finished them.
  public void awaitCommitted(String group, String topic) {
    Deadline deadline = observer().in(WAIT_TIMEOUT);
    awaitTopic(topic, deadline);
    List<TopicPartition> partitions = new ArrayList<>();
    for (int i = 0; i < observer().describe(topic).partitions().size(); i++) {
      partitions.add(new TopicPartition(topic, i));
    }
    Map<TopicPartition, Long> ends = observer().admin().offsets().end(partitions);
    if (!awaitCommitted(group, ends, deadline)) {
      throw new AssertionError(
          "group %s has committed %s after %d s, not %s"
              .formatted(group, committed(group), WAIT_TIMEOUT.toSeconds(), ends));
    }
  }

  /// Returns false if the group has not reached `ends` by the deadline.
  boolean awaitCommitted(String group, Map<TopicPartition, Long> ends, Deadline deadline) {
    Map<TopicPartition, Long> starts = observer().admin().offsets().start(ends.keySet());
    return await(
        () -> {
          Map<TopicPartition, Long> reached = new TreeMap<>(starts);
          committed(group)
              .forEach((partition, offset) -> reached.merge(partition, offset, Math::max));
          return isCommitted(ends, reached) || !probeForRecords(reached, ends);
        },
        deadline);
  }

  /// Returns false if the condition does not hold by the deadline.
  boolean await(BooleanSupplier condition, Deadline deadline) {
    while (!condition.getAsBoolean()) {
      if (host.clock().isPast(deadline)) {
        return false;
      }
      pause();
    }
    return true;
  }

  private static boolean isCommitted(
      Map<TopicPartition, Long> ends, Map<TopicPartition, Long> committed) {
    return ends.entrySet().stream()
        .allMatch(end -> committed.getOrDefault(end.getKey(), 0L) >= end.getValue());
  }

  /// Whether the range contains records, not just transaction markers. Applications that commit the
  /// offset after their last record never commit past the markers.
  private boolean probeForRecords(
      Map<TopicPartition, Long> committed, Map<TopicPartition, Long> ends) {
    Map<TopicPartition, Long> from = new TreeMap<>();
    ends.keySet().forEach(partition -> from.put(partition, committed.getOrDefault(partition, 0L)));
    try (RecordStream rest = observer().stream(from, ends)) {
      return rest.next(observer().in(LOOK)) != null || !rest.isAtEnd();
    }
  }

  private Map<TopicPartition, Long> committed(String group) {
    try {
      Admin admin = observer().admin();
      return admin.queues().exists(group)
          ? admin.queues().offsets(group)
          : admin.groups().offsets(group);
    } catch (ClientException.Refused e) {
      return Map.of();
    }
  }

  private void pause() {
    try {
      host.clock().sleep(Duration.ofMillis(5));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while a test waited", e);
    }
  }

  /// Resets the broker: removes its topics, groups and faults, and resets its clock. The address
  /// stays the same. Close your clients first, because their positions and producer ids become
  /// invalid.
  public void reset() {
    uninterrupted(
        () -> {
          try {
            end();
          } finally {
            begin();
          }
        });
  }

  /// Clears the faults, resets the clock and restarts killed brokers, but keeps the data.
  void recover() {
    endFaultsAndClients();
    change(
        () -> {
          if (clock.isAhead()) {
            nodes.stopAll();
            clock.reset();
          }
          nodes.startAll(Objects.requireNonNull(directory));
        });
    checkFailures();
  }

  private void endFaultsAndClients() {
    faults.clear();
    close(client);
    client = null;
    close(observer);
    observer = null;
  }

  private void end() {
    endFaultsAndClients();
    try {
      nodes.stopAll();
      clock.reset();
      Path data = directory;
      directory = null;
      if (data != null) {
        delete(data);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    checkFailures();
  }

  private void checkFailures() {
    if (!failures.isEmpty()) {
      AssertionError error =
          new AssertionError("the test broker has failed; this is a bug in Millrace");
      failures.forEach(error::addSuppressed);
      failures.clear();
      throw error;
    }
  }

  private static void close(@Nullable Client open) {
    if (open != null) {
      open.close();
    }
  }

  private static void delete(Path tree) throws IOException {
    try (Stream<Path> files = Files.walk(tree)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (IllegalStateException e) {
      return; // The JVM is exiting, and the shutdown hook stops the broker.
    }
    uninterrupted(this::end);
  }
}

package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.internal.admin.BackupOperations;
import io.millrace.client.internal.admin.ClusterOperations;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.StoreAddress;
import io.millrace.host.Tasks;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.DescribeArchiveResponse;
import io.millrace.protocol.message.RestoreClusterRequest;
import io.millrace.protocol.message.RestoreClusterResponse;
import io.millrace.replication.HostedPartition;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.SimulatedStore;
import io.millrace.simulator.Simulation;
import io.millrace.storage.log.PartitionLog;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A simulated cluster with an object store, for tests that go step by step.
final class StoreCluster implements AutoCloseable {
  static final Duration LIMIT = Duration.ofMinutes(5);
  static final StoreAddress ADDRESS = StoreAddress.parse("s3://bucket/logs");

  /// The settings of a topic whose records leave the disks as soon as they are uploaded.
  static final Map<String, String> TIERED =
      Map.of(
          "remote.storage.enable",
          "true",
          "local.retention.bytes",
          "0",
          "internal.segment.bytes",
          "4000");

  final Simulation simulation = new Simulation(3);
  final SimulatedStore store = simulation.store(ADDRESS);
  final SimulatedHost host = simulation.host("client");
  SimulatedCluster cluster;
  private final Map<String, String> settings = new TreeMap<>();
  private int generation;

  /// A step of a test, on the client's host.
  interface Step<T> {
    T run(Client client) throws Exception;
  }

  /// A step without a result.
  interface Action {
    void run(Client client) throws Exception;
  }

  /// @param changes names and values of broker settings
  StoreCluster(int brokers, String... changes) {
    settings.put("remote.storage.url", ADDRESS.toString());
    settings.put("backup.interval.ms", "1000");
    settings.put("remote.log.manager.task.interval.ms", "1000");
    settings.put("remote.log.cache.bytes", "1048576");
    settings.put("offsets.topic.num.partitions", "2");
    settings.put("transaction.state.log.num.partitions", "2");
    settings.put("share.coordinator.state.topic.num.partitions", "1");
    settings.put("replica.lag.time.max.ms", "2000");
    settings.put("balancer.enable", "false");
    for (int i = 0; i < changes.length; i += 2) {
      settings.put(changes[i], changes[i + 1]);
    }
    cluster = start(brokers);
  }

  private SimulatedCluster start(int brokers) {
    SimulatedCluster started =
        new SimulatedCluster(
            simulation,
            brokers,
            brokers == 1 ? 0 : brokers,
            List.of(Path.of("/data" + generation++)),
            settings,
            SimulatedCluster.Seams.NONE);
    started.start(LIMIT);
    return started;
  }

  /// Cuts the power of all nodes, and starts a cluster with empty disks in their place.
  void replace(int brokers) {
    cluster.nodes().stream()
        .filter(node -> node.host().isUp())
        .forEach(SimulatedCluster.Node::crash);
    cluster.nodes().forEach(node -> node.host().restart());
    cluster = start(brokers);
  }

  /// Cuts the power of all nodes, and starts them again.
  void restart() {
    cluster.nodes().forEach(SimulatedCluster.Node::crash);

    cluster.nodes().forEach(SimulatedCluster.Node::restart);
  }

  /// Runs a step with a client that reads committed records.
  <T> T ask(Step<T> step) {
    List<T> result = new ArrayList<>();
    List<Exception> failure = new ArrayList<>();
    Tasks.Task task =
        host.tasks()
            .start(
                "step",
                () -> {
                  try (Client client = connect(true)) {
                    result.add(step.run(client));
                  } catch (Exception e) {
                    failure.add(e); // it would end the simulation
                  }
                });
    simulation.runUntil(task::isDone, LIMIT);
    if (!failure.isEmpty()) {
      throw new IllegalStateException(failure.getFirst().getMessage(), failure.getFirst());
    }
    return result.getFirst();
  }

  void run(Action action) {
    ask(
        client -> {
          action.run(client);
          return true;
        });
  }

  Client connect(boolean readsCommitted) {
    String bootstrap =
        cluster.addresses().stream().map(String::valueOf).collect(Collectors.joining(","));
    return Client.on(
        host,
        ClientSettings.of(bootstrap)
            .logEvents(false)
            .committedOnly(readsCommitted)
            .createTopics(false));
  }

  void create(String topic, int partitions, int replicas, Map<String, String> topicSettings) {
    run(
        client ->
            client
                .admin()
                .topics()
                .create(new NewTopic(topic, partitions, replicas, topicSettings)));
  }

  /// Changes settings of a topic, given as names and values.
  void set(String topic, String... changes) {
    Map<String, Optional<String>> values = new TreeMap<>();
    for (int i = 0; i < changes.length; i += 2) {
      values.put(changes[i], Optional.of(changes[i + 1]));
    }
    run(client -> client.admin().settings().change(SettingsOf.TOPIC, topic, values));
  }

  /// The values with the numbers from `from` up to `to`, of 200 bytes each.
  static List<String> values(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> "%-200d".formatted(i)).toList();
  }

  /// Writes these values to partition 0, a batch each.
  void write(String topic, int from, int to) {
    run(
        client ->
            values(from, to)
                .forEach(
                    value ->
                        client
                            .topic(topic)
                            .send(NewRecord.<String, String>of("key", value).withPartition(0))));
  }

  /// Reads the committed records of a topic.
  List<StoredRecord<String, String>> records(String topic) {
    return ask(
        client -> {
          List<StoredRecord<String, String>> all = new ArrayList<>();
          try (var records = client.topic(topic).read().untilEnd()) {
            records.forEach(all::add);
          }
          return all;
        });
  }

  List<@Nullable String> read(String topic) {
    return records(topic).stream().<@Nullable String>map(StoredRecord::value).toList();
  }

  PartitionArchive archive(String topic) {
    return cluster.image().archive().of(cluster.image().topic(topic).orElseThrow().id(), 0);
  }

  SimulatedCluster.Node leader(String topic) {
    return cluster.node(
        cluster.image().partition(new TopicPartition(topic, 0)).orElseThrow().leader());
  }

  /// The log of partition 0 on a node.
  PartitionLog log(SimulatedCluster.Node node, String topic) {
    return ReplicaBatches.find(node, new TopicPartition(topic, 0))
        .map(HostedPartition::log)
        .orElseThrow();
  }

  /// Waits until the leader has no record of partition 0 on its disk.
  void awaitCold(String topic) {
    await(
        () ->
            log(leader(topic), topic).logStartOffset() == log(leader(topic), topic).logEndOffset());
  }

  /// Waits until the backup restores all that has happened so far.
  void awaitBackup() {
    long nowMs = host.clock().wallMs();
    await(() -> cluster.image().archive().state().savedMs() > nowMs);
  }

  /// Restores the backup at the cluster's own address, with the offsets of groups.
  RestoreClusterResponse restore(long untilMs, String... topics) {
    return restore(Uuid.ZERO, untilMs, topics);
  }

  /// @param archive zero to leave the choice to the cluster
  RestoreClusterResponse restore(Uuid archive, long untilMs, String... topics) {
    return ask(
        client -> {
          BackupOperations backup = new ClusterOperations(client.cluster()).backup();
          RestoreClusterResponse response =
              backup.restore(
                  RestoreClusterRequest.builder()
                      .url(ADDRESS.toString())
                      .untilMs(untilMs)
                      .archiveId(archive)
                      .topics(List.of(topics))
                      .build());
          assertThat(backup.commit(response.offsets()).values()).allMatch(String::isEmpty);
          return response;
        });
  }

  /// Starts a copy of a cluster of one node, on another machine.
  SimulatedCluster startBeside(SimulatedCluster.Copy copy) {
    SimulatedCluster other =
        new SimulatedCluster(
            simulation, "copy", 1, 0, cluster.directories(), settings, SimulatedCluster.Seams.NONE);
    other.putBack(copy);
    other.node(1).restart();
    await(other::isWhole);
    return other;
  }

  /// Changes a setting for the nodes and clusters that start from now on.
  void editFiles(String name, String value) {
    settings.put(name, value);
    cluster.set(name, value);
  }

  void setForAll(String name, String value) {
    run(
        client ->
            client
                .admin()
                .settings()
                .change(SettingsOf.BROKER, "", Map.of(name, Optional.of(value))));
  }

  Uuid archiveId() {
    return cluster.image().archive().state().id();
  }

  List<String> skipLost() {
    return ask(
        client -> new ClusterOperations(client.cluster()).backup().skipLost(List.of(), false));
  }

  /// The objects that have this text in them.
  List<String> keysWith(String text) {
    return dataKeys().stream()
        .filter(key -> new String(store.read(key), StandardCharsets.ISO_8859_1).contains(text))
        .toList();
  }

  DescribeArchiveResponse status() {
    return ask(
        client -> new ClusterOperations(client.cluster()).backup().describe(LIMIT).orElseThrow());
  }

  /// The keys with records.
  List<String> dataKeys() {
    return store.keys().stream().filter(key -> key.startsWith("data/")).toList();
  }

  /// Whether any object of the store has this text in it.
  boolean storeHas(String text) {
    return !keysWith(text).isEmpty();
  }

  /// Looks ten times a second, since the conditions of these tests are costly.
  void await(BooleanSupplier condition) {
    for (long end = simulation.nanos() + LIMIT.toNanos();
        !condition.getAsBoolean();
        pass(Duration.ofMillis(100))) {
      assertThat(simulation.nanos()).as("the time until the condition holds").isLessThan(end);
    }
  }

  void pass(Duration duration) {
    simulation.runFor(duration);
  }

  @Override
  public void close() {
    simulation.close();
  }
}

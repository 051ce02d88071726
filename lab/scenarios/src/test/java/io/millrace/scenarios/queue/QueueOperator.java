package io.millrace.scenarios.queue;

import io.millrace.broker.fixture.ProductClients;
import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.checker.queue.Message;
import io.millrace.checker.queue.Place;
import io.millrace.checker.queue.Request;
import io.millrace.client.Client;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.record.StoredRecord;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Deadline;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.RedriveOutcome;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeShareGroupOffsetsRequest;
import io.millrace.protocol.message.DescribeShareGroupOffsetsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.RedriveRecordsRequest;
import io.millrace.protocol.message.RedriveRecordsResponse;
import io.millrace.scenarios.queue.QueueSetup.Feature;
import io.millrace.simulator.SimulatedHost;
import io.millrace.workloads.Calls;
import io.millrace.workloads.ProductReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The operator of a simulated queue: sets it up, redrives records, and reads everything in the
/// end.
final class QueueOperator {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final SimulatedHost host;
  private final SimulatedCluster cluster;
  private final QueueSetup setup;
  private final QueueWitness witness;
  private final ConnectionPool pool;

  QueueOperator(
      SimulatedHost host, SimulatedCluster cluster, QueueSetup setup, QueueWitness witness) {
    this.host = host;
    this.cluster = cluster;
    this.setup = setup;
    this.witness = witness;
    this.pool = new ConnectionPool(host, host.name(), 1 << 20);
  }

  private Client connect() {
    return new ProductClients(cluster.addresses()).connect(host, setup.has(Feature.READ_COMMITTED));
  }

  private ApiMessage call(int broker, ApiKey api, ApiMessage request) throws IOException {
    return pool.call(
        cluster.node(broker).address(),
        api,
        api.highestStableVersion(),
        request,
        host.clock().deadlineIn(TIMEOUT));
  }

  private static List<TopicPartition> partitionsOf(String topic) {
    return IntStream.range(0, QueueSetup.PARTITIONS)
        .mapToObj(index -> new TopicPartition(topic, index))
        .toList();
  }

  private Uuid topicId() {
    return cluster.image().topic(QueueSetup.TOPIC).orElseThrow().id();
  }

  private int leaderOf(int partition) {
    return cluster
        .image()
        .partition(new TopicPartition(QueueSetup.TOPIC, partition))
        .orElseThrow()
        .leader();
  }

  /// Sets the group's settings before it creates the topics, so that a leader knows them.
  void create() {
    Map<String, Optional<String>> settings = new TreeMap<>();
    setup.groupSettings().forEach((name, value) -> settings.put(name, Optional.of(value)));
    try (Client client = connect()) {
      create(
          client,
          NewTopic.of(QueueSetup.DEAD_LETTER_TOPIC)
              .with("errors.deadletterqueue.group.enable", "true"));
      Calls.patiently(
          () -> {
            client.admin().settings().change(SettingsOf.GROUP, QueueSetup.GROUP, settings);
            return true;
          });
      create(client, NewTopic.of(QueueSetup.TOPIC));
    }
  }

  private static void create(Client client, NewTopic topic) {
    try {
      Calls.patiently(
          () -> {
            client.admin().topics().create(topic.withPartitions(QueueSetup.PARTITIONS));
            return true;
          });
    } catch (ClientException.Refused e) {
      // The client repeats a request whose controller has changed.
      if (e.code() != ErrorCode.TOPIC_ALREADY_EXISTS) {
        throw e;
      }
    }
  }

  /// Redrives random offsets, whatever has become of them.
  void redrive(BooleanSupplier stopped) throws InterruptedException {
    for (int bound = 10; !stopped.getAsBoolean(); bound += 4) {
      host.clock().sleep(Duration.ofMillis(host.entropy().nextInt(1_500)));
      int partition = host.entropy().nextInt(QueueSetup.PARTITIONS);
      List<Long> offsets = new ArrayList<>();
      for (int i = host.entropy().nextInt(5); i >= 0; i--) {
        offsets.add((long) host.entropy().nextInt(bound));
      }
      if (leaderOf(partition) > 0) {
        redrive(leaderOf(partition), partition, offsets);
      }
    }
  }

  private void redrive(int broker, int partition, List<Long> offsets) {
    long startNanos = witness.nanos();
    Request request = new Request(startNanos);
    List<Byte> outcomes = List.of();
    try {
      var response =
          (RedriveRecordsResponse)
              call(
                  broker,
                  ApiKey.REDRIVE_RECORDS,
                  RedriveRecordsRequest.builder()
                      .groupId(QueueSetup.GROUP)
                      .topicId(topicId())
                      .partitionIndex(partition)
                      .offsets(offsets)
                      .build());
      if (response.errorCode() == ErrorCode.NONE.code()) {
        request.succeed(witness.since(startNanos, broker));
        outcomes = response.outcomes();
      }
    } catch (IOException e) {
      // The outcome is unknown.
    }
    for (int i = 0; i < offsets.size(); i++) {
      if (outcomes.isEmpty() || outcomes.get(i) == RedriveOutcome.REDRIVEN.code()) {
        witness.history.redriven(new Place(partition, offsets.get(i)), request);
      }
    }
  }

  /// Waits until the group has finished all records, or for `limit`, and records its lag.
  void awaitFinished(Duration limit) throws InterruptedException {
    Map<TopicPartition, Long> ends;
    try (Client client = connect()) {
      ends = ProductReader.awaitStable(client, host, partitionsOf(QueueSetup.TOPIC));
    }
    Deadline deadline = host.clock().deadlineIn(limit);
    for (TopicPartition partition : partitionsOf(QueueSetup.TOPIC)) {
      long end = Objects.requireNonNull(ends.get(partition));
      long lag = lag(partition.partition(), end);
      while (lag != 0 && !host.clock().isPast(deadline)) {
        host.clock().sleep(PAUSE);
        lag = lag(partition.partition(), end);
      }
      witness.history.finalLag(partition.partition(), lag);
    }
  }

  /// Returns -1 if the lag is unknown.
  private long lag(int partition, long end) {
    var topic =
        new DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestTopic(
            QueueSetup.TOPIC, List.of(partition), List.of());
    var group =
        new DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup(
            QueueSetup.GROUP, List.of(topic), List.of());
    try {
      var response =
          (DescribeShareGroupOffsetsResponse)
              call(
                  1 + host.entropy().nextInt(cluster.nodes().size()),
                  ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS,
                  new DescribeShareGroupOffsetsRequest(List.of(group), List.of()));
      return response.groups().getFirst().topics().stream()
          .flatMap(each -> each.partitions().stream())
          // A new leader's high watermark may be too low.
          .mapToLong(each -> each.lag() == 0 && each.startOffset() < end ? -1 : each.lag())
          .findFirst()
          .orElse(-1);
    } catch (IOException e) {
      return -1;
    }
  }

  /// Reads the topic and its dead letters into the history.
  void readAll() throws InterruptedException {
    try (Client client = connect()) {
      read(
          client,
          QueueSetup.TOPIC,
          record ->
              witness.history.stored(
                  new Place(record.partition(), record.offset()), message(record)));
      read(
          client,
          QueueSetup.DEAD_LETTER_TOPIC,
          record -> witness.history.deadLetter(message(record), record.timeMs()));
    }
  }

  private void read(Client client, String topic, Consumer<StoredRecord<byte[], byte[]>> reader)
      throws InterruptedException {
    Map<TopicPartition, Long> starts = new TreeMap<>();
    partitionsOf(topic).forEach(partition -> starts.put(partition, 0L));
    try (RecordStream records =
        client.stream(starts, ProductReader.awaitStable(client, host, partitionsOf(topic)))) {
      while (!records.isAtEnd()) {
        Optional.ofNullable(records.next(client.in(PAUSE))).ifPresent(reader);
      }
    }
  }

  private static Message message(StoredRecord<byte[], byte[]> record) {
    Map<String, String> headers = new TreeMap<>();
    record.headers().forEach(header -> headers.put(header.name(), String.valueOf(header.text())));
    return new Message(text(record.key()), text(record.value()), headers);
  }

  private static @Nullable String text(byte @Nullable [] bytes) {
    return bytes == null ? null : new String(bytes, StandardCharsets.UTF_8);
  }
}

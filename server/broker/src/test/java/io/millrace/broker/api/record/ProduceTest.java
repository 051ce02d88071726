package io.millrace.broker.api.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.Requests;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.protocol.record.Compression;
import io.millrace.protocol.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Valid records in all versions and with all `acks` values.
@Timeout(300)
final class ProduceTest {
  @TempDir static Path directory;
  private static InProcessBroker broker;
  private static BrokerClient client;

  @BeforeAll
  static void start() throws Exception {
    broker = InProcessBroker.start(directory, "num.partitions", "2");
    client = broker.connect();
  }

  @AfterAll
  static void stop() throws Exception {
    client.close();
    broker.close();
  }

  static Stream<Arguments> versionsAndAcks() {
    return IntStream.rangeClosed(3, 13)
        .boxed()
        .flatMap(version -> Stream.of(1, -1).map(acks -> Arguments.of(version, acks)));
  }

  @ParameterizedTest(name = "version {0}, acks={1}")
  @MethodSource("versionsAndAcks")
  void recordsAreAppendedAndAnsweredWithTheirOffset(int version, int acks) throws Exception {
    String topic = "acks" + acks + "-" + version;
    Uuid id = client.create(topic);
    for (int i = 0; i < 3; i++) {
      ProduceResponse.PartitionProduceResponse answer =
          produce(version, topic, id, 1, acks, Batches.of("a" + i, "b" + i));
      assertThat(answer.errorCode()).isZero();
      assertThat(answer.index()).isEqualTo(1);
      assertThat(answer.baseOffset()).isEqualTo(2L * i);
      assertThat(answer.logAppendTimeMs()).isEqualTo(-1);
      if (version >= 5) {
        assertThat(answer.logStartOffset()).isZero();
      }
    }
    if (acks == -1) {
      assertThat(client.readAll(topic, 1)).containsExactly("a0", "b0", "a1", "b1", "a2", "b2");
    }
    assertThat(client.logEndOffset(topic, 1)).isEqualTo(6);
    assertThat(client.logEndOffset(topic, 0)).isZero();
  }

  private static ProduceResponse.PartitionProduceResponse produce(
      int version, String topic, Uuid id, int partition, int acks, ByteBuffer batch)
      throws Exception {
    ProduceResponse response =
        client.call(
            ProduceResponse.class,
            ApiKey.PRODUCE,
            version,
            Requests.produce(topic, id, partition, acks, batch));
    return response.responses().getFirst().partitionResponses().getFirst();
  }

  /// With acks=0 there is no response; the next response belongs to the next request.
  @ParameterizedTest(name = "version {0}")
  @ValueSource(ints = {3, 8, 9, 13})
  void withoutAcksThereIsNoAnswer(int version) throws Exception {
    String topic = "silent" + version;
    Uuid id = client.create(topic);
    for (int i = 0; i < 20; i++) {
      client
          .wire()
          .send(
              ApiKey.PRODUCE, version, Requests.produce(topic, id, 0, 0, Batches.of("quiet" + i)));
    }
    assertThat(client.append(topic, 0, Batches.of("loud"))).isEqualTo(20);
    assertThat(client.readAll(topic, 0)).hasSize(21).endsWith("quiet19", "loud");
  }

  /// An error closes the connection, so that the client notices.
  @Test
  void withoutAcksAnUnknownTopicClosesTheConnection() throws Exception {
    try (BrokerClient other = broker.connect()) {
      other
          .wire()
          .send(ApiKey.PRODUCE, 9, Requests.produce("nowhere", Uuid.ZERO, 0, 0, Batches.of("x")));
      assertThat(other.wire().isClosedByBroker()).isTrue();
    }
  }

  @Test
  void whatIsWrongWithOnePartitionDoesNotConcernAnother() throws Exception {
    Uuid id = client.create("mixed");
    ProduceRequest request =
        ProduceRequest.builder()
            .acks((short) -1)
            .timeoutMs(1000)
            .topicData(
                List.of(
                    topic("mixed", id, partition(0, Batches.of("good")), partition(7, bad())),
                    topic("nowhere", new Uuid(1, 2), partition(0, Batches.of("lost"))),
                    topic("mixed", id, partition(1, bad()))))
            .build();
    ProduceResponse response = client.call(ProduceResponse.class, ApiKey.PRODUCE, 12, request);
    assertThat(
            response.responses().stream()
                .flatMap(topic -> topic.partitionResponses().stream())
                .map(answer -> BrokerClient.error(answer.errorCode())))
        .containsExactly(
            ErrorCode.NONE,
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
            ErrorCode.CORRUPT_MESSAGE);
    assertThat(client.readAll("mixed", 0)).containsExactly("good");
    assertThat(client.logEndOffset("mixed", 1)).isZero();
  }

  private static ProduceRequest.TopicProduceData topic(
      String name, Uuid id, ProduceRequest.PartitionProduceData... partitions) {
    return ProduceRequest.TopicProduceData.builder()
        .name(name)
        .topicId(id)
        .partitionData(List.of(partitions))
        .build();
  }

  private static ProduceRequest.PartitionProduceData partition(int index, ByteBuffer batch) {
    return ProduceRequest.PartitionProduceData.builder()
        .index(index)
        .records(new RecordData.Buffer(batch))
        .build();
  }

  private static ByteBuffer bad() {
    return Batches.of("bad").putInt(Batches.CRC, 0);
  }

  @Test
  void anUnknownTopicIdIsTold() throws Exception {
    assertThat(
            BrokerClient.error(produce(13, "", new Uuid(7, 7), 0, -1, Batches.of("x")).errorCode()))
        .isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID);
  }

  @Test
  void zstdNeedsANewerClient() throws Exception {
    Uuid id = client.create("zstd");
    ByteBuffer batch = Batches.compressed(Compression.ZSTD, "tight");
    assertThat(BrokerClient.error(produce(6, "zstd", id, 0, -1, batch.duplicate()).errorCode()))
        .isEqualTo(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE);
    assertThat(produce(7, "zstd", id, 0, -1, batch.duplicate()).errorCode()).isZero();
  }

  /// The batch is larger than a connection's initial buffers, and larger than one read.
  @ParameterizedTest(name = "a record of {0} bytes")
  @ValueSource(ints = {0, 1, 8_000, 16_384, 70_000, 300_000, 1_000_000})
  void recordsOfAllSizesComeBack(int size) throws Exception {
    String topic = "size" + size;
    client.create(topic);
    String value = "x".repeat(size);
    client.append(topic, 0, Batches.of(value));
    assertThat(Batches.values(client.fetch(topic, 0, 0).records())).containsExactly(value);
  }

  /// Acknowledged records survive a restart.
  @Test
  void recordsOutliveTheBroker(@TempDir Path own) throws Exception {
    for (int start = 0; start < 3; start++) {
      try (InProcessBroker restarted = InProcessBroker.start(own);
          BrokerClient local = restarted.connect()) {
        local.create("kept");
        assertThat(local.append("kept", 0, Batches.of("v" + start))).isEqualTo(start);
        assertThat(local.readAll("kept", 0)).hasSize(start + 1).endsWith("v" + start);
      }
    }
  }

  @Test
  void noMoreReplicasHaveToBeInSyncThanThereAre(@TempDir Path own) throws Exception {
    try (InProcessBroker strict = InProcessBroker.start(own, "min.insync.replicas", "2");
        BrokerClient local = strict.connect()) {
      local.create("strict");
      assertThat(local.produce("strict", 0, -1, Batches.of("x")).errorCode()).isZero();
      assertThat(local.produce("strict", 0, 1, Batches.of("x")).errorCode()).isZero();
    }
  }

  /// Clients retry after this error.
  @Test
  void recordsAreRefusedWhileTheDiskHasLittleRoom(@TempDir Path own) throws Exception {
    try (InProcessBroker restarted = InProcessBroker.start(own);
        BrokerClient local = restarted.connect()) {
      local.create("old");
      local.append("old", 0, Batches.of("x"));
    }
    String everything = Long.toString(Long.MAX_VALUE / 4);
    try (InProcessBroker full = InProcessBroker.start(own, "disk.reserve.bytes", everything);
        BrokerClient local = full.connect()) {
      ProduceResponse.PartitionProduceResponse answer =
          local.produce("old", 0, -1, Batches.of("y"));
      assertThat(answer.errorCode()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR.code());
      assertThat(answer.errorMessage())
          .startsWith(own + " has ")
          .contains("disk.reserve.bytes", "delete topics or records");
      ProduceResponse old =
          local.call(
              ProduceResponse.class,
              ApiKey.PRODUCE,
              3,
              Requests.produce("old", Uuid.ZERO, 0, -1, Batches.of("y")));
      assertThat(old.responses().getFirst().partitionResponses().getFirst().errorCode())
          .as("what clients of version 3 know")
          .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
      assertThat(local.readAll("old", 0)).containsExactly("x");
      local.create("new");
      assertThat(local.newProducerId()).isNotNegative();
    }
  }

  /// A batch may compress more than a thousandfold, and hold a record that is larger than the heap.
  @ParameterizedTest
  @EnumSource(
      value = Compression.class,
      names = {"GZIP", "ZSTD"})
  @Tag("slow")
  void whatCompressesAThousandfoldIsStored(Compression codec) throws Exception {
    String topic = "dense-" + codec.configName();
    client.create(topic);
    ByteBuffer dense =
        new RecordBatchBuilder()
            .compression(codec)
            .append(System.currentTimeMillis(), null, new byte[100 << 20])
            .build();
    assertThat(dense.remaining()).isLessThan((100 << 20) / 1000);
    client.append(topic, 0, dense);
    assertThat(client.logEndOffset(topic, 0)).isEqualTo(1);
  }

  @Test
  void timesBefore1970AreStored() throws Exception {
    client.create("history");
    client.append("history", 0, Batches.at(-14_182_940_000L, "moon"));
    client.append("history", 0, Batches.at(-2, "new year's eve"));
    assertThat(client.readAll("history", 0)).containsExactly("moon", "new year's eve");
  }

  /// KIP-467: the producer drops the bad records and resends the others.
  @Test
  void onlyBadRecordsAreBlamed() throws Exception {
    CreateTopicsRequest.CreatableTopicConfig compact =
        CreateTopicsRequest.CreatableTopicConfig.builder()
            .name("cleanup.policy")
            .value("compact")
            .build();
    CreateTopicsRequest.CreatableTopic topic =
        CreateTopicsRequest.CreatableTopic.builder()
            .name("compacted")
            .numPartitions(1)
            .replicationFactor((short) 1)
            .configs(List.of(compact))
            .build();
    client.call(
        CreateTopicsResponse.class,
        ApiKey.CREATE_TOPICS,
        7,
        CreateTopicsRequest.builder().topics(List.of(topic)).timeoutMs(10_000).build());
    long now = System.currentTimeMillis();
    ByteBuffer batch =
        new RecordBatchBuilder()
            .append(now, new byte[1], new byte[1])
            .append(now, null, new byte[1])
            .append(now, new byte[1], new byte[1])
            .append(now, null, new byte[1])
            .build();
    ProduceResponse.PartitionProduceResponse answer = client.produce("compacted", 0, batch);
    assertThat(BrokerClient.error(answer.errorCode())).isEqualTo(ErrorCode.INVALID_RECORD);
    assertThat(answer.recordErrors())
        .extracting(ProduceResponse.BatchIndexAndErrorMessage::batchIndex)
        .containsExactly(1, 3);
    assertThat(answer.recordErrors().getFirst().batchIndexErrorMessage()).contains("no key");
  }
}

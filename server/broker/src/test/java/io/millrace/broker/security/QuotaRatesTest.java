package io.millrace.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.BrokerServer;
import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.NodeFeatures;
import io.millrace.broker.fixture.Requests;
import io.millrace.host.Net;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AlterClientQuotasRequest;
import io.millrace.protocol.message.AlterClientQuotasResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ApiVersionsResponse;
import io.millrace.protocol.message.CreatePartitionsRequest;
import io.millrace.protocol.message.CreatePartitionsResponse;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.message.DeleteTopicsRequest;
import io.millrace.protocol.message.DeleteTopicsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients that run at full speed for a simulated minute, and ignore throttle times. Each quota
/// holds within 20 %, whatever the size of the requests and the number of connections.
@Timeout(300)
final class QuotaRatesTest {
  private static final Net.Endpoint ADDRESS = new Net.Endpoint("server", 9092);
  private static final int PARTITIONS = 3;
  private static final int BYTE_RATE = 10_000;

  private final Simulation simulation = new Simulation(5);
  private final SimulatedHost server = simulation.host("server");
  private final SimulatedHost client = simulation.host("client");
  private long taken;
  private int throttled;
  private int names;

  private interface Step {
    void run(BrokerClient connection) throws IOException, InterruptedException;
  }

  @BeforeEach
  void start() {
    var settings =
        InProcessBroker.settings(
            "num.partitions",
            "" + PARTITIONS,
            "log.message.timestamp.after.max.ms",
            "" + Long.MAX_VALUE);
    simulation.run(
        server,
        "start",
        () ->
            new BrokerServer(
                    server,
                    InProcessBroker.config("server", 9092, Path.of("/data"), settings),
                    NodeFeatures.OF_MODULE)
                .start());
    once(connection -> connection.create("t"));
  }

  @AfterEach
  void close() {
    simulation.close();
  }

  @ParameterizedTest
  @CsvSource({
    "1000, 1, false",
    "100000, 1, false",
    "50000, 10, false",
    "50000, 1, true",
    "5000, 40, true"
  })
  void producers(int bytes, int connections, boolean reconnects) {
    limit("client-id", "test", "producer_byte_rate", BYTE_RATE);
    forAMinute(
        connections,
        reconnects,
        connection -> {
          ProduceRequest request = Requests.produce("t", Uuid.ZERO, 0, -1, Batches.sized(bytes));
          ProduceResponse response =
              connection.call(ProduceResponse.class, ApiKey.PRODUCE, 12, request);
          note(
              response.responses().getFirst().partitionResponses().getFirst().errorCode() == 0
                  ? bytes
                  : 0,
              response.throttleTimeMs());
        });
    assertHeld(BYTE_RATE);
  }

  @ParameterizedTest
  @CsvSource({
    "500, 1, false",
    "100000, 1, false",
    "2000, 30, false",
    "50000, 10, false",
    "2000, 1, true"
  })
  void consumers(int batchBytes, int connections, boolean reconnects) {
    once(
        connection -> {
          for (int i = 0; i < Math.max(PARTITIONS, 100_000 / batchBytes); i++) {
            connection.append("t", i % PARTITIONS, Batches.sized(batchBytes));
          }
        });
    limit("user", "ANONYMOUS", "consumer_byte_rate", BYTE_RATE);
    FetchRequest request =
        Requests.fetch(
                Requests.topic(
                    "t",
                    Uuid.ZERO,
                    Requests.partition(0, 0),
                    Requests.partition(1, 0),
                    Requests.partition(2, 0)))
            .minBytes(1 << 20)
            .maxWaitMs(500)
            .build();
    forAMinute(
        connections,
        reconnects,
        connection -> {
          FetchResponse response = connection.call(FetchResponse.class, ApiKey.FETCH, 12, request);
          note(
              response.responses().getFirst().partitions().stream()
                  .mapToInt(each -> Batches.size(each.records()))
                  .sum(),
              response.throttleTimeMs());
        });
    assertHeld(BYTE_RATE);
  }

  /// Each batch uses so many seconds of quota that few are served in a minute.
  @ParameterizedTest
  @CsvSource({"30000, 3, 500", "30000, 6, 500", "18000, 12, 500", "100000, 3, 0", "9000, 30, 0"})
  void consumersOfOneQuotaTakeTurns(int batchBytes, int consumers, int maxWaitMs) {
    once(connection -> connection.append("t", 0, Batches.sized(batchBytes)));
    limit("user", "ANONYMOUS", "consumer_byte_rate", BYTE_RATE);
    FetchRequest request =
        Requests.fetch(Requests.topic("t", Uuid.ZERO, Requests.partition(0, 0)))
            .maxWaitMs(maxWaitMs)
            .build();
    IdentityHashMap<BrokerClient, Integer> batches = new IdentityHashMap<>();
    forAMinute(
        consumers,
        false,
        connection -> {
          FetchResponse response = connection.call(FetchResponse.class, ApiKey.FETCH, 12, request);
          int bytes =
              Batches.size(response.responses().getFirst().partitions().getFirst().records());
          batches.merge(connection, bytes > 0 ? 1 : 0, Integer::sum);
          note(bytes, response.throttleTimeMs());
        });
    assertHeld(BYTE_RATE);
    int fair = 60 * BYTE_RATE / batchBytes / consumers;
    assertThat(batches.values())
        .hasSize(consumers)
        .allSatisfy(count -> assertThat(count).isBetween(Math.max(1, fair - 1), fair + 2));
  }

  @ParameterizedTest
  @CsvSource({"7, 1, false", "7, 200, false", "7, 200, true", "4, 1, false", "4, 2, true"})
  @Tag("slow")
  void topicsOfTheDefaultSize(int version, int topics, boolean reconnects) {
    limit("client-id", "test", "controller_mutation_rate", 2);
    forAMinute(
        2,
        reconnects,
        connection -> {
          CreateTopicsResponse response =
              create(
                  connection,
                  version,
                  IntStream.range(0, topics).mapToObj(_ -> topic("t" + names++, -1)).toList());
          assertThat(response.topics()).hasSize(topics);
          note(
              PARTITIONS * response.topics().stream().filter(each -> each.errorCode() == 0).count(),
              response.throttleTimeMs());
        });
    assertHeld(2);
  }

  @Test
  void topicsThatAreCreatedOnFirstUse() {
    limit("client-id", "test", "controller_mutation_rate", 2);
    forAMinute(
        1,
        false,
        connection -> {
          MetadataResponse response =
              connection.metadata(
                  IntStream.range(0, 100).mapToObj(i -> "auto" + i).toArray(String[]::new));
          taken = response.topics().stream().mapToInt(each -> each.partitions().size()).sum();
          client.clock().sleep(Duration.ofMillis(500));
        });
    assertThat(taken).isBetween(96L, 144L);
  }

  @Test
  void whatIsNotCreatedIsNotCharged() {
    limit("client-id", "test", "controller_mutation_rate", 1);
    once(
        connection -> {
          CreatableTopic impossible =
              topic("wide", 500).toBuilder().replicationFactor((short) 9).build();
          assertThat(create(connection, 7, List.of(impossible)).topics().getFirst().errorCode())
              .isEqualTo(ErrorCode.INVALID_REPLICATION_FACTOR.code());
          CreateTopicsResponse response =
              create(connection, 7, List.of(topic("a", 30), topic("t", 500), topic("b", 1)));
          assertThat(
                  response.topics().stream()
                      .map(each -> each.name() + " " + ErrorCode.forCode(each.errorCode())))
              .containsExactlyInAnyOrder(
                  "a NONE", "t TOPIC_ALREADY_EXISTS", "b THROTTLING_QUOTA_EXCEEDED");
          assertThat(response.throttleTimeMs()).isBetween(23_000, 24_000);
        });
  }

  @Test
  void deletedAndAddedPartitionsCountTopicByTopic() {
    once(connection -> create(connection, 7, List.of(topic("a", 20), topic("b", 20))));
    limit("client-id", "test", "controller_mutation_rate", 1);
    once(
        connection -> {
          var grow =
              Stream.of("a", "b")
                  .map(
                      name ->
                          CreatePartitionsRequest.CreatePartitionsTopic.builder()
                              .name(name)
                              .count(30)
                              .assignments(null)
                              .build())
                  .toList();
          assertThat(
                  connection
                      .call(
                          CreatePartitionsResponse.class,
                          ApiKey.CREATE_PARTITIONS,
                          3,
                          CreatePartitionsRequest.builder().topics(grow).build())
                      .results())
              .extracting(each -> ErrorCode.forCode(each.errorCode()))
              .containsExactly(ErrorCode.NONE, ErrorCode.THROTTLING_QUOTA_EXCEEDED);
          assertThat(
                  connection
                      .call(
                          DeleteTopicsResponse.class,
                          ApiKey.DELETE_TOPICS,
                          5,
                          DeleteTopicsRequest.builder().topicNames(List.of("a", "b")).build())
                      .responses())
              .extracting(each -> ErrorCode.forCode(each.errorCode()))
              .containsExactly(ErrorCode.NONE, ErrorCode.THROTTLING_QUOTA_EXCEEDED);
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 200})
  void connections(int atOnce) {
    limit("ip", "client", "connection_creation_rate", 5);
    forAMinute(
        atOnce,
        true,
        connection -> {
          connection.call(
              ApiVersionsResponse.class, ApiKey.API_VERSIONS, 3, Requests.apiVersions());
          taken++;
        });
    assertThat(taken).isBetween(240L, 360L);
  }

  private static CreatableTopic topic(String name, int partitions) {
    return CreatableTopic.builder()
        .name(name)
        .numPartitions(partitions)
        .replicationFactor((short) -1)
        .build();
  }

  private static CreateTopicsResponse create(
      BrokerClient connection, int version, List<CreatableTopic> topics) throws IOException {
    return connection.call(
        CreateTopicsResponse.class,
        ApiKey.CREATE_TOPICS,
        version,
        CreateTopicsRequest.builder().topics(topics).build());
  }

  private void note(long amount, int throttleTimeMs) {
    taken += amount;
    throttled += throttleTimeMs > 0 ? 1 : 0;
  }

  private void assertHeld(int perSecond) {
    assertThat(taken).isBetween(48L * perSecond, 72L * perSecond);
    assertThat(throttled).isPositive();
  }

  private void limit(String type, String name, String key, double value) {
    var entry =
        AlterClientQuotasRequest.EntryData.builder()
            .entity(
                List.of(
                    AlterClientQuotasRequest.EntityData.builder()
                        .entityType(type)
                        .entityName(name)
                        .build()))
            .ops(List.of(AlterClientQuotasRequest.OpData.builder().key(key).value(value).build()))
            .build();
    var request = AlterClientQuotasRequest.builder().entries(List.of(entry)).build();
    once(
        connection ->
            BrokerClient.check(
                connection
                    .call(AlterClientQuotasResponse.class, ApiKey.ALTER_CLIENT_QUOTAS, 1, request)
                    .entries()
                    .getFirst()
                    .errorCode()));
  }

  private void once(Step step) {
    simulation.run(
        client,
        "once",
        () -> {
          try (BrokerClient connection = new BrokerClient(client, ADDRESS)) {
            step.run(connection);
          }
        });
  }

  private void forAMinute(int connections, boolean reconnects, Step step) {
    for (int i = 0; i < connections; i++) {
      client
          .tasks()
          .start(
              "client " + i,
              () -> {
                while (true) {
                  try (BrokerClient connection = new BrokerClient(client, ADDRESS)) {
                    do {
                      step.run(connection);
                    } while (!reconnects);
                    client.clock().sleep(Duration.ofMillis(50));
                  } catch (IOException refused) {
                    client.clock().sleep(Duration.ofSeconds(2));
                  }
                }
              });
    }
    simulation.runFor(Duration.ofMinutes(1));
  }
}

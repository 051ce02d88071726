package io.millrace.cli;

import io.millrace.connection.ApiConnection;
import io.millrace.connection.ConnectionPool;
import io.millrace.connection.SupportedVersions;
import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.InitProducerIdRequest;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.record.RecordBatchBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A short server run that trains the AOT cache with the classes of a start and the hot methods. A
/// client in the same process produces and consumes. Then a cluster node starts, to load the
/// consensus engine too. Started by `bin/millrace aot-cache`.
final class Training {
  private static final String TOPIC = "training";
  private static final int CONNECT_ATTEMPTS = 200;
  private static final Duration CONNECT_PAUSE = Duration.ofMillis(50);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_RESPONSE = 16 << 20;
  private static final int METADATA_ATTEMPTS = 100;
  private static final int ROUNDS = 300;

  private final Clock clock;
  private final ApiConnection connection;

  private Training(Clock clock, ApiConnection connection) {
    this.clock = clock;
    this.connection = connection;
  }

  /// Argument: a data directory that does not exist yet. Exits with 0 even if the client fails: a
  /// cache trained without requests is better than none.
  public static void main(String[] args) throws Exception {
    Host host = new JdkHost((task, failure) -> failure.printStackTrace());
    try (ConnectionPool pool = new ConnectionPool(host, "training", MAX_RESPONSE)) {
      int port = freePort();
      launch(args[0], "listeners=PLAINTEXT://127.0.0.1:" + port);
      new Training(host.clock(), connect(host, pool, port)).run();
      startVoter(host, pool, args[0] + "-voter");
    } catch (IOException | RuntimeException e) {
      System.err.println("The requests of the training run failed: " + e);
    }
    System.exit(Millrace.OK); // the shutdown hook stops the server
  }

  private static void launch(String data, String... settings) {
    List<String> command =
        new ArrayList<>(
            List.of("server", "--data", data, "--set", "http.listeners=http://127.0.0.1:0"));
    for (String setting : settings) {
      command.addAll(List.of("--set", setting));
    }
    Thread.ofPlatform().daemon().start(() -> System.exit(Millrace.run(command)));
  }

  /// Returns when the node serves clients.
  private static void startVoter(Host host, ConnectionPool pool, String data)
      throws IOException, InterruptedException {
    int port = freePort();
    String controller = "127.0.0.1:" + freePort();
    launch(
        data,
        "listeners=PLAINTEXT://127.0.0.1:" + port + ",CONTROLLER://" + controller,
        "controller.quorum.voters=1@" + controller);
    new Training(host.clock(), connect(host, pool, port))
        .ask(ApiKey.METADATA, 13, MetadataRequest.builder().topics(null).build());
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private static ApiConnection connect(Host host, ConnectionPool pool, int port)
      throws IOException, InterruptedException {
    Net.Endpoint server = new Net.Endpoint("127.0.0.1", port);
    for (int attempt = 1; ; attempt++) {
      try {
        return pool.connect(server, host.clock().deadlineIn(TIMEOUT));
      } catch (IOException e) {
        if (attempt == CONNECT_ATTEMPTS) {
          throw e;
        }
        host.clock().sleep(CONNECT_PAUSE);
      }
    }
  }

  private ApiMessage ask(ApiKey api, int version, ApiMessage request) throws IOException {
    return connection.call(api, (short) version, request, clock.deadlineIn(TIMEOUT));
  }

  private void run() throws IOException {
    SupportedVersions.of(connection, clock.deadlineIn(TIMEOUT));
    Uuid topicId = awaitTopic();
    ask(ApiKey.INIT_PRODUCER_ID, 5, InitProducerIdRequest.builder().transactionalId(null).build());
    for (int round = 0; round < ROUNDS; round++) {
      ask(ApiKey.PRODUCE, 13, produce(topicId));
      ask(ApiKey.FETCH, 17, fetch(topicId, round));
    }
  }

  /// Asks for the topic, which makes the broker create it, until it has a leader.
  private Uuid awaitTopic() throws IOException {
    ApiMessage request =
        MetadataRequest.builder()
            .topics(List.of(MetadataRequest.MetadataRequestTopic.builder().name(TOPIC).build()))
            .allowAutoTopicCreation(true)
            .build();
    for (int attempt = 0; attempt < METADATA_ATTEMPTS; attempt++) {
      MetadataResponse response = (MetadataResponse) ask(ApiKey.METADATA, 13, request);
      MetadataResponse.MetadataResponseTopic topic = response.topics().getFirst();
      if (topic.errorCode() == 0 && topic.partitions().getFirst().leaderId() >= 0) {
        return topic.topicId();
      }
    }
    throw new IOException("topic " + TOPIC + " did not get a leader");
  }

  private static ApiMessage produce(Uuid topicId) {
    byte[] value = "a value of some length, for good measure".getBytes(StandardCharsets.US_ASCII);
    RecordData records =
        new RecordData.Buffer(
            new RecordBatchBuilder().append(System.currentTimeMillis(), null, value).build());
    return ProduceRequest.builder()
        .acks((short) -1)
        .timeoutMs(10_000)
        .topicData(
            List.of(
                ProduceRequest.TopicProduceData.builder()
                    .topicId(topicId)
                    .partitionData(
                        List.of(
                            ProduceRequest.PartitionProduceData.builder()
                                .index(0)
                                .records(records)
                                .build()))
                    .build()))
        .build();
  }

  private static ApiMessage fetch(Uuid topicId, long offset) {
    return FetchRequest.builder()
        .maxWaitMs(100)
        .minBytes(1)
        .maxBytes(1 << 20)
        .sessionEpoch(-1)
        .topics(
            List.of(
                FetchRequest.FetchTopic.builder()
                    .topicId(topicId)
                    .partitions(
                        List.of(
                            FetchRequest.FetchPartition.builder()
                                .partition(0)
                                .fetchOffset(offset)
                                .partitionMaxBytes(1 << 20)
                                .build()))
                    .build()))
        .build();
  }
}

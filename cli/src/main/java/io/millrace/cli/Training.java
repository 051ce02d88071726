package io.millrace.cli;

import io.millrace.connection.ApiConnection;
import io.millrace.connection.ConnectionPool;
import io.millrace.connection.SupportedVersions;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.InitProducerIdRequest;
import io.millrace.protocol.message.InitProducerIdResponse;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.protocol.message.ProduceResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A short server run that trains the AOT cache with the classes of a start and the hot methods. A
/// client in the same process produces and consumes. Then a cluster node starts, to load the
/// consensus engine too. Started by `bin/millrace aot-cache`.
final class Training {
  private static final String TOPIC = TrainingRequests.TOPIC;
  private static final int CONNECT_ATTEMPTS = 200;
  private static final Duration CONNECT_PAUSE = Duration.ofMillis(50);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_RESPONSE = 16 << 20;
  private static final int METADATA_ATTEMPTS = 100;

  /// The JVM keeps the profile of a method that has run some thousand times.
  private static final int ROUNDS = 6_000;

  /// On a slow disk fewer rounds have to do.
  private static final Duration MAX_LOAD_TIME = Duration.ofSeconds(8);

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
      launch(
          args[0],
          "listeners=PLAINTEXT://127.0.0.1:" + port,
          "num.partitions=" + TrainingRequests.PARTITIONS);
      Training consumer = new Training(host.clock(), connect(host, pool, port));
      new Training(host.clock(), connect(host, pool, port)).produceFor(consumer);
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

  private void produceFor(Training consumer) throws IOException {
    SupportedVersions.of(connection, clock.deadlineIn(TIMEOUT));
    Uuid topicId = awaitTopic();
    var producer =
        (InitProducerIdResponse)
            ask(
                ApiKey.INIT_PRODUCER_ID,
                5,
                InitProducerIdRequest.builder().transactionalId(null).build());
    TrainingRequests requests = new TrainingRequests(topicId, producer.producerId());
    Deadline end = clock.deadlineIn(MAX_LOAD_TIME);
    for (int round = 0; round < ROUNDS && !clock.isPast(end); round++) {
      // Clients use both encodings: the flexible one, and the one before it.
      int version = round % 3 == 0 ? 7 : 13;
      requests.check(
          (ProduceResponse) ask(ApiKey.PRODUCE, version, requests.produce(round, clock.wallMs())));
      requests.check((FetchResponse) consumer.ask(ApiKey.FETCH, 17, requests.fetch()));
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
      if (topic.errorCode() == 0
          && topic.partitions().stream().allMatch(each -> each.leaderId() >= 0)) {
        return topic.topicId();
      }
    }
    throw new IOException("topic " + TOPIC + " did not get a leader");
  }
}

package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.Requests;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ApiVersionsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.protocol.message.ProduceResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Frames that hold no request, and requests that arrive in pieces or whose responses are never
/// read in full. Whatever one client sends, the broker keeps serving the others.
@Timeout(300)
final class FramingTest {
  private static final int MAX_REQUEST = 1_000_000;

  @TempDir static Path directory;
  private static InProcessBroker broker;

  @BeforeAll
  static void start() throws Exception {
    broker =
        InProcessBroker.start(directory, "socket.request.max.bytes", Integer.toString(MAX_REQUEST));
  }

  @AfterAll
  static void stop() throws Exception {
    broker.close();
  }

  @AfterEach
  void othersAreServed() throws Exception {
    try (BrokerClient other = broker.connect()) {
      ApiVersionsResponse answer =
          other.call(ApiVersionsResponse.class, ApiKey.API_VERSIONS, 5, Requests.apiVersions());
      assertThat(answer.errorCode()).isZero();
    }
  }

  @ParameterizedTest(name = "a frame of {0} bytes")
  @ValueSource(ints = {Integer.MIN_VALUE, -1, 0, 1, 7, MAX_REQUEST + 1, Integer.MAX_VALUE})
  void anImpossibleLengthClosesTheConnection(int length) throws Exception {
    try (BrokerClient client = broker.connect()) {
      client.wire().sendBytes(ByteBuffer.allocate(4).putInt(length).array());
      assertThat(client.wire().isClosedByBroker()).isTrue();
    }
  }

  /// A thousand frames that claim the maximum request size would take a gigabyte, this JVM's whole
  /// heap.
  @Test
  void aLengthThatIsOnlyClaimedTakesNoMemory() throws Exception {
    List<BrokerClient> silent = new ArrayList<>();
    try {
      for (int i = 0; i < 1000; i++) {
        BrokerClient client = broker.connect();
        silent.add(client);
        client.wire().sendBytes(ByteBuffer.allocate(12).putInt(MAX_REQUEST).array());
      }
      othersAreServed();
    } finally {
      for (BrokerClient client : silent) {
        client.close();
      }
    }
  }

  static Stream<Named<String>> otherProtocols() {
    return Stream.of(
        Named.of("HTTP", "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"),
        Named.of("SSH", "SSH-2.0-OpenSSH_9.9\r\n"),
        Named.of("TLS", "\026\003\001\002\000\001\000\001\374\003\003"),
        Named.of("noise", "\363\221\007B whatever this is meant to be"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("otherProtocols")
  void anotherProtocolClosesTheConnection(String opening) throws Exception {
    try (BrokerClient client = broker.connect()) {
      client.wire().sendBytes(opening.getBytes(StandardCharsets.ISO_8859_1));
      client.wire().awaitClosedByBroker(); // or the test times out
    }
  }

  static Stream<Arguments> unknownRequests() {
    return Stream.of(
        Arguments.of("an unknown API", 9999, 0),
        Arguments.of("a negative API", -1, 0),
        Arguments.of("an API that is gone (LeaderAndIsr)", 4, 0),
        Arguments.of("an API between brokers (Vote)", 52, 0),
        Arguments.of("a version of Metadata too high", 3, 14),
        Arguments.of("a negative version of Metadata", 3, -1),
        Arguments.of("a version of Produce that is announced for old clients only", 0, 2),
        Arguments.of("a version of Fetch too low", 1, 3),
        Arguments.of("an unstable version (InitProducerId 6)", 22, 6));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("unknownRequests")
  void whatIsUnknownClosesTheConnection(String name, int api, int version) throws Exception {
    try (BrokerClient client = broker.connect()) {
      client.wire().sendBytes(header(api, version));
      assertThat(client.wire().isClosedByBroker()).as(name).isTrue();
    }
  }

  /// `Müller` in Latin-1, as a client may take it from the name of its machine.
  @Test
  void aClientMayHaveANameInAnotherEncoding() throws Exception {
    try (BrokerClient client = broker.connect()) {
      client.wire().sendBytes(Requests.hex("00000010 0012 0000 0000004d 0006 4dfc6c6c6572"));
      ApiVersionsResponse answer =
          client.wire().receive(ApiVersionsResponse.class, ApiKey.API_VERSIONS, 0);
      assertThat(BrokerClient.error(answer.errorCode())).isEqualTo(ErrorCode.NONE);
    }
  }

  @ParameterizedTest(name = "ApiVersions version {0}")
  @ValueSource(ints = {6, 100, Short.MAX_VALUE, -1})
  void apiVersionsOfAnUnknownVersionIsAnsweredInVersion0(int version) throws Exception {
    try (BrokerClient client = broker.connect()) {
      client.wire().sendBytes(header(ApiKey.API_VERSIONS.id(), version));
      ApiVersionsResponse answer =
          client.wire().receive(ApiVersionsResponse.class, ApiKey.API_VERSIONS, 0);
      assertThat(BrokerClient.error(answer.errorCode())).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
      assertThat(answer.apiKeys())
          .singleElement()
          .satisfies(
              known -> {
                assertThat(known.apiKey()).isEqualTo(ApiKey.API_VERSIONS.id());
                assertThat(known.maxVersion()).isEqualTo((short) 5);
              });
      // The client retries on the same connection.
      assertThat(
              client
                  .call(ApiVersionsResponse.class, ApiKey.API_VERSIONS, 5, Requests.apiVersions())
                  .errorCode())
          .isZero();
    }
  }

  @Test
  void bytesAfterTheBodyAreIgnored() throws Exception {
    try (BrokerClient client = broker.connect()) {
      // A complete request for all topics, followed by extra bytes.
      client.wire().sendBody(ApiKey.METADATA, 1, Requests.hex("ffffffff 00 01 02 03 04"));
      MetadataResponse answer = client.wire().receive(MetadataResponse.class, ApiKey.METADATA, 1);
      assertThat(answer.brokers()).hasSize(1);
      assertThat(client.metadata().brokers()).hasSize(1);
    }
  }

  /// The responses fill the TCP buffers; then the broker stops reading, so the requests wait. Once
  /// the client reads, it gets every response, in order.
  @Test
  void whoDoesNotReadIsNotReadFrom() throws Exception {
    BrokerClient client = broker.connect();
    Uuid id = client.create("unread");
    client.append("unread", 0, Batches.sized(500_000));
    int requests = 2000; // a gigabyte of responses
    Thread sender = Thread.startVirtualThread(() -> sendFetches(client, id, requests));
    othersAreServed();
    for (int i = 0; i < requests / 10; i++) {
      FetchResponse answer =
          client.wire().receive(FetchResponse.class, ApiKey.FETCH, BrokerClient.FETCH_BY_ID);
      assertThat(BrokerClient.onlyPartition(answer).highWatermark()).isEqualTo(1);
    }
    // A client that disconnects without reading the rest holds no more resources.
    client.close();
    sender.join();
  }

  private static void sendFetches(BrokerClient client, Uuid id, int count) {
    FetchRequest fetch =
        Requests.fetch(Requests.topic("unread", id, Requests.partition(0, 0))).build();
    try {
      for (int i = 0; i < count; i++) {
        client.wire().send(ApiKey.FETCH, BrokerClient.FETCH_BY_ID, fetch);
      }
    } catch (IOException e) {
      assertThat(e).isNotNull(); // the test has closed the connection
    }
  }

  @Test
  void requestsMayArriveByteByByte() throws Exception {
    try (BrokerClient client = broker.connect()) {
      client.create("dribble");
      ByteBuffer produce =
          client
              .wire()
              .frame(
                  ApiKey.PRODUCE,
                  BrokerClient.PRODUCE_BY_NAME,
                  Requests.produce("dribble", Uuid.ZERO, 0, Requests.ACKS_ALL, Batches.of("drop")));
      while (produce.hasRemaining()) {
        client.wire().sendBytes(produce.get());
      }
      ProduceResponse answer =
          client
              .wire()
              .receive(ProduceResponse.class, ApiKey.PRODUCE, BrokerClient.PRODUCE_BY_NAME);
      assertThat(answer.responses().getFirst().partitionResponses().getFirst().errorCode())
          .isZero();
      assertThat(client.readAll("dribble", 0)).containsExactly("drop");
    }
  }

  /// Two requests in one stream, which is split in two at every byte in turn.
  @Test
  void requestsMayBeCutAnywhere() throws Exception {
    try (BrokerClient client = broker.connect()) {
      ByteBuffer one = client.wire().frame(ApiKey.API_VERSIONS, 3, Requests.apiVersions());
      ByteBuffer two =
          client
              .wire()
              .frame(ApiKey.METADATA, 12, MetadataRequest.builder().topics(List.of()).build());
      byte[] stream = new byte[one.remaining() + two.remaining()];
      ByteBuffer.wrap(stream).put(one).put(two);
      for (int cut = 1; cut < stream.length; cut++) {
        client.wire().sendBytes(Arrays.copyOfRange(stream, 0, cut));
        client.wire().sendBytes(Arrays.copyOfRange(stream, cut, stream.length));
        assertThat(
                client
                    .wire()
                    .receive(ApiVersionsResponse.class, ApiKey.API_VERSIONS, 3)
                    .errorCode())
            .as("cut at %d", cut)
            .isZero();
        assertThat(client.wire().receive(MetadataResponse.class, ApiKey.METADATA, 12).brokers())
            .as("cut at %d", cut)
            .hasSize(1);
      }
    }
  }

  @Test
  void manyRequestsInOneSegmentAreAnsweredInOrder() throws Exception {
    try (BrokerClient client = broker.connect()) {
      client.create("burst");
      List<ByteBuffer> frames = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        frames.add(
            client
                .wire()
                .frame(
                    ApiKey.PRODUCE,
                    BrokerClient.PRODUCE_BY_NAME,
                    Requests.produce(
                        "burst", Uuid.ZERO, 0, Requests.ACKS_ALL, Batches.of("n" + i))));
      }
      client.wire().sendBytes(Batches.concatenated(frames.toArray(new ByteBuffer[0])).array());
      for (int i = 0; i < 100; i++) {
        ProduceResponse answer =
            client
                .wire()
                .receive(ProduceResponse.class, ApiKey.PRODUCE, BrokerClient.PRODUCE_BY_NAME);
        assertThat(answer.responses().getFirst().partitionResponses().getFirst().baseOffset())
            .isEqualTo(i);
      }
    }
  }

  /// A request with an empty client id and nothing else.
  private static byte[] header(int api, int version) {
    return ByteBuffer.allocate(4 + 10)
        .putInt(10)
        .putShort((short) api)
        .putShort((short) version)
        .putInt(77)
        .putShort((short) 0)
        .array();
  }
}

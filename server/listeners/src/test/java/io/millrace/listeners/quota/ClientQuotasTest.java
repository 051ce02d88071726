package io.millrace.listeners.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Clock;
import io.millrace.listeners.login.Principal;
import io.millrace.listeners.request.Caller;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.listeners.request.Usage;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.record.ClientQuotaRecord;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.MessageWriter;
import io.millrace.protocol.message.AddPartitionsToTxnRequest;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.protocol.message.WriteTxnMarkersRequest;
import io.millrace.simulator.Simulation;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientQuotasTest {
  private static final Principal ALICE = Principal.user("alice");
  private static final QuotaKey KEY = QuotaKey.PRODUCER_BYTE_RATE;

  private final Simulation simulation = new Simulation(1);
  private final Clock clock = simulation.host("broker").clock();
  private final Map<String, List<String>> hosts = new HashMap<>();
  private ClusterImage image = ClusterImage.EMPTY;
  private final ClientQuotas quotas =
      new ClientQuotas(() -> image, clock, new QuotaAddresses(clock, this::lookUp, Runnable::run));

  @AfterEach
  void close() {
    simulation.close();
  }

  private List<String> lookUp(String host) throws UnknownHostException {
    List<String> addresses = hosts.get(host);
    if (addresses == null) {
      throw new UnknownHostException(host);
    }
    return addresses;
  }

  private void limit(String type, @Nullable String name, QuotaKey key, double perSecond) {
    var entity = ClientQuotaRecord.EntityData.builder().entityType(type).entityName(name).build();
    image =
        image.apply(
            image.offset() + 1,
            1,
            ClientQuotaRecord.builder()
                .entity(List.of(entity))
                .key(key.text())
                .value(perSecond)
                .build());
  }

  private Meter meter(String clientId) {
    return Objects.requireNonNull(quotas.meter(KEY, ALICE, clientId));
  }

  @Test
  void aHigherQuotaCountsAtOnce() {
    limit("user", "alice", KEY, 1);
    meter("a").take(1_000);
    assertThat(meter("b").debt()).isPositive();
    limit("user", "alice", KEY, 100);
    assertThat(meter("a").debt()).isZero();
  }

  @Test
  void anImportedQuotaForAnEmptyNameIsNoDefault() {
    limit("client-id", "", KEY, 1);
    assertThat(quotas.meter(KEY, ALICE, "a")).isNull();
  }

  @Test
  void madeUpClientIdsNeitherFillTheHeapNorEscape() {
    limit("client-id", null, KEY, 1);
    String prefix = "x".repeat(100);
    for (int i = 0; i < ClientQuotas.MAX_METERS; i++) {
      meter(prefix + i).take(100);
    }
    assertThat(meter(prefix + 0)).isNotSameAs(meter(prefix + 1));
    assertThat(meter("new")).isSameAs(meter("newer"));
    simulation.runFor(Duration.ofSeconds(50));
    assertThat(meter("new")).isSameAs(meter("newer"));
    assertThat(meter(prefix + 0).debt()).isPositive();
    simulation.runFor(Duration.ofSeconds(51));
    assertThat(meter("new")).isNotSameAs(meter("newer"));
  }

  @Test
  void aQuotaForAHostFollowsItsAddresses() {
    hosts.put("batch", List.of("10.0.0.1", "10.0.0.2"));
    limit("ip", "batch", QuotaKey.CONNECTION_CREATION_RATE, 1);
    assertThat(List.of("10.0.0.1", "10.0.0.2", "10.0.0.3").stream().filter(this::isLimited))
        .containsExactly("10.0.0.1", "10.0.0.2");
    hosts.put("batch", List.of("10.0.0.3"));
    simulation.runFor(Duration.ofMinutes(2));
    assertThat(List.of("10.0.0.1", "10.0.0.3").stream().filter(this::isLimited))
        .containsExactly("10.0.0.3");
    hosts.clear();
    simulation.runFor(Duration.ofMinutes(2));
    assertThat(isLimited("10.0.0.3")).as("while the name server fails").isTrue();
  }

  private boolean isLimited(String address) {
    return IntStream.range(0, 10)
        .anyMatch(_ -> quotas.chargeConnection(address).equals(ConnectionRate.REFUSED));
  }

  /// A request takes `requestMs`, and its client waits as long as it is told to.
  @ParameterizedTest
  @ValueSource(ints = {1, 50, 900})
  void requestTimeHoldsWhateverARequestTakes(int requestMs) {
    limit("client-id", null, QuotaKey.REQUEST_PERCENTAGE, 10);
    long[] workedMs = {0};
    simulation
        .host("broker")
        .tasks()
        .start(
            "client",
            () -> {
              while (true) {
                Usage usage =
                    new MeteredRequest(quotas, clock, new AtomicLong(), context(12), ALICE, true);
                clock.sleep(Duration.ofMillis(requestMs));
                workedMs[0] += requestMs;
                ApiMessage response =
                    ((Reply.Now) usage.finish(new Reply.Now(MetadataResponse.builder().build())))
                        .response();
                MessageWriter writer = new MessageWriter();
                response.write(writer, (short) 12);
                response.close();
                clock.sleep(
                    Duration.ofMillis(
                        MetadataResponse.read(new MessageReader(writer.toByteBuffer()), (short) 12)
                            .throttleTimeMs()));
              }
            });
    simulation.runFor(Duration.ofMinutes(1));
    assertThat(workedMs[0]).isBetween(4_800L, 7_200L);
  }

  /// A quota for all users also covers the user that brokers authenticate as.
  @Test
  void requestsOfBrokersHaveNoQuota() throws Exception {
    limit("user", null, QuotaKey.REQUEST_PERCENTAGE, 1);
    Objects.requireNonNull(quotas.meter(QuotaKey.REQUEST_PERCENTAGE, ALICE, "")).take(100);
    Reply reply = new Reply.Now(FetchResponse.builder().build());
    for (ApiMessage request :
        List.of(
            WriteTxnMarkersRequest.builder().build(),
            AddPartitionsToTxnRequest.builder().build(),
            FetchRequest.builder().replicaId(1).build(),
            FetchRequest.builder().build())) {
      Usage usage = new MeteredRequest(quotas, clock, new AtomicLong(), context(4), ALICE, true);
      assertThat(usage.admit(request, 100, true)).isEmpty();
      boolean isOfConsumer = request.equals(FetchRequest.builder().build());
      assertThat(usage.finish(reply).equals(reply)).isEqualTo(!isOfConsumer);
    }
  }

  private static RequestContext context(int version) {
    return new RequestContext((short) version, "", Caller.unconnected("PLAINTEXT"));
  }
}

package io.millrace.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.fixture.BrokerClient;
import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.Requests;
import io.millrace.broker.fixture.samples.ValidRequests;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ApiVersionsResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Quotas of Kafka's clients. A client may be slower than its quota, and never faster: only that is
/// tested with a clock.
@Timeout(300)
@Tag("slow")
final class QuotaTest {
  private static final int RECORD = 100_000;

  @TempDir static Path directory;
  private static InProcessBroker broker;
  private static Admin admin;

  @BeforeAll
  static void start() throws Exception {
    broker = InProcessBroker.start(directory);
    admin = Admin.create(Map.of("bootstrap.servers", broker.endpoint().toString()));
  }

  @AfterAll
  static void stop() throws Exception {
    admin.close();
    broker.close();
  }

  private static ClientQuotaEntity entity(String type, @Nullable String name) {
    Map<String, @Nullable String> parts = new HashMap<>();
    parts.put(type, name);
    return new ClientQuotaEntity(parts);
  }

  private static void set(ClientQuotaEntity entity, String key, @Nullable Double value)
      throws Exception {
    admin
        .alterClientQuotas(
            List.of(
                new ClientQuotaAlteration(
                    entity, List.of(new ClientQuotaAlteration.Op(key, value)))))
        .all()
        .get();
  }

  private static Map<String, Object> client(String id) {
    return Map.of("bootstrap.servers", broker.endpoint().toString(), "client.id", id);
  }

  private static Duration produce(String id, int records) throws Exception {
    long begin = System.nanoTime();
    try (var producer =
        new KafkaProducer<>(client(id), new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int i = 0; i < records; i++) {
        producer.send(new ProducerRecord<>("t", new byte[RECORD])).get();
      }
    }
    return Duration.ofNanos(System.nanoTime() - begin);
  }

  @Test
  void producersAndConsumersKeepToTheirRates() throws Exception {
    set(entity("client-id", "slow"), "producer_byte_rate", 5.0 * RECORD);
    set(entity("client-id", null), "consumer_byte_rate", 5.0 * RECORD);
    // The first second is free, and the last record causes no wait.
    assertThat(produce("slow", 16)).isGreaterThan(Duration.ofMillis(1_900));
    assertThat(produce("other", 16)).isPositive();
    long begin = System.nanoTime();
    Map<String, Object> settings = new HashMap<>(client("reader"));
    settings.put("fetch.max.bytes", RECORD);
    settings.put("max.partition.fetch.bytes", RECORD);
    try (var consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      TopicPartition partition = new TopicPartition("t", 0);
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      int count = 0;
      while (count < 16) {
        count += consumer.poll(Duration.ofSeconds(1)).count();
      }
    }
    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(Duration.ofMillis(1_900));
    set(entity("client-id", null), "consumer_byte_rate", null);
  }

  @Test
  void quotasAreDescribedAsTheyWereSet() throws Exception {
    set(entity("user", "alice"), "request_percentage", 50.0);
    set(entity("user", null), "request_percentage", 200.0);
    ClientQuotaFilter ofAlice =
        ClientQuotaFilter.containsOnly(
            List.of(ClientQuotaFilterComponent.ofEntity("user", "alice")));
    assertThat(admin.describeClientQuotas(ofAlice).entities().get())
        .isEqualTo(Map.of(entity("user", "alice"), Map.of("request_percentage", 50.0)));
    assertThat(admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get())
        .containsKeys(entity("user", "alice"), entity("user", null));
    set(entity("user", "alice"), "request_percentage", null);
    assertThat(admin.describeClientQuotas(ofAlice).entities().get()).isEmpty();
    set(entity("user", null), "request_percentage", null);
    for (ClientQuotaEntity wrong : List.of(entity("user", "a"), entity("ip", "10.0.0.1"))) {
      String key = wrong.entries().containsKey("ip") ? "producer_byte_rate" : "unknown";
      assertThatThrownBy(() -> set(wrong, key, 1.0))
          .isInstanceOf(ExecutionException.class)
          .hasCauseInstanceOf(InvalidRequestException.class);
    }
  }

  @Test
  void quotasThatCouldNotCountAreRefused() {
    for (ClientQuotaEntity wrong :
        List.of(
            entity("user", ""),
            entity("client-id", ""),
            entity("ip", ""),
            entity("ip", "10.0.0.0/8"))) {
      String key =
          wrong.entries().containsKey("ip") ? "connection_creation_rate" : "producer_byte_rate";
      assertThatThrownBy(() -> set(wrong, key, 1.0))
          .hasCauseInstanceOf(InvalidRequestException.class);
    }
  }

  @Test
  void everyResponseWithAThrottleTimeTellsIt(@TempDir Path own) throws Exception {
    try (InProcessBroker limited = InProcessBroker.start(own);
        BrokerClient setUp = limited.connect();
        Admin limiting = Admin.create(Map.of("bootstrap.servers", limited.endpoint().toString()))) {
      Uuid id = setUp.create("every");
      var announcement =
          setUp.call(ApiVersionsResponse.class, ApiKey.API_VERSIONS, 3, Requests.apiVersions());
      double percentage = 1e-6;
      int told = 0;
      for (ValidRequests.Sample sample : ValidRequests.announced(announcement, "every", id)) {
        if (sample.version() < sample.api().highestStableVersion()
            || sample.api().name().startsWith("SASL")) {
          continue;
        }
        // Changing the value resets the debt.
        percentage *= 0.99;
        var change = new ClientQuotaAlteration.Op("request_percentage", percentage);
        limiting
            .alterClientQuotas(
                List.of(new ClientQuotaAlteration(entity("client-id", "test"), List.of(change))))
            .all()
            .get();
        try (BrokerClient client = limited.connect()) {
          String response =
              client
                  .call(ApiMessage.class, sample.api(), sample.version(), sample.request())
                  .toString();
          if (sample.api() != ApiKey.ADD_PARTITIONS_TO_TXN) {
            assertThat(response).doesNotContain("throttleTimeMs=0");
            told += response.contains("throttleTimeMs=") ? 1 : 0;
          }
        }
      }
      assertThat(told).isGreaterThan(45);
    }
  }

  /// Kafka's client retries by itself when it is throttled.
  @Test
  void topicsAreMadeAtTheRateThatIsSet() throws Exception {
    set(entity("client-id", "maker"), "controller_mutation_rate", 10.0);
    long begin = System.nanoTime();
    try (Admin maker = Admin.create(client("maker"))) {
      for (String name : Arrays.asList("a", "b", "c")) {
        maker.createTopics(List.of(new NewTopic(name, 40, (short) 1))).all().get();
      }
    }
    // 60 partitions are free; the third topic waits until the quota has covered the second.
    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(Duration.ofMillis(1_900));
  }
}

package io.millrace.test.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.millrace.client.admin.NewTopic;
import io.millrace.client.admin.Setting;
import io.millrace.client.admin.SettingsOf;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.test.MillraceTest;
import io.millrace.test.TestBroker;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/// Consecutive tests that share one application context, whose clients keep running.
@SpringBootTest
@MillraceTest
@Order(1)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class CachedContextTest {
  static final List<Shop> SHOPS = new CopyOnWriteArrayList<>();

  private final Shop shop;

  CachedContextTest(@Autowired Shop shop) {
    this.shop = shop;
    SHOPS.add(shop);
  }

  /// Fails if the application misses a record, or if an earlier test has left state behind.
  static void assertHealthy(Shop shop, TestBroker broker) {
    shop.billed.clear();
    assertThat(broker.client().describe("orders").partitions()).hasSize(3);

    broker.client().admin().topics().create(NewTopic.of("scratch"));

    shop.order("tea");
    shop.order("milk");
    broker.awaitCommitted("billing", "orders");
    assertThat(shop.billed).containsExactly("tea", "milk");
    assertThat(broker.client().topic("prices").read().untilEnd())
        .extracting("key")
        .containsExactly("tea", "milk");
    assertThat(broker.client().topic("bills").read().untilEnd())
        .extracting("value")
        .containsExactly("bill for tea", "bill for milk");
    assertThat(broker.client().admin().settings().of(SettingsOf.TOPIC, "prices"))
        .extracting(Setting::name, Setting::value)
        .contains(tuple("cleanup.policy", "compact"));
  }

  @RepeatedTest(3)
  @Order(1)
  void eachTestSeesOnlyItsOwnRecords(TestBroker broker) {
    assertHealthy(shop, broker);
    assertThat(SHOPS).containsOnly(shop);
  }

  @Test
  @Order(2)
  void aTestLeavesFaultsAndADeadBrokerInTheFuture(TestBroker broker) {
    assertHealthy(shop, broker);
    broker.fail(ApiKey.PRODUCE, ErrorCode.INVALID_RECORD, 100);
    broker.kill(1);
    broker.advance(Duration.ofDays(10));
  }

  @Test
  @Order(3)
  void theNextTestMeetsNoneOfThat(TestBroker broker) {
    assertHealthy(shop, broker);
    NewTopic stamped = NewTopic.of("stamped").with("message.timestamp.type", "LogAppendTime");
    broker.client().admin().topics().create(stamped);
    broker.client().topic("stamped").send("key", "value");
    assertThat(broker.records("stamped", 1).getFirst().time())
        .isBefore(Instant.now().plus(Duration.ofDays(1)));
  }

  @Nested
  final class Inner {
    @Test
    void aNestedClassHasTheSameBroker(TestBroker broker) {
      assertHealthy(shop, broker);
    }
  }
}

package io.millrace.test.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.test.MillraceTest;
import io.millrace.test.TestBroker;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.RepeatedTest;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/// Has the same Spring cache key as the first context, whose clients point at another broker.
@SpringBootTest
@MillraceTest(brokers = 3, topics = "bills", settings = "num.partitions=1")
@Order(5)
final class OtherBrokersTest {
  @RepeatedTest(2)
  void theContextIsLoadedForTheseBrokers(@Autowired Shop shop, TestBroker broker) {
    assertThat(broker.client().describe("bills").partition(0).replicas()).hasSize(3);
    CachedContextTest.assertHealthy(shop, broker);
  }
}

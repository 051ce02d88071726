package io.millrace.test.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.test.MillraceTest;
import io.millrace.test.TestBroker;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/// A second context, while the first one's listener still runs in the same group. With the
/// per-class test lifecycle, Spring loads it before the class starts.
@SpringBootTest(properties = "shop.name=other")
@MillraceTest
@Order(2)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class OtherContextTest {
  @Test
  void itsListenerGetsAllPartitions(@Autowired Shop shop, TestBroker broker) {
    CachedContextTest.assertHealthy(shop, broker);
    assertThat(broker.client().admin().groups().describe("billing").members()).hasSize(1);
  }
}

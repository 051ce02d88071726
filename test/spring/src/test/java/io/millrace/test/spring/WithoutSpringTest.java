package io.millrace.test.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.test.MillraceTest;
import io.millrace.test.TestBroker;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.RepeatedTest;

/// A class without Spring that runs between classes with Spring.
@MillraceTest
@Order(3)
final class WithoutSpringTest {
  @RepeatedTest(2)
  void itsBrokerIsEmpty(TestBroker broker) {
    assertThat(broker.client().admin().topics().list()).isEmpty();
    assertThat(broker.client().topic("orders").send("key", "value").offset()).isZero();
  }
}

package io.millrace.test.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.test.MillraceTest;
import io.millrace.test.TestBroker;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/// The first context again, after other classes have run.
@SpringBootTest
@MillraceTest
@Order(4)
final class ReusedContextTest {
  @Test
  void itComesFromTheCacheWithItsBroker(@Autowired Shop shop, TestBroker broker) {
    CachedContextTest.assertHealthy(shop, broker);
    assertThat(CachedContextTest.SHOPS).allMatch(shop::equals);
  }
}

package io.millrace.test;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Provides a [TestBroker] to the tests of a class, and empties it before each test. Test methods
/// can declare it as a parameter. Classes with the same broker count and without [#settings] share
/// the brokers and their addresses. Requires JUnit 5.10 or later.
///
/// Annotated classes never run in parallel, because one would empty the other's broker.
///
/// The address is also published in the system properties `spring.kafka.bootstrap-servers` and
/// `spring.embedded.kafka.brokers`, where Spring finds it. Each Spring application context has its
/// own broker, which keeps running between tests: the application's topics and groups stay, and
/// only their records are deleted.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(BrokerExtension.class)
@ResourceLock("io.millrace.test.TestBroker")
public @interface MillraceTest {
  /// The number of brokers. Use several to move leaders and kill brokers.
  int brokers() default 1;

  /// The topics to create before each test, as `NAME` or `NAME:PARTITIONS`.
  String[] topics() default {};

  /// Broker settings, as `NAME=VALUE`.
  String[] settings() default {};
}

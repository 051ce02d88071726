package io.millrace.test;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Gives the tests of a class a [TestBroker], empty before each of them. Test methods may have it
/// as a parameter. Classes with as many brokers and without [#settings] share them, on the same
/// addresses. It needs JUnit 5.10 or later.
///
/// Classes that run in parallel wait for each other, since one would empty the broker of the other.
///
/// The address is also in the system properties `spring.kafka.bootstrap-servers` and
/// `spring.embedded.kafka.brokers`, where Spring looks for it. Each application context of Spring
/// has a broker of its own, which keeps running between tests: the topics and groups of the
/// application stay, and only their records are deleted.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(BrokerExtension.class)
@ResourceLock("io.millrace.test.TestBroker")
public @interface MillraceTest {
  /// How many brokers there are, so that leaders can be moved and brokers killed.
  int brokers() default 1;

  /// Topics that exist before each test, as `NAME` or `NAME:PARTITIONS`.
  String[] topics() default {};

  /// Settings of the brokers, as `NAME=VALUE`.
  String[] settings() default {};
}

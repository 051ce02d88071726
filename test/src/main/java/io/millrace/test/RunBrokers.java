package io.millrace.test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.extension.ExtensionContext;

/// The brokers of one run of JUnit. Its store closes them: before JUnit 5.13 only as a
/// `CloseableResource`, later as an `AutoCloseable`. The classes that use them run one at a time.
@SuppressWarnings("deprecation")
final class RunBrokers implements AutoCloseable, ExtensionContext.Store.CloseableResource {
  /// A broker with the application context that was started with its address.
  private record Bound(SpringContext spring, Object context, BrokerSpec spec, TestBroker broker) {}

  private final Map<Integer, TestBroker> sharedByCount = new TreeMap<>();
  private final List<Bound> bound = new ArrayList<>();
  private final List<TestBroker> running = new ArrayList<>();

  /// The broker for a class without Spring.
  TestBroker plain(BrokerSpec spec) {
    return spec.settings().isEmpty()
        ? sharedByCount.computeIfAbsent(spec.brokers(), _ -> start(spec))
        : start(spec);
  }

  /// The broker for a class with Spring. Contexts do not share one, because the listeners of a
  /// context that waits in the cache would take partitions from those under test.
  TestBroker behind(SpringContext spring, BrokerSpec spec) {
    Object context = spring.cached();
    for (Bound each : bound) {
      if (each.context.equals(context) && each.spec.equals(spec)) {
        return each.broker;
      }
    }
    if (context != null) {
      // The annotation is no part of Spring's cache key, so this context has another address.
      spring.discard();
    }
    return start(spec);
  }

  /// Keeps a broker for as long as an application context lives.
  void bind(SpringContext spring, Object context, BrokerSpec spec, TestBroker broker) {
    if (bound.stream().noneMatch(each -> each.context.equals(context))) {
      bound.add(new Bound(spring, context, spec, broker));
    }
  }

  private TestBroker start(BrokerSpec spec) {
    TestBroker broker = spec.start();
    running.add(broker);
    return broker;
  }

  /// Closes the brokers that no later class can use. Call it between top-level classes.
  void closeUnused() {
    bound.removeIf(each -> !SpringContext.isActive(each.context));
    List<TestBroker> unused = new ArrayList<>(running);
    unused.removeAll(sharedByCount.values());
    bound.forEach(each -> unused.remove(each.broker));
    running.removeAll(unused);
    unused.forEach(TestBroker::close);
  }

  /// Closes the application contexts first. Their clients would wait for a broker that is gone.
  @Override
  public void close() {
    bound.forEach(each -> each.spring.discard());
    bound.clear();
    sharedByCount.clear();
    closeUnused();
  }
}

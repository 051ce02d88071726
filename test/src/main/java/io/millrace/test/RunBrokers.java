package io.millrace.test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.extension.ExtensionContext;

/// The brokers of one JUnit run. JUnit's store closes them: as a `CloseableResource` before JUnit
/// 5.13, and as an `AutoCloseable` since. The classes that use them run one at a time.
@SuppressWarnings("deprecation")
final class RunBrokers implements AutoCloseable, ExtensionContext.Store.CloseableResource {
  /// A broker with the application context that was started with its address.
  private record Bound(SpringContext spring, Object context, BrokerSpec spec, TestBroker broker) {}

  private final Map<Integer, TestBroker> sharedByCount = new TreeMap<>();
  private final List<Bound> bound = new ArrayList<>();
  private final List<TestBroker> running = new ArrayList<>();

  /// Returns the broker for a class without Spring.
  TestBroker plain(BrokerSpec spec) {
    return spec.settings().isEmpty()
        ? sharedByCount.computeIfAbsent(spec.brokers(), _ -> start(spec))
        : start(spec);
  }

  /// Returns the broker for a class with Spring. Contexts do not share a broker, because a cached
  /// context's listeners would take partitions from the context under test.
  TestBroker forSpring(SpringContext spring, BrokerSpec spec) {
    Object context = spring.cached();
    for (Bound each : bound) {
      if (each.context.equals(context) && each.spec.equals(spec)) {
        return each.broker;
      }
    }
    if (context != null) {
      // The annotation is not part of Spring's cache key, so the cached context has another
      // address.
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

  /// Closes the application contexts first, or their clients would wait for a stopped broker.
  @Override
  public void close() {
    bound.forEach(each -> each.spring.discard());
    bound.clear();
    sharedByCount.clear();
    closeUnused();
  }
}

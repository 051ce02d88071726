package io.millrace.test;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.platform.commons.support.AnnotationSupport;

/// Provides the broker for each class with [MillraceTest], and cleans it after each test. Uses only
/// APIs common to JUnit 5.10 and JUnit 6.
final class BrokerExtension
    implements TestInstancePreConstructCallback,
        BeforeAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AfterAllCallback,
        ParameterResolver {
  private static final List<String> PROPERTIES =
      List.of("spring.kafka.bootstrap-servers", "spring.embedded.kafka.brokers");
  private static final ExtensionContext.Namespace NAMESPACE =
      ExtensionContext.Namespace.create(BrokerExtension.class);

  /// The broker of a class, shared with nested classes that have the same specification.
  ///
  /// @param spring null if the class does not run with Spring
  private record Fixture(BrokerSpec spec, TestBroker broker, @Nullable SpringContext spring) {}

  /// With the per-class test lifecycle, Spring loads its context before [#beforeAll].
  @Override
  public void preConstructTestInstance(
      TestInstanceFactoryContext factory, ExtensionContext context) {
    publish(fixture(context));
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    publish(fixture(context));
  }

  private static void publish(Fixture fixture) {
    PROPERTIES.forEach(name -> System.setProperty(name, fixture.broker.bootstrap()));
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    Fixture fixture = fixture(context);
    publish(fixture);
    fixture.spec.createTopics(fixture.broker);
    SpringContext spring = fixture.spring;
    Object application = spring == null ? null : spring.cached();
    if (spring != null && application != null) {
      brokers(context).bind(spring, application, fixture.spec, fixture.broker);
      context.getStore(NAMESPACE).put(Baseline.class, new Baseline(fixture.broker));
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    Fixture fixture = fixture(context);
    Baseline baseline = context.getStore(NAMESPACE).remove(Baseline.class, Baseline.class);
    if (baseline != null) {
      TestBroker.uninterrupted(baseline::restore);
    } else if (fixture.spring == null) {
      fixture.broker.reset();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    Fixture fixture = stored(context);
    if (fixture != null && fixture.spring == null && !fixture.spec.topics().isEmpty()) {
      // The topics still exist if no test has run.
      fixture.broker.reset();
    }
    if (stored(context.getParent().orElseThrow()) == null) {
      brokers(context).closeUnused();
    }
  }

  private static @Nullable Fixture stored(ExtensionContext context) {
    return context.getStore(NAMESPACE).get(Fixture.class, Fixture.class);
  }

  private static Fixture fixture(ExtensionContext context) {
    if (context.getTestMethod().isPresent()) {
      return fixture(context.getParent().orElseThrow());
    }
    List<Class<?>> classes = classes(context);
    BrokerSpec spec =
        classes.stream()
            .flatMap(each -> AnnotationSupport.findAnnotation(each, MillraceTest.class).stream())
            .findFirst()
            .map(BrokerSpec::of)
            .orElse(BrokerSpec.DEFAULT);
    // A store also has the values of the enclosing classes.
    Fixture known = stored(context);
    if (known != null && known.spec.equals(spec)) {
      return known;
    }
    SpringContext spring = SpringContext.of(classes);
    RunBrokers brokers = brokers(context);
    Fixture fixture =
        new Fixture(
            spec, spring == null ? brokers.plain(spec) : brokers.forSpring(spring, spec), spring);
    context.getStore(NAMESPACE).put(Fixture.class, fixture);
    spec.createTopics(fixture.broker);
    return fixture;
  }

  /// Returns the test class, followed by its enclosing classes.
  private static List<Class<?>> classes(ExtensionContext context) {
    List<Class<?>> classes = new ArrayList<>();
    context.getTestClass().ifPresent(classes::add);
    context.getParent().ifPresent(parent -> classes.addAll(classes(parent)));
    return classes;
  }

  private static RunBrokers brokers(ExtensionContext context) {
    ExtensionContext.Store store = context.getRoot().getStore(NAMESPACE);
    RunBrokers brokers = store.get(RunBrokers.class, RunBrokers.class);
    if (brokers == null) {
      brokers = new RunBrokers();
      store.put(RunBrokers.class, brokers);
    }
    return brokers;
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == TestBroker.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return fixture(context).broker;
  }
}

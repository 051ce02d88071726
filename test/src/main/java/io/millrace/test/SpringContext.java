package io.millrace.test;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.platform.commons.support.AnnotationSupport;

/// A test class's application context in Spring's cache. Spring is called by reflection, so that
/// the test kit does not depend on it.
final class SpringContext {
  private static final String PACKAGE = "org.springframework.test.context.";

  private final Class<?> api;
  private final Object testContext;

  private SpringContext(Class<?> testClass) throws ReflectiveOperationException {
    ClassLoader loader = testClass.getClassLoader();
    Class<?> manager = loader.loadClass(PACKAGE + "TestContextManager");
    api = loader.loadClass(PACKAGE + "TestContext");
    testContext =
        manager
            .getMethod("getTestContext")
            .invoke(manager.getConstructor(Class.class).newInstance(testClass));
  }

  /// Returns null if the class does not run with Spring. No context is loaded.
  ///
  /// @param classes the test class, followed by its enclosing classes
  static @Nullable SpringContext of(List<Class<?>> classes) {
    boolean hasSpring =
        classes.stream()
            .flatMap(
                each ->
                    AnnotationSupport.findRepeatableAnnotations(each, ExtendWith.class).stream())
            .flatMap(annotation -> Arrays.stream(annotation.value()))
            .anyMatch(type -> type.getName().equals(PACKAGE + "junit.jupiter.SpringExtension"));
    return hasSpring ? call(() -> new SpringContext(classes.getFirst())) : null;
  }

  /// The application context; null if it is not in the cache.
  @Nullable Object cached() {
    boolean isCached =
        (Boolean) call(() -> api.getMethod("hasApplicationContext").invoke(testContext));
    return isCached ? call(() -> api.getMethod("getApplicationContext").invoke(testContext)) : null;
  }

  /// Closes the application context, as `@DirtiesContext` does. Spring then loads a new one.
  void discard() {
    String modes = "org.springframework.test.annotation.DirtiesContext$HierarchyMode";
    call(
        () -> {
          Class<?> mode = api.getClassLoader().loadClass(modes);
          api.getMethod("markApplicationContextDirty", mode)
              .invoke(testContext, mode.getField("EXHAUSTIVE").get(null));
          return this;
        });
  }

  static boolean isActive(Object applicationContext) {
    String type = "org.springframework.context.ConfigurableApplicationContext";
    ClassLoader loader = applicationContext.getClass().getClassLoader();
    return (Boolean)
        call(() -> loader.loadClass(type).getMethod("isActive").invoke(applicationContext));
  }

  private interface Call<T> {
    T run() throws ReflectiveOperationException;
  }

  @CanIgnoreReturnValue
  private static <T> T call(Call<T> call) {
    try {
      return call.run();
    } catch (ReflectiveOperationException e) {
      if (e.getCause() instanceof RuntimeException ofSpring) {
        throw ofSpring;
      }
      throw new IllegalStateException("@MillraceTest cannot use this version of Spring", e);
    }
  }
}

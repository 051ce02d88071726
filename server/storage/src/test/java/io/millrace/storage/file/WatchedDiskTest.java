package io.millrace.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Disk;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class WatchedDiskTest {
  private final Set<String> counted = new TreeSet<>();
  private final Set<String> uncounted = new TreeSet<>();
  private final List<PendingCalls> all = new ArrayList<>();

  /// A call that is not counted can hang without being noticed.
  @Test
  void everyCallIsCountedWhileItIsPending() {
    try (Simulation simulation = new Simulation(1)) {
      SimulatedHost host = simulation.host("node");
      WatchedDisk watched = new WatchedDisk(slow(Disk.class), host.tasks());
      all.addAll(List.of(watched.forces(), watched.others()));
      simulation.run(
          host,
          "calls",
          () -> {
            callAll(Disk.class, watched);
            callAll(Disk.File.class, watched.openUncached(Path.of("a")));
          });
    }
    assertThat(uncounted).containsExactlyInAnyOrder("lend", "isCachedInstead");
    assertThat(counted).contains("space", "exists", "read", "close");
  }

  private static void callAll(Class<?> type, Object target) {
    for (Method method : type.getMethods()) {
      try {
        method.invoke(
            target,
            Arrays.stream(method.getParameterTypes()).map(WatchedDiskTest::valueOf).toArray());
      } catch (ReflectiveOperationException e) {
        throw new LinkageError(method.toString(), e);
      }
    }
  }

  /// Each call takes two ticks.
  private <T> T slow(Class<T> type) {
    InvocationHandler handler =
        (_, method, _) -> {
          all.forEach(PendingCalls::tick);
          all.forEach(PendingCalls::tick);
          boolean isCounted = all.stream().anyMatch(calls -> calls.slowCount() > 0);
          (isCounted ? counted : uncounted).add(method.getName());
          Class<?> result = method.getReturnType();
          return result == Disk.File.class ? slow(result) : valueOf(result);
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static @Nullable Object valueOf(Class<?> type) {
    if (type == ByteBuffer.class) {
      return ByteBuffer.allocate(1);
    }
    if (type == Disk.OpenMode.class) {
      return Disk.OpenMode.CREATE_NEW;
    }
    return type.isPrimitive() && type != void.class
        ? Array.get(Array.newInstance(type, 1), 0)
        : null;
  }
}

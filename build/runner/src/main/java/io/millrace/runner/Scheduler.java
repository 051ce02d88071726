package io.millrace.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Runs jobs in their order, several at a time.
final class Scheduler {
  private Scheduler() {}

  /// Returns the outcomes of the jobs that have begun within `limit`.
  static List<Outcome> run(
      List<Job> jobs, int parallelism, Optional<Duration> limit, Consumer<Outcome> listener)
      throws InterruptedException, ExecutionException {
    long began = System.nanoTime();
    long limitNanos = limit.map(Duration::toNanos).orElse(Long.MAX_VALUE);
    List<Callable<Optional<Outcome>>> tasks = new ArrayList<>();
    for (Job job : jobs) {
      tasks.add(
          () -> {
            long leftNanos = limitNanos - (System.nanoTime() - began);
            Optional<Outcome> outcome =
                leftNanos > 0 ? Optional.of(run(job, leftNanos)) : Optional.empty();
            outcome.ifPresent(listener);
            return outcome;
          });
    }
    List<Outcome> outcomes = new ArrayList<>();
    try (ExecutorService pool = Executors.newFixedThreadPool(parallelism)) {
      for (Future<Optional<Outcome>> each : pool.invokeAll(tasks)) {
        each.get().ifPresent(outcomes::add);
      }
    }
    return outcomes;
  }

  private static Outcome run(Job job, long limitNanos) throws IOException, InterruptedException {
    Path events = TestEvent.fileBeside(job.log());
    Files.deleteIfExists(events);
    ProcessBuilder builder =
        new ProcessBuilder(job.command())
            .directory(job.directory().toFile())
            .redirectErrorStream(true)
            .redirectOutput(job.log().toFile());
    builder.environment().putAll(job.environment());
    long began = System.nanoTime();
    Process process = builder.start();
    Set<ProcessHandle> children = ConcurrentHashMap.newKeySet();
    Thread onExit = new Thread(() -> kill(process, children));
    try {
      Runtime.getRuntime().addShutdownHook(onExit);
      process.getOutputStream().close();
      boolean hasEnded = await(process, limitNanos, children);
      // The events are read before the kill, which could fail a test by ending its processes.
      return new Outcome(
          job,
          hasEnded ? OptionalInt.of(process.exitValue()) : OptionalInt.empty(),
          Duration.ofNanos(System.nanoTime() - began),
          TestEvent.read(events));
    } finally {
      kill(process, children);
      Runtime.getRuntime().removeShutdownHook(onExit);
    }
  }

  /// Collects the descendants meanwhile, because they have another parent once the process has
  /// ended.
  private static boolean await(Process process, long limitNanos, Set<ProcessHandle> children)
      throws InterruptedException {
    long began = System.nanoTime();
    for (long left = limitNanos; left > 0; left = limitNanos - (System.nanoTime() - began)) {
      if (process.waitFor(Math.min(left, TimeUnit.SECONDS.toNanos(1)), TimeUnit.NANOSECONDS)) {
        return true;
      }
      process.descendants().forEach(children::add);
    }
    return false;
  }

  private static void kill(Process process, Set<ProcessHandle> children) {
    if (process.isAlive()) {
      process.descendants().forEach(children::add);
      process.destroyForcibly();
    }
    children.forEach(ProcessHandle::destroyForcibly);
  }
}

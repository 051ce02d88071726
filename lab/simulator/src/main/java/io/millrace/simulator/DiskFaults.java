package io.millrace.simulator;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// The faults of a disk. They belong to the machine, not to the process, so a restart does not
/// clear them.
public final class DiskFaults {
  private final SplittableRandom random;
  private final List<Rule> rules = new ArrayList<>();
  private final List<Path> hanging = new ArrayList<>();
  private long slowNanos;
  private final List<Path> frozen = new ArrayList<>();
  private int descriptorLimit = Integer.MAX_VALUE;
  private boolean refusesDirectReads;
  private int calls;
  private int failingCall;
  private boolean keepsFailing;
  private int watchedCall;
  private Runnable watcher = () -> {};
  private String failedCall = "";

  /// The operations that can fail. [#WRITE] includes everything that changes a file or a directory,
  /// [#FORCE] the fsync of files and directories, and [#READ] also looking up a file and listing a
  /// directory. Access to mapped bytes never fails, but their force can.
  public enum Operation {
    READ,
    WRITE,
    FORCE
  }

  private record Rule(Operation operation, Path path) {}

  DiskFaults(SplittableRandom random) {
    this.random = random;
  }

  /// Makes an operation fail with an IO error for `path` and everything below it. A failed write
  /// may be partial. After a failed force, the affected bytes stay readable until a crash. Then
  /// they are lost, even if a later force succeeded.
  public void fail(Operation operation, Path path) {
    rules.add(new Rule(operation, SimulatedDisk.absolute(path)));
  }

  /// Makes this a file system without direct reads, for good.
  public void refuseDirectReads() {
    refusesDirectReads = true;
  }

  boolean refusesDirectReads() {
    return refusesDirectReads;
  }

  /// Makes one call fail with an IO error. The calls of all operations count, from 1.
  ///
  /// @param isLasting whether all later calls of its operation fail too
  public void failCall(int number, boolean isLasting) {
    failingCall = number;
    keepsFailing = isLasting;
  }

  /// Runs `action` just before a call, as counted by [#failCall].
  public void beforeCall(int number, Runnable action) {
    watchedCall = number;
    watcher = action;
  }

  /// The number of calls so far that could have failed.
  public int calls() {
    return calls;
  }

  /// The operation and path that [#failCall] has hit; empty until then.
  public String failedCall() {
    return failedCall;
  }

  /// Makes every operation fail for all files.
  public void failAll() {
    for (Operation operation : Operation.values()) {
      fail(operation, Path.of("/"));
    }
  }

  /// Delays each force, and some writes, by up to `longest`.
  public void slow(Duration longest) {
    slowNanos = longest.toNanos();
  }

  /// Makes each force of `path`, and of everything below it, wait until [#heal].
  public void hang(Path path) {
    hanging.add(SimulatedDisk.absolute(path));
  }

  /// Blocks every change and force of `path` and everything below it, as `fsfreeze` does.
  public void freeze(Path path) {
    hang(path);
    frozen.add(SimulatedDisk.absolute(path));
  }

  /// Ends [#hang] and [#freeze].
  public void thaw() {
    hanging.clear();
    frozen.clear();
  }

  /// Limits the number of files that the process can have open.
  public void limitDescriptors(int limit) {
    descriptorLimit = limit;
  }

  int descriptorLimit() {
    return descriptorLimit;
  }

  boolean isFrozen(String name) {
    return !frozen.isEmpty()
        && frozen.stream().anyMatch(SimulatedDisk.absolute(Path.of(name))::startsWith);
  }

  /// Clears all faults.
  public void heal() {
    rules.clear();
    thaw();
    descriptorLimit = Integer.MAX_VALUE;
    slowNanos = 0;
  }

  boolean fails(Operation operation, Path path) {
    if (++calls == watchedCall) {
      watcher.run();
    }
    if (calls == failingCall) {
      failedCall = operation + " " + path;
      if (keepsFailing) {
        fail(operation, Path.of("/"));
      }
      return true;
    }
    if (rules.isEmpty()) {
      return false;
    }
    Path absolute = SimulatedDisk.absolute(path);
    return rules.stream()
        .anyMatch(rule -> rule.operation == operation && absolute.startsWith(rule.path));
  }

  boolean hangs(String name) {
    return !hanging.isEmpty()
        && hanging.stream().anyMatch(SimulatedDisk.absolute(Path.of(name))::startsWith);
  }

  /// The number of bytes, of `length`, that are written before a write fails.
  int written(int length) {
    return random.nextInt(length + 1);
  }

  long forceDelayNanos() {
    return slowNanos == 0 ? 0 : random.nextLong(slowNanos);
  }

  long writeDelayNanos() {
    return slowNanos == 0 || random.nextInt(32) != 0 ? 0 : random.nextLong(slowNanos);
  }

  static IOException error(String name) {
    return new IOException(name + ": Input/output error");
  }
}

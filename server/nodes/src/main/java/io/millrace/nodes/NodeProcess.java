package io.millrace.nodes;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A node in its own process. It can be stopped, killed, paused, and restarted with the same data
/// and port. It never outlives this JVM: see [ProcessReaper].
///
/// Any thread may query its state. One thread at a time may start or stop it.
public final class NodeProcess implements AutoCloseable {
  private static final Duration READY_LIMIT = Duration.ofMinutes(2);
  private static final Duration STOP_LIMIT = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(5);

  /// How long a JVM may take to print a thread dump, and how long reading the remaining output may
  /// take after the process has exited.
  private static final Duration OUTPUT_TIMEOUT = Duration.ofSeconds(1);

  private static final int TAIL_LINES = 40;

  private final NodeAddress address;
  private final NodeProgram program;
  private final Path folder;
  private final NodeOutput output;
  private final Duration grace;
  private final ConcurrentLinkedDeque<String> tail = new ConcurrentLinkedDeque<>();
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private @Nullable Process process;

  @GuardedBy("lock")
  private @Nullable Thread listener;

  /// The ready line of the process that was started last.
  private volatile @Nullable String readyLine;

  /// Creates a node without starting it. It is killed if it still runs when this JVM ends.
  ///
  /// @param folder the working directory of the process
  public NodeProcess(NodeAddress address, NodeProgram program, Path folder, NodeOutput output) {
    this(address, program, folder, output, Duration.ZERO);
  }

  /// @param grace how long the node may take to shut down cleanly when this JVM exits
  public NodeProcess(
      NodeAddress address, NodeProgram program, Path folder, NodeOutput output, Duration grace) {
    this.address = address;
    this.program = program;
    this.folder = folder;
    this.output = output;
    this.grace = grace;
  }

  public int id() {
    return address.id();
  }

  public NodeAddress address() {
    return address;
  }

  /// The address for clients.
  public String bootstrap() {
    return address.bootstrap();
  }

  public Path dataDirectory() {
    return program.data();
  }

  // --- Starting

  /// Formats the data directory if need be, starts the node, and waits until it is ready.
  public void start() throws IOException, InterruptedException {
    if (!Files.exists(program.data())) {
      format();
    }
    launch();
    awaitReady();
  }

  /// Formats the data directory, if the program has a separate step for that. Returns how long it
  /// took.
  public Optional<Duration> format() throws IOException, InterruptedException {
    if (program.formatCommand().isEmpty()) {
      return Optional.empty();
    }
    long startNs = System.nanoTime();
    Path log = folder.resolve("format.log");
    Process format =
        new ProcessBuilder(program.formatCommand())
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    int exitCode = format.waitFor();
    if (exitCode != 0) {
      throw new IOException("formatting failed with exit code " + exitCode + ": see " + log);
    }
    return Optional.of(Duration.ofNanos(System.nanoTime() - startNs));
  }

  /// Starts the process if it is not running, without waiting until it is ready.
  public void launch() throws IOException {
    launch(Map.of());
  }

  /// Like [#launch()], with additional environment variables for this process.
  public void launch(Map<String, String> environment) throws IOException {
    lock.lock();
    try {
      if (process != null && process.isAlive()) {
        return;
      }
      readyLine = null;
      ProcessBuilder builder =
          new ProcessBuilder(program.command())
              .redirectErrorStream(true)
              .directory(folder.toFile());
      // The launcher has to use the JDK of this program, whichever `java` is on the path.
      builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
      builder.environment().putAll(program.environment());
      builder.environment().putAll(environment);
      Process started = builder.start();
      ProcessReaper.endWithThisJvm(started, grace);
      started.getOutputStream().close();
      output.note("started, pid " + started.pid());
      process = started;
      listener = Thread.ofPlatform().daemon().name(this + " output").start(() -> listen(started));
    } finally {
      lock.unlock();
    }
  }

  private void listen(Process started) {
    try (BufferedReader lines = started.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        remember(line);
        output.line(line);
        if (readyLine == null && program.isReadyLine().test(line)) {
          readyLine = line;
        }
      }
    } catch (IOException e) {
      remember("(its output cannot be read any more: " + e.getMessage() + ")");
    } finally {
      output.end();
    }
  }

  private void remember(String line) {
    tail.add(line);
    if (tail.size() > TAIL_LINES) {
      tail.poll();
    }
  }

  /// Waits up to two minutes until the node is ready.
  public void awaitReady() throws IOException, InterruptedException {
    awaitReady(READY_LIMIT);
  }

  /// Waits until the node is ready. Throws `IOException`, with the node's last lines, if it exits
  /// first or takes longer than `limit`.
  public void awaitReady(Duration limit) throws IOException, InterruptedException {
    long deadlineNs = System.nanoTime() + limit.toNanos();
    while (!isReady()) {
      if (!isRunning()) {
        awaitOutput();
        throw new IOException(this + " exited; its last lines:\n" + outputTail());
      }
      if (System.nanoTime() > deadlineNs) {
        String lastLines = outputTail();
        dumpThreads();
        throw new IOException(
            "%s is not ready after %d s; its last lines:\n%s"
                .formatted(this, limit.toSeconds(), lastLines));
      }
      Thread.sleep(POLL);
    }
  }

  // --- State

  /// Whether the node has printed its ready line since its last start.
  public boolean isReady() {
    return readyLine != null && isRunning();
  }

  /// The line in which the node reported that it is ready.
  public String readyLine() {
    return Objects.requireNonNull(readyLine, "not ready yet");
  }

  public boolean isRunning() {
    Process current = process();
    return current != null && current.isAlive();
  }

  /// The last lines that the node has printed, across restarts.
  public String outputTail() {
    return String.join("\n", tail);
  }

  /// The process. Like [#kill] and [#stop], this throws `IllegalStateException` if the node is not
  /// running, so that a node that died is not mistaken for one that was stopped.
  public ProcessHandle handle() {
    return running().toHandle();
  }

  private Process running() {
    Process current = process();
    if (current == null || !current.isAlive()) {
      throw new IllegalStateException(this + " is not running; its last lines:\n" + outputTail());
    }
    return current;
  }

  private @Nullable Process process() {
    lock.lock();
    try {
      return process;
    } finally {
      lock.unlock();
    }
  }

  // --- Stopping and fault injection

  /// Sends SIGTERM, and waits until the process ends. Returns the exit code.
  public int stop() throws IOException, InterruptedException {
    askToStop();
    return awaitStop();
  }

  /// Sends SIGTERM.
  public void askToStop() {
    output.note("SIGTERM");
    // Process.destroy would also close the stream on which the node reports its stop.
    handle().destroy();
  }

  /// Waits until the process exits after [#askToStop]. Returns the exit code.
  ///
  /// If that takes longer than a minute, writes a thread dump to the node's log, kills it, and
  /// throws `IOException`.
  public int awaitStop() throws IOException, InterruptedException {
    Process current = Objects.requireNonNull(process(), "launch first");
    if (!current.waitFor(STOP_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
      String lastLines = outputTail();
      dumpThreads();
      killIfRunning();
      throw new IOException(
          "%s did not stop within %d s of SIGTERM; its last lines:\n%s"
              .formatted(this, STOP_LIMIT.toSeconds(), lastLines));
    }
    awaitOutput();
    return current.exitValue();
  }

  /// Waits until the node exits, by itself or by a signal from elsewhere.
  public void awaitEnd() throws InterruptedException {
    Process current = process();
    if (current != null) {
      current.waitFor();
      awaitOutput();
    }
  }

  /// Sends SIGKILL to the node (and to its launcher, if there is one), and waits until it exits.
  public void kill() throws InterruptedException {
    kill(running());
  }

  /// Like [#kill], but does nothing if the node is not running.
  public void killIfRunning() throws InterruptedException {
    Process current = process();
    if (current != null && current.isAlive()) {
      kill(current);
    }
  }

  private void kill(Process current) throws InterruptedException {
    output.note("SIGKILL");
    for (ProcessHandle part : ProcessReaper.kill(current)) {
      part.onExit().join();
    }
    awaitOutput();
  }

  /// Waits until the output of an exited process has been read.
  private void awaitOutput() throws InterruptedException {
    Thread current;
    lock.lock();
    try {
      current = listener;
    } finally {
      lock.unlock();
    }
    if (current != null) {
      current.join(OUTPUT_TIMEOUT);
    }
  }

  /// Sends SIGSTOP, so that the node does nothing until [#resume].
  public void pause() throws IOException, InterruptedException {
    signal("STOP");
  }

  public void resume() throws IOException, InterruptedException {
    signal("CONT");
  }

  /// Makes the node's JVM print a thread dump.
  public void dumpThreads() throws IOException, InterruptedException {
    signal("QUIT");
    Thread.sleep(OUTPUT_TIMEOUT);
  }

  /// Sends a signal. Does nothing if the node is not running.
  private void signal(String name) throws IOException, InterruptedException {
    Process current = process();
    if (current != null && current.isAlive()) {
      output.note("SIG" + name);
      new ProcessBuilder("kill", "-" + name, Long.toString(current.pid())).start().waitFor();
    }
  }

  @Override
  public void close() {
    try {
      killIfRunning();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public String toString() {
    return "node " + id();
  }
}

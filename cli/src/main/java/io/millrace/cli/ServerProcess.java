package io.millrace.cli;

import io.millrace.broker.BrokerServer;
import io.millrace.cli.console.NodeApplication;
import io.millrace.cli.environment.ImageVariables;
import io.millrace.cli.log.DetachedOutput;
import io.millrace.config.BrokerConfig;
import io.millrace.config.Listener;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.host.jdk.FailureHandler;
import io.millrace.host.jdk.JdkHost;
import io.millrace.main.AllFeatures;
import io.millrace.metadata.LaterRecordException;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.protocol.record.NativeCodecs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The process of `millrace server`: starts the broker, reports when it is ready, and stops it on
/// SIGTERM and SIGINT.
///
/// [State] goes STARTING → SERVING → STOPPING, or STARTING → STOPPING if the start fails or a
/// signal arrives first. The main thread records the outcome of the start, and the shutdown hook
/// records a signal.
final class ServerProcess {
  private static final Logger LOG = LoggerFactory.getLogger(ServerProcess.class);

  private static final byte[] OUT_OF_HEAP =
      ("millrace: the heap of "
              + (Runtime.getRuntime().maxMemory() >> 20)
              + " MB is too small for what this node holds, and the process ends. No data is harmed. Start it with a larger --heap (docs/troubleshooting.md#the-heap-is-too-small)\n")
          .getBytes(StandardCharsets.UTF_8);

  private enum State {
    STARTING,
    SERVING,
    STOPPING
  }

  /// The time limit for stopping a broker that is still starting. The next start repeats an
  /// unfinished recovery.
  private static final Duration STARTING_LIMIT = Duration.ofSeconds(10);

  /// The time that a stop gets to move leaders away although a disk hangs.
  private static final Duration HUNG_STOP_LIMIT = Duration.ofSeconds(30);

  private final AtomicReference<State> state = new AtomicReference<>(State.STARTING);
  private final CountDownLatch startEnded = new CountDownLatch(1);
  private final Host host;
  private final BrokerConfig config;
  private final BrokerServer broker;

  private ServerProcess(BrokerConfig config) {
    this.config = config;
    int backlog = config.settings().get(BrokerKeys.SOCKET_LISTEN_BACKLOG_SIZE);
    this.host = new JdkHost(new Failures(), backlog);
    this.broker =
        new BrokerServer(
            host,
            config,
            AllFeatures.LIST,
            new ProcessMetrics(),
            users -> NodeApplication.of(host, users));
  }

  /// Runs a server until a signal ends the process. Returns only if it could not be started.
  static int run(ServerOptions options) {
    JdkHost.limitCarriers();
    // A restarted pod has a new address, and the JVM would keep the old one for 30 s.
    Security.setProperty(
        "networkaddress.cache.ttl", System.getProperty("sun.net.inetaddr.ttl", "2"));
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
    try {
      return new ServerProcess(ServerSettings.read(options)).run();
    } catch (Exception | Error e) {
      return explain(e, false);
    }
  }

  private static int explain(Throwable failure, boolean rejoins) {
    if (isOutOfHeap(failure)) {
      reportOutOfHeap();
      halt(Millrace.BUG);
    }
    return StartFailure.explain(failure)
        .map(
            line -> {
              System.err.println("millrace: " + StartFailure.entry(failure).addTo(line));
              // A service manager starts the node again, unless the settings are at fault.
              return StartFailure.mayPass(failure, rejoins) ? Millrace.BUG : Millrace.FAILED;
            })
        .orElseGet(
            () -> {
              LOG.error("The server failed to start. This is a bug; please report it.", failure);
              return Millrace.BUG;
            });
  }

  private int run() throws InterruptedException {
    NativeCodecs.alsoTry(config.storage().directories());
    // The shutdown hook does the work.
    broker.onRemoved(() -> host.tasks().startDedicated("removal", () -> System.exit(Millrace.OK)));
    Thread.setDefaultUncaughtExceptionHandler(ServerProcess::threadFailed);
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    // Only a task can be cancelled without harm to the files that it uses.
    Tasks.Task start = host.tasks().startDedicated("start", () -> start(failure));
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(start), "stop"));
    startEnded.await();
    Throwable reason = failure.get();
    if (state.compareAndSet(State.STARTING, reason == null ? State.SERVING : State.STOPPING)) {
      if (reason != null) {
        return explain(
            reason, config.settings().get(BrokerKeys.CONTROLLER_QUORUM_AUTO_JOIN_ENABLE));
      }
      announce();
      JdkHost.reserveThreads();
      loadCodecs();
    }
    new CountDownLatch(1).await(); // the hook ends the process
    return Millrace.OK;
  }

  private void start(AtomicReference<@Nullable Throwable> failure) {
    try {
      new AddressWait(host.net(), host.clock()).await(config.network());
      broker.start();
    } catch (Exception | Error e) {
      failure.set(e);
    } finally {
      startEnded.countDown();
    }
  }

  private void announce() {
    System.out.println(
        "millrace is ready: "
            + address()
            + ", data "
            + data()
            + ", durability "
            + broker.durability()
            + ", "
            + ProcessAge.millis()
            + " ms since process start");
    if (ImageVariables.isInImage(System.getenv())) {
      // Testcontainers' modules wait for one of these phrases of Kafka's log.
      System.out.printf(
          "In Kafka's words: Transitioning from RECOVERY to RUNNING, [KafkaServer id=%d] started, Kafka Server started%n",
          config.node().id());
    }
    System.out.flush();
    boolean hasRules = !config.settings().get(BrokerKeys.AUTHORIZER_CLASS_NAME).isBlank();
    for (Listener listener : config.network().listeners()) {
      if (!hasRules && !listener.isLoopback() && listener.allowsAnonymous()) {
        LOG.warn(
            "Listener {} lets everybody on the network do everything. docs/security.md says how to"
                + " set up authentication and ACLs",
            listener.name());
      }
    }
  }

  /// Runs after the broker is ready, because it takes a tenth of the start. A request that needs a
  /// codec earlier loads it on demand.
  private static void loadCodecs() {
    NativeCodecs.load().ifPresent(LOG::warn);
  }

  private String data() {
    return String.join(",", config.storage().directories().stream().map(Path::toString).toList());
  }

  private String address() {
    if (!config.node().isBroker()) {
      return "controller " + config.network().controller().orElseThrow().advertised();
    }
    List<String> addresses = broker.endpoints().stream().map(Object::toString).toList();
    return "bootstrap " + String.join(",", addresses);
  }

  /// The shutdown hook. It halts the process itself, because the JVM's exit code would report the
  /// signal instead of the outcome of the stop.
  private void stop(Tasks.Task start) {
    State before = state.getAndSet(State.STOPPING);
    if (before == State.STOPPING) {
      return; // the start failed, and its exit code stands
    }
    if (before == State.SERVING) {
      LOG.info("Stopping");
      host.tasks().startDedicated("stop limit", this::endIfDiskHangs);
    } else {
      LOG.info("Stopping before the start is done");
      host.tasks().startDedicated("stop limit", this::endLater);
      start.cancel();
    }
    halt(stopBroker());
  }

  private void endIfDiskHangs() throws InterruptedException {
    LOG.error(
        "The stop cannot finish, because the disk of log directory {} hangs. The process ends, and the next start recovers",
        broker.awaitHungDirectory(HUNG_STOP_LIMIT));
    halt(Millrace.BUG);
  }

  private void endLater() throws InterruptedException {
    host.clock().sleep(STARTING_LIMIT);
    LOG.info("Stopped in the middle of the start");
    halt(Millrace.OK);
  }

  private int stopBroker() {
    try {
      startEnded.await();
      broker.stop();
      LOG.info("Stopped");
      return Millrace.OK;
    } catch (Exception e) {
      LOG.error("The stop was not clean; the next start recovers", e);
      return Millrace.BUG;
    }
  }

  private static final class Failures implements FailureHandler {
    @Override
    public void taskFailed(String task, Throwable failure) {
      ServerProcess.taskFailed(task, failure);
    }

    @Override
    public void shortage(String message) {
      LOG.warn("{}", message);
    }
  }

  /// For threads that are not tasks, such as those of the consensus engine.
  private static void threadFailed(Thread thread, Throwable failure) {
    if (failure instanceof VirtualMachineError || isOutOfHeap(failure)) {
      taskFailed(thread.getName(), failure);
    }
    LOG.error("Thread {} failed", thread.getName(), failure);
  }

  /// Halts the process, because no other task takes over the work of a failed one. The data is as
  /// safe as after a crash.
  private static void taskFailed(String task, Throwable failure) {
    try {
      if (isOutOfHeap(failure)) {
        reportOutOfHeap();
      } else if (failure instanceof OutOfMemoryError) {
        LOG.error(
            "Task {} lacks memory or a thread, and the process ends: {}. No data is harmed (docs/limits.md)",
            task,
            failure.getMessage());
      } else if (failure instanceof IOException || failure instanceof LaterRecordException) {
        LOG.error("Task {} cannot continue, and the process ends: {}", task, failure.getMessage());
        LOG.debug("The failure of task {}", task, failure);
      } else {
        LOG.error(
            "Task {} failed; the process ends. This is a bug; please report it.", task, failure);
      }
    } finally {
      halt(Millrace.BUG);
    }
  }

  private static boolean isOutOfHeap(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof OutOfMemoryError && "Java heap space".equals(cause.getMessage())) {
        return true;
      }
    }
    return false;
  }

  /// Allocates nothing.
  private static void reportOutOfHeap() {
    System.err.write(OUT_OF_HEAP, 0, OUT_OF_HEAP.length);
    System.err.flush();
  }

  private static void halt(int exitCode) {
    try {
      DetachedOutput.drainStandardError();
    } finally {
      Runtime.getRuntime().halt(exitCode);
    }
  }
}

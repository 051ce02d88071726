package io.millrace.interop;

import io.millrace.bench.BrokerKind;
import io.millrace.bench.peer.Repository;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// One broker process for all tests of a class, on a fresh directory under `target/brokers`. Data
/// and output stay there after a failure.
///
/// With `-Dinterop.broker=kafka` the same tests run against Apache Kafka's broker: a test that
/// fails there expects something that Kafka does not do. `-Dinterop.bootstrap=host:port` names a
/// broker that is already running, of any release.
public final class BrokerProcessExtension implements BeforeAllCallback, AfterAllCallback {
  private static final @Nullable String RUNNING = System.getProperty("interop.bootstrap");

  private final Repository repository;
  private final BrokerKind kind;
  private final Map<String, String> settings;
  private @Nullable NodeProcess process;

  private BrokerProcessExtension(
      Repository repository, BrokerKind kind, Map<String, String> settings) {
    this.repository = repository;
    this.kind = kind;
    this.settings = settings;
  }

  /// Apache Kafka's broker, whatever the others are.
  public static BrokerProcessExtension kafka() {
    return kafka(Map.of());
  }

  public static BrokerProcessExtension kafka(Map<String, String> settings) {
    return new BrokerProcessExtension(Repository.find(), BrokerKind.KAFKA, settings);
  }

  /// The broker of Apache Kafka 3.9, which has classic groups and the first version of
  /// transactions.
  public static BrokerProcessExtension oldKafka() {
    return new BrokerProcessExtension(
        Repository.find().withOldKafka(),
        BrokerKind.KAFKA,
        Map.of("group.initial.rebalance.delay.ms", "0"));
  }

  /// A broker with these settings, started before the tests of the class that registers it.
  public static BrokerProcessExtension with(String... namesAndValues) {
    var settings = new TreeMap<String, String>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      settings.put(namesAndValues[i], namesAndValues[i + 1]);
    }
    return new BrokerProcessExtension(Repository.find(), kind(), settings);
  }

  /// A broker that is not started yet, on an empty directory of this name.
  public static NodeProcess create(String name, Map<String, String> settings) throws IOException {
    return create(Repository.find(), kind(), name, settings);
  }

  private static NodeProcess create(
      Repository repository, BrokerKind kind, String name, Map<String, String> settings)
      throws IOException {
    return kind.create(repository, emptyFolder(name), settings);
  }

  /// Returns a folder under `target/brokers`, without what an earlier run has left in it.
  public static Path emptyFolder(String name) throws IOException {
    Path folder = Repository.find().root().resolve("lab/interop/target/brokers").resolve(name);
    deleteRecursively(folder);
    return Files.createDirectories(folder);
  }

  public static BrokerKind kind() {
    String id = System.getProperty("interop.broker", BrokerKind.MILLRACE_FSYNC.id());
    return Arrays.stream(BrokerKind.values())
        .filter(kind -> kind.id().equals(id))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no broker of this name: " + id));
  }

  @Override
  public void beforeAll(ExtensionContext context) throws Exception {
    if (RUNNING == null) {
      process = create(repository, kind, context.getRequiredTestClass().getSimpleName(), settings);
      process.start();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws Exception {
    if (RUNNING != null) {
      return;
    }
    try (NodeProcess stopping = process()) {
      int exitCode = stopping.stop();
      // Kafka's broker ends with the exit code of the signal.
      if (kind.isMillrace() && exitCode != 0) {
        throw new IllegalStateException(
            "SIGTERM: exit code " + exitCode + "; last lines:\n" + stopping.outputTail());
      }
    }
  }

  public NodeProcess process() {
    return Objects.requireNonNull(process, "the broker has not been started");
  }

  public String bootstrap() {
    return RUNNING == null ? process().bootstrap() : RUNNING;
  }

  public KafkaClients clients() {
    return new KafkaClients(bootstrap());
  }

  /// Runs one of Kafka's tools and returns what it printed; fails unless it ended with exit code 0.
  public String kafkaTool(String mainClass, String... arguments) throws Exception {
    var all = new ArrayList<String>(List.of("--bootstrap-server", bootstrap()));
    all.addAll(List.of(arguments));
    return KafkaTools.run(mainClass, all).orFail().output();
  }

  public static void deleteRecursively(Path folder) throws IOException {
    if (!Files.exists(folder)) {
      return;
    }
    Files.walkFileTree(
        folder,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.delete(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException e)
              throws IOException {
            Files.delete(visited);
            return FileVisitResult.CONTINUE;
          }
        });
  }
}

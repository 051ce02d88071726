package io.millrace.chaos;

import io.millrace.bench.crowd.Crowd;
import io.millrace.bench.crowd.SystemFaults;
import io.millrace.chaos.cluster.ChaosSettings;
import io.millrace.chaos.cluster.Cluster;
import io.millrace.chaos.cluster.Scenario;
import io.millrace.chaos.workload.Availability;
import io.millrace.chaos.workload.Clients;
import io.millrace.chaos.workload.ClusterView;
import io.millrace.chaos.workload.ColdReads;
import io.millrace.chaos.workload.FinalRead;
import io.millrace.chaos.workload.Keys;
import io.millrace.chaos.workload.OwnClients;
import io.millrace.chaos.workload.Queues;
import io.millrace.chaos.workload.Recording;
import io.millrace.chaos.workload.Session;
import io.millrace.chaos.workload.Workload;
import io.millrace.checker.Checker;
import io.millrace.checker.Report;
import io.millrace.nodes.NodeProcess;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A run: a new cluster, clients, faults, the final phase and the report. The logs and the report
/// are kept in the run directory. The data is kept only if the run failed.
final class ChaosRun {
  private static final Duration READY = Duration.ofMinutes(1);
  private static final Duration CAUGHT_UP = Duration.ofSeconds(90);

  private final ChaosSettings settings;
  private final boolean isOwnOnly;
  private final boolean hasCrowd;
  private final Consumer<String> out;

  /// @param isOwnOnly whether to leave out Kafka's producers and consumers
  ChaosRun(ChaosSettings settings, boolean isOwnOnly, boolean hasCrowd, Consumer<String> out) {
    this.hasCrowd = hasCrowd;
    this.settings = settings;
    this.isOwnOnly = isOwnOnly;
    this.out = out;
  }

  ChaosReport run() throws Exception {
    long startNs = System.nanoTime();
    ChaosReport report;
    try (Cluster cluster = new Cluster(settings, settings.brokers() > 1, hasCrowd);
        Crowd crowd = new Crowd(cluster.nodes())) {
      Thread hook = new Thread(() -> closeQuietly(cluster), "chaos-end");
      Runtime.getRuntime().addShutdownHook(hook);
      report = run(cluster, crowd, startNs);
      Files.writeString(settings.directory().resolve("report.txt"), report.text());
      Runtime.getRuntime().removeShutdownHook(hook);
    }
    if (report.isClean()) {
      deleteData();
    }
    return report;
  }

  private static void closeQuietly(Cluster cluster) {
    try {
      cluster.close();
    } catch (IOException e) {
      System.err.println("cleaning up: " + e.getMessage());
    }
  }

  private ChaosReport run(Cluster cluster, Crowd crowd, long startNs) throws Exception {
    SplittableRandom random = new SplittableRandom(settings.seed());
    cluster.launch();
    cluster.awaitReady(READY);
    Clients clients =
        new Clients(cluster.bootstrap(), hasCrowd ? Crowd.clientSettings() : Map.of());
    Keys keys = new Keys();
    Session session = session(random.nextLong(), clients, keys);
    OwnClients own = new OwnClients(session);
    List<String> anomalies = new ArrayList<>();
    List<String> skipped = new ArrayList<>();
    List<Scenario> possible = new ArrayList<>();
    for (Scenario scenario : settings.scenarios()) {
      scenario
          .obstacle(cluster)
          .ifPresentOrElse(
              reason -> skipped.add(scenario.title() + " " + reason), () -> possible.add(scenario));
    }
    Nemesis nemesis;
    List<String> summaries = new ArrayList<>();
    try (ClusterView view = new ClusterView(clients, settings.brokers())) {
      view.awaitBrokers(CAUGHT_UP);
      view.createTopics(settings);
      if (hasCrowd) {
        crowd.gather();
      }
      Stage stage = new Stage(cluster, view, random.split());
      nemesis = new Nemesis(stage, session, possible, out);
      Workload workload = new Workload(session, isOwnOnly);
      workload.start(own, settings.rate(), random.split());
      Queues queues =
          new Queues(
              session,
              view,
              possible.contains(Scenario.CLOCK_JUMP) ? Faults.MAX_CLOCK_JUMP : Duration.ZERO);
      if (!isOwnOnly) {
        queues.start(settings, random.split());
      }
      Optional<ColdReads> coldReads =
          settings.storage().isTiered()
              ? Optional.of(new ColdReads(session, view))
              : Optional.empty();
      coldReads.ifPresent(reads -> reads.start(workload, random.split()));
      if (hasCrowd) {
        summaries.add(press(crowd, anomalies));
      }
      nemesis.run(settings.duration());
      workload.stop();
      out.accept("final phase");
      cluster.healAll();
      awaitRecovery(cluster, view, anomalies);
      coldReads.ifPresent(ColdReads::awaitColdPartitions);
      readAll(cluster, session, own, anomalies);
      if (!isOwnOnly) {
        summaries.addAll(queues.finish());
      }
      coldReads.map(ColdReads::finish).ifPresent(summaries::add);
    }
    out.accept("checking");
    anomalies.addAll(session.recording().anomalies());
    Report found = Checker.checkWithFinalReads(session.recording().history(startNs));
    if (!found.isClean()) {
      anomalies.add(found.toString());
    }
    return new ChaosReport(
        settings,
        cluster.network().hasFaults() ? "network namespaces" : "loopback",
        skipped,
        nemesis.episodes(),
        session,
        summaries,
        (System.nanoTime() - startNs) / 1e9,
        anomalies);
  }

  /// No fault has been injected yet, so nothing explains a fenced broker. Returns a summary.
  private String press(Crowd crowd, List<String> anomalies) throws Exception {
    Duration longest = crowd.press(new SystemFaults(settings.directory()));
    for (int id = 1; id <= settings.brokers(); id++) {
      Files.readAllLines(settings.directory().resolve("node-" + id + ".log")).stream()
          .filter(line -> line.contains(Crowd.FENCING))
          .forEach(line -> anomalies.add("fenced without a fault: " + line));
    }
    return "crowd: a small producer waited up to " + longest.toMillis() + " ms";
  }

  private static Session session(long run, Clients clients, Keys keys) {
    return new Session(
        run, clients, keys, new Recording(), new Availability(keys.count()), new AtomicBoolean());
  }

  private static void awaitRecovery(Cluster cluster, ClusterView view, List<String> anomalies)
      throws Exception {
    try {
      cluster.awaitReady(READY);
    } catch (IOException e) {
      anomalies.add("stuck-after-heal: " + e.getMessage());
    }
    List<String> behind = view.underReplicated();
    long deadlineNs = System.nanoTime() + CAUGHT_UP.toNanos();
    while (!behind.isEmpty() && System.nanoTime() < deadlineNs) {
      Thread.sleep(200);
      behind = view.underReplicated();
    }
    behind.forEach(text -> anomalies.add("under-replicated after heal: " + text));
  }

  private void readAll(Cluster cluster, Session session, OwnClients own, List<String> anomalies)
      throws Exception {
    // The groups have to catch up.
    Session last = session.withOwnEnd();
    Workload members = new Workload(last, isOwnOnly);
    members.startLastMembers(own, new SplittableRandom(1));
    FinalRead finalRead = new FinalRead(last, members.pipelineOutputs());
    String missing = finalRead.run();
    anomalies.addAll(finalRead.pipelineAnomalies());
    if (!missing.isEmpty()) {
      anomalies.add("unseen: " + missing);
      for (NodeProcess node : cluster.nodes()) {
        node.dumpThreads();
      }
    }
    members.checkOwnGroups(own);
    members.stop();
  }

  private void deleteData() throws IOException {
    if (Files.exists(settings.store())) {
      deleteTree(settings.store());
    }
    for (int id = 1; id <= settings.brokers(); id++) {
      Files.deleteIfExists(settings.directory().resolve("node-" + id + ".img"));
      Path data = settings.directory().resolve("node-" + id);
      if (Files.exists(data)) {
        deleteTree(data);
      }
    }
  }

  private static void deleteTree(Path directory) throws IOException {
    Files.walkFileTree(
        directory,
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
            if (e != null) {
              throw e;
            }
            Files.delete(visited);
            return FileVisitResult.CONTINUE;
          }
        });
  }
}

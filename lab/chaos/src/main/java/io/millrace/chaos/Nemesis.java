package io.millrace.chaos;

import io.millrace.chaos.cluster.Pace;
import io.millrace.chaos.cluster.Scenario;
import io.millrace.chaos.workload.ClusterView;
import io.millrace.chaos.workload.Keys;
import io.millrace.chaos.workload.Session;
import io.millrace.nodes.NodeProcess;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Injects faults one after another, sometimes two at a time. Heals them, and checks that all
/// partitions accept writes again.
final class Nemesis {
  /// A partition is stuck if no write was acknowledged for this long after the fault was healed.
  private static final Duration STUCK = Duration.ofSeconds(60);

  /// One fault, or several at the same time. Times use the history's clock.
  ///
  /// @param stuck partitions that were not written to again
  record Episode(
      List<Scenario> scenarios, String text, long fromNs, long healedNs, List<String> stuck) {
    String title() {
      return String.join("+", scenarios.stream().map(Scenario::title).toList());
    }
  }

  private final Stage stage;
  private final Session session;
  private final List<Scenario> scenarios;
  private final Consumer<String> out;
  private final List<Episode> episodes = new ArrayList<>();

  /// @param scenarios the scenarios that are possible here
  Nemesis(Stage stage, Session session, List<Scenario> scenarios, Consumer<String> out) {
    this.stage = stage;
    this.session = session;
    this.scenarios = List.copyOf(scenarios);
    this.out = out;
  }

  /// Injects faults until the time is up. Every scenario runs once before any repeats.
  void run(Duration duration) throws Exception {
    long endNs = System.nanoTime() + duration.toNanos();
    List<Scenario> deck = new ArrayList<>();
    while (System.nanoTime() < endNs) {
      Pace.millis(stage.random().nextLong(2000, 5000));
      if (deck.isEmpty()) {
        deck.addAll(stage.shuffled(scenarios));
      }
      if (deck.isEmpty()) {
        continue;
      }
      List<Scenario> chosen = new ArrayList<>(List.of(deck.removeLast()));
      if (chosen.getFirst().mixes()
          && !deck.isEmpty()
          && deck.getLast().mixes()
          && stage.random().nextInt(4) == 0) {
        chosen.add(deck.removeLast());
      }
      episode(chosen);
    }
  }

  private void episode(List<Scenario> chosen) throws Exception {
    Faults faults = new Faults(stage);
    List<Fault> begun = new ArrayList<>();
    List<Scenario> done = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    long fromNs = System.nanoTime();
    for (Scenario scenario : chosen) {
      if (stage.hasFree()) {
        try {
          Fault fault = faults.begin(scenario);
          say(scenario.title() + ": " + fault.text());
          begun.add(fault);
          done.add(scenario);
        } catch (ClusterView.NoAnswer e) {
          problems.add(scenario.title() + " could not begin: " + e.getMessage());
        }
      }
    }
    Pace.millis(stage.random().nextLong(1000, 10_000));
    for (Fault fault : begun.reversed()) {
      try {
        fault.cure().apply();
      } catch (ClusterView.NoAnswer e) {
        problems.add("'" + fault.text() + "' could not be undone: " + e.getMessage());
      }
    }
    stage.clear();
    stage.cluster().healAll();
    long healedNs = System.nanoTime();
    List<String> stuck = awaitWritten(healedNs);
    String text = String.join("; ", begun.stream().map(Fault::text).toList());
    Episode episode = new Episode(done, text, fromNs, healedNs, stuck);
    if (!done.isEmpty()) {
      episodes.add(episode);
    }
    say("healed; written again after %d ms".formatted((System.nanoTime() - healedNs) / 1_000_000));
    for (String problem : problems) {
      session.recording().anomaly("admin", problem);
      say(problem);
    }
    if (!stuck.isEmpty()) {
      session
          .recording()
          .anomaly("stuck-after-heal", "%s: after %s: %s".formatted(episode.title(), STUCK, stuck));
      for (NodeProcess node : stage.cluster().nodes()) {
        node.dumpThreads();
      }
    }
  }

  /// @return the partitions that accepted no writes, with their state in the cluster
  private List<String> awaitWritten(long sinceNs) throws InterruptedException {
    long deadlineNs = sinceNs + STUCK.toNanos();
    while (true) {
      List<String> waiting = new ArrayList<>();
      for (String topic : Keys.PLAIN) {
        for (int i = 0; i < Keys.PARTITIONS; i++) {
          if (session.availability().lastNs(session.keys().of(topic, i)) <= sinceNs) {
            waiting.add(topic + "-" + i);
          }
        }
      }
      if (waiting.isEmpty()) {
        return waiting;
      }
      if (System.nanoTime() > deadlineNs) {
        say("STUCK: " + waiting);
        waiting.addAll(stage.view().underReplicated());
        return waiting;
      }
      Thread.sleep(20);
    }
  }

  private void say(String text) {
    out.accept(LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS) + " " + text);
  }

  List<Episode> episodes() {
    return List.copyOf(episodes);
  }
}

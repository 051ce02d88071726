package io.millrace.chaos.cluster;

import io.millrace.bench.peer.Repository;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The settings of a run.
///
/// @param brokers the number of nodes. A single node runs without a quorum
/// @param duration the duration of the phase with faults
/// @param seed decides the choice and the timing of faults
/// @param scenarios the faults to choose from; none for a run without faults
/// @param rate the records per second of all plain producers together
/// @param repository the repository with `bin/millrace`
/// @param directory the directory for data, logs and report. It must not exist, or be empty
public record ChaosSettings(
    int brokers,
    Duration duration,
    long seed,
    List<Scenario> scenarios,
    Storage storage,
    int rate,
    Repository repository,
    Path directory) {
  private static final int MAX_BROKERS = 9;
  private static final int MAX_RATE = 100_000;

  public ChaosSettings {
    scenarios = List.copyOf(scenarios);
    if (brokers < 1 || brokers > MAX_BROKERS) {
      throw new IllegalArgumentException(
          "--brokers: " + brokers + " is not from 1 to " + MAX_BROKERS);
    }
    if (rate < 1 || rate > MAX_RATE) {
      throw new IllegalArgumentException("--rate: " + rate + " is not from 1 to " + MAX_RATE);
    }
  }

  /// The default directory for runs.
  public static Path runs(Repository repository) {
    return repository.root().resolve("lab/chaos/target/runs");
  }

  /// The object store of a run with tiering. It is not on the disk of any node.
  public Path store() {
    return directory.resolve("store");
  }

  public int replicationFactor() {
    return Math.min(3, brokers);
  }

  public int minInsyncReplicas() {
    return brokers >= 3 ? 2 : 1;
  }
}

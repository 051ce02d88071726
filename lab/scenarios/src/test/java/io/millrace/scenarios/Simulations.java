package io.millrace.scenarios;

import io.millrace.broker.fixture.SimulatedSeeds;
import io.millrace.scenarios.broker.SimulatedGroupsRun;
import io.millrace.scenarios.broker.SimulatedTransactionsRun;
import io.millrace.scenarios.cluster.SimulatedClusterRun;
import io.millrace.scenarios.cluster.SimulatedTieringRun;
import io.millrace.scenarios.mirror.MirrorRun;
import io.millrace.scenarios.queue.SimulatedQueuesRun;
import io.millrace.scenarios.swarm.SwarmRun;
import java.nio.file.Path;
import java.util.function.LongFunction;

/// The simulations whose seeds `build/test seeds` searches.
enum Simulations {
  SWARM(SwarmRun.class, SwarmRun::run, 30),
  MIRROR(MirrorRun.class, MirrorRun::run, 5),
  CLUSTER(SimulatedClusterRun.class, SimulatedClusterRun::run, 10),
  TIERING(SimulatedTieringRun.class, SimulatedTieringRun::run, 5),
  QUEUES(SimulatedQueuesRun.class, SimulatedQueuesRun::run, 10),
  GROUPS(SimulatedGroupsRun.class, SimulatedGroupsRun::run, 20),
  TRANSACTIONS(SimulatedTransactionsRun.class, SimulatedTransactionsRun::run, 20);

  /// Lists the seeds that have failed, one a line: the simulation, a space, and the seed.
  static final Path FAILED_SEEDS = Path.of("src/test/resources/failed-seeds.txt");

  final Class<?> program;

  @SuppressWarnings("ImmutableEnumChecker") // a static method
  final LongFunction<SimulatedSeeds.Result> run;

  /// The seeds that one JVM runs in a turn.
  final int seedsInATurn;

  Simulations(Class<?> program, LongFunction<SimulatedSeeds.Result> run, int seedsInATurn) {
    this.program = program;
    this.run = run;
    this.seedsInATurn = seedsInATurn;
  }
}

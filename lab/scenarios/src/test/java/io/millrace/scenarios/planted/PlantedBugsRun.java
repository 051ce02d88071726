package io.millrace.scenarios.planted;

import io.millrace.broker.fixture.SimulatedSeeds;
import io.millrace.scenarios.cluster.SimulatedClusterRun;
import io.millrace.scenarios.cluster.SimulatedTieringRun;
import io.millrace.scenarios.swarm.SwarmRun;
import java.util.List;
import java.util.regex.Pattern;

/// Prints for each planted bug the first seed that catches it, and what it was caught by.
final class PlantedBugsRun {
  private static final int SHOWN = 150;

  /// The lines that [SimulatedSeeds#replayable] puts before the failure.
  private static final int PREFIX_LINES = 2;

  private static final Pattern FOUND = Pattern.compile("(\\w+) +(\\d+)  .*");

  private PlantedBugsRun() {}

  /// The arguments are the number of seeds and the bugs. A bug of omitted code takes effect only if
  /// its class is on the class path.
  public static void main(String[] arguments) {
    int seeds = Integer.parseInt(arguments[0]);
    for (String name : List.of(arguments).subList(1, arguments.length)) {
      System.out.println(search(PlantedBug.valueOf(name), seeds));
    }
  }

  /// Runs seeds until one fails, and says which one did, and why.
  static String search(PlantedBug bug, int seeds) {
    for (long seed = 0; seed < seeds; seed++) {
      try {
        if (bug.deed().isPresent()) {
          SwarmRun.runWithDeed(seed, bug.deed().get());
        } else if (bug.needsSwarm()) {
          SwarmRun.run(seed);
        } else if (bug.needsStore()) {
          SimulatedTieringRun.run(seed);
        } else {
          SimulatedClusterRun.run(seed, new PlantedBugs(bug, seed));
        }
      } catch (AssertionError e) {
        return "%-34s %4d  %s".formatted(bug, seed, how(e));
      }
    }
    return "%-34s    -  not found by %d seeds".formatted(bug, seeds);
  }

  /// Whether a line of [#search] names a seed.
  static boolean isFound(String line) {
    return FOUND.matcher(line).matches();
  }

  private static String how(AssertionError failure) {
    List<String> lines =
        String.valueOf(failure.getMessage()).lines().skip(PREFIX_LINES).limit(2).toList();
    String line = String.join(" ", lines);
    return line.length() > SHOWN ? line.substring(0, SHOWN) + "..." : line;
  }
}

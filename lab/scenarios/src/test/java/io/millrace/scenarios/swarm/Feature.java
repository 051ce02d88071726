package io.millrace.scenarios.swarm;

import io.millrace.broker.fixture.SimulatedProgram;
import io.millrace.scenarios.mirror.MirrorSite;
import io.millrace.scenarios.oracle.Checks;
import io.millrace.scenarios.oracle.Ledger;
import io.millrace.scenarios.oracle.Rewind;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The part that a feature of the product plays in the swarm. To add one, implement this and list
/// it in [Features]. Records that go through the [Ledger] need no check of their own.
interface Feature {
  /// Adds the settings of the brokers of a new cluster.
  default void configure(Map<String, String> broker) {}

  /// Adds the settings of a new topic.
  default void configureTopic(String topic, Map<String, String> settings) {}

  /// Creates what is missing for the programs. Called on a healthy cluster before each shift.
  default void setUp() {}

  /// The clients that run during a shift, by the names of their hosts.
  default SortedMap<String, SimulatedProgram.Body> programs() {
    return new TreeMap<>();
  }

  /// What an operator may do at any moment.
  default List<Deed> deeds() {
    return List.of();
  }

  /// Ends the faults that its deeds have caused.
  default void heal() {}

  /// Looks at the nodes after every step of the simulation. It must not wait.
  default void watch() {}

  /// Sees a warning or an error that a node logs.
  default void onWarning(String line) {}

  /// Follows the product's advice on a problem that it reports. Called while the cluster recovers.
  default void attend() {}

  /// Checks the cluster after a shift, when it is healthy and all programs have ended.
  default void audit() {}

  /// Checks what a mirror has copied besides records, after [#audit].
  ///
  /// @throws IllegalStateException while the mirror is behind
  default void auditMirror(MirrorSite copy) {}

  /// Describes what clients see. A restart must not change it.
  default String observe() {
    return "";
  }

  /// Prepares a restart of all nodes, and returns the check to run after it.
  default Runnable beforeRestart() {
    String before = observe();
    return () -> {
      String after = observe();
      Checks.require(
          after.equals(before),
          () -> "a restart has changed%n  %s to%n  %s".formatted(before, after));
    };
  }

  /// Called in the middle of that restart.
  default void whileDown() {}

  /// Learns that the cluster continues from an earlier state.
  default void onRewind(Rewind rewind) {}
}

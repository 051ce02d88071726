package io.millrace.chaos.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The kinds of faults, with their names on the command line.
public enum Scenario {
  KILL_LEADER,
  KILL_CONTROLLER,
  KILL_RANDOM,
  ROLLING_RESTART,
  PAUSE,
  ISOLATE_ONE,
  ISOLATE_LEADER,
  ASYMMETRIC_CUT,
  MAJORITY_MINORITY,
  SLOW_LINK,
  POWER_LOSS,
  DISK_FULL,
  CLOCK_JUMP,
  VOTER_CHANGE,
  REASSIGN_UNDER_LOAD,
  ALL_AT_ONCE_KILL,
  RESTART_STORM,
  DISK_HANGS,
  DISK_GOES_BACK,
  CONTROLLERS_EMPTY;

  /// The name on the command line and in the report.
  public String title() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  boolean needsDisks() {
    return this == POWER_LOSS || this == DISK_FULL || this == DISK_HANGS;
  }

  boolean needsClocks() {
    return this == CLOCK_JUMP;
  }

  private boolean needsNetwork() {
    return switch (this) {
      case ISOLATE_ONE, ISOLATE_LEADER, ASYMMETRIC_CUT, MAJORITY_MINORITY, SLOW_LINK -> true;
      default -> false;
    };
  }

  private boolean needsQuorum() {
    return needsNetwork()
        || switch (this) {
          case KILL_CONTROLLER,
              VOTER_CHANGE,
              REASSIGN_UNDER_LOAD,
              ROLLING_RESTART,
              DISK_GOES_BACK,
              CONTROLLERS_EMPTY ->
              true;
          default -> false;
        };
  }

  /// Whether it can run concurrently with another scenario on other nodes.
  public boolean mixes() {
    return switch (this) {
      case ROLLING_RESTART,
          MAJORITY_MINORITY,
          VOTER_CHANGE,
          REASSIGN_UNDER_LOAD,
          ALL_AT_ONCE_KILL,
          RESTART_STORM,
          DISK_GOES_BACK,
          CONTROLLERS_EMPTY ->
          false;
      default -> true;
    };
  }

  /// The reason why it is not possible here, if there is one.
  public Optional<String> obstacle(Cluster cluster) {
    if (needsQuorum() && cluster.settings().brokers() < 3) {
      return Optional.of("needs three brokers or more");
    }
    if (needsNetwork() && !cluster.network().hasFaults()) {
      return Optional.of("needs root and iproute2, for network namespaces");
    }
    if (needsDisks() && !cluster.hasFaultyDisks()) {
      return Optional.of("needs root and loop devices, for file systems in images");
    }
    if (needsClocks() && !cluster.clocks().haveFaults()) {
      return Optional.of("needs libfaketime (or MILLRACE_FAKETIME that names it)");
    }
    return Optional.empty();
  }

  /// Parses the names of scenarios.
  ///
  /// @param names separated by commas, or `all`, or `none`
  public static List<Scenario> parse(String names) {
    if (names.equals("all")) {
      return List.of(values());
    }
    List<Scenario> scenarios = new ArrayList<>();
    if (names.equals("none")) {
      return scenarios;
    }
    for (String name : names.split(",", -1)) {
      scenarios.add(named(name.strip()));
    }
    return scenarios;
  }

  private static Scenario named(String name) {
    for (Scenario scenario : values()) {
      if (scenario.title().equals(name)) {
        return scenario;
      }
    }
    List<String> titles = new ArrayList<>();
    for (Scenario scenario : values()) {
      titles.add(scenario.title());
    }
    throw new IllegalArgumentException(
        "--scenario: '%s' must be one of %s, or all, or none"
            .formatted(name, String.join(", ", titles)));
  }
}

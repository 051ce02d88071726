package io.millrace.scenarios.swarm;

import io.millrace.client.Client;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Something that an operator does.
sealed interface Deed {
  /// Requests to the cluster, which run beside everything else. They may be refused or time out.
  record Command(String name, Consumer<Client> action) implements Deed {}

  /// Work on the machines, between two steps of the simulation.
  record Handwork(String name, Runnable action) implements Deed {}

  /// Ends a shift with all its programs, and leaves the cluster at an earlier state. The action
  /// returns false if that is not possible now.
  record Upheaval(String name, BooleanSupplier action) implements Deed {}
}

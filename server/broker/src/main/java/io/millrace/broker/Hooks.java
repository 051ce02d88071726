package io.millrace.broker;

import io.millrace.broker.api.group.CoordinatorType;
import io.millrace.broker.api.group.GroupDeletionHook;
import io.millrace.broker.replicas.PartitionListener;
import io.millrace.broker.replicas.ReplicaHook;
import io.millrace.broker.transactions.TransactionEndHook;
import io.millrace.coordinator.Coordinator;
import io.millrace.listeners.access.Denial;
import io.millrace.listeners.metrics.DetailedSource;
import io.millrace.listeners.pages.UserPage;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.BatchCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// The places at which the core of a broker calls its features. A [Feature] adds to them while its
/// parts are created. They do not change once the first part has started.
public final class Hooks {
  private final List<BatchCheck> batchChecks = new ArrayList<>();
  private final List<ReplicaHook> replicas = new ArrayList<>();
  private final List<PartitionListener> leadership = new ArrayList<>();
  private final SortedMap<CoordinatorType, Coordinator<?>> coordinators = new TreeMap<>();
  private final List<GroupDeletionHook> groupDeletions = new ArrayList<>();
  private final List<TransactionEndHook> transactionEnds = new ArrayList<>();
  private final List<Consumer<Denial>> denials = new ArrayList<>();
  private final List<DetailedSource> lags = new ArrayList<>();
  private final List<UnaryOperator<ApiHandler<?>>> interceptors = new ArrayList<>();
  private final Map<String, UserPage> pages = new TreeMap<>();

  /// The checks of produced batches.
  public List<BatchCheck> batchChecks() {
    return batchChecks;
  }

  /// The hooks that prepare a replica for its role.
  public List<ReplicaHook> replicas() {
    return replicas;
  }

  /// The listeners that learn of the partitions that this broker leads.
  public List<PartitionListener> leadership() {
    return leadership;
  }

  /// The coordinators that FindCoordinator knows. The core starts them, and gives them their
  /// partitions.
  public SortedMap<CoordinatorType, Coordinator<?>> coordinators() {
    return coordinators;
  }

  /// The hooks that remove a group's state outside its coordinator.
  public List<GroupDeletionHook> groupDeletions() {
    return groupDeletions;
  }

  /// The hooks that must succeed before a transaction is complete.
  public List<TransactionEndHook> transactionEnds() {
    return transactionEnds;
  }

  /// The listeners for operations that ACLs have denied. They must not block.
  public List<Consumer<Denial>> denials() {
    return denials;
  }

  /// The sources of the groups' lag, for the history.
  public List<DetailedSource> lags() {
    return lags;
  }

  /// The wrappers of the handlers that clients reach. They see a request after its guard and its
  /// quota. Each returns the handlers of other APIs unchanged.
  public List<UnaryOperator<ApiHandler<?>>> interceptors() {
    return interceptors;
  }

  ApiHandler<?> intercept(ApiHandler<?> handler) {
    ApiHandler<?> wrapped = handler;
    for (UnaryOperator<ApiHandler<?>> each : interceptors) {
      wrapped = each.apply(wrapped);
    }
    return wrapped;
  }

  /// The HTTP pages, by the segments of [Feature#httpPaths].
  public Map<String, UserPage> pages() {
    return pages;
  }
}

package io.millrace.broker;

import io.millrace.broker.metrics.ResourceMetrics;
import io.millrace.cluster.Node;
import io.millrace.cluster.Part;
import io.millrace.cluster.membership.BrokerDisks;
import io.millrace.cluster.membership.BrokerLifecycle;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.HandlerDecorator;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.replication.LedPartition;
import io.millrace.replication.Partitions;
import io.millrace.storage.directory.DiskMonitor;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.health.DirectoryState;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Watches the disks of a node. If one hangs or is low on space, notifies the controller at once,
/// redirects clients, and reports it in `/readyz` and the metrics.
final class DisksPart implements Part {
  private final Node node;
  private final BrokerDisks disks;
  private final Optional<BrokerLifecycle> broker;
  private final Partitions partitions;
  private final Runnable closeClients;
  private final DiskMonitor monitor;

  /// The number of hung directories. Used by the monitor task.
  private long hanging;

  /// @param closeClients closes the connections of all clients
  DisksPart(
      Node node,
      BrokerDisks disks,
      Optional<BrokerLifecycle> broker,
      Partitions partitions,
      Runnable closeClients) {
    this.node = node;
    this.disks = disks;
    this.broker = broker;
    this.partitions = partitions;
    this.closeClients = closeClients;
    this.monitor =
        new DiskMonitor(
            node.host(),
            node.directories(),
            disks::nextStamp,
            disks::recordedStamp,
            this::onChange);
  }

  @Override
  public void start() {
    monitor.start();
  }

  private void onChange() {
    broker.ifPresent(BrokerLifecycle::hurry);
    long before = hanging;
    hanging = node.directories().all().stream().filter(each -> each.state().hangs()).count();
    if (hanging > before) {
      partitions.led().stream()
          .filter(LedPartition::redirectsClients)
          .forEach(LedPartition::wakeReaders);
      // A connection may be stuck in a disk call, blocking all its later requests. Its client would
      // have to time out before it looked up leaders and coordinators again.
      closeClients.run();
    }
  }

  /// Closes the connection after a response with possibly stale leaders or coordinators, so that
  /// the client asks another broker next.
  <R extends ApiMessage> ApiHandler<R> over(ApiHandler<R> handler) {
    if (handler.api() != ApiKey.METADATA && handler.api() != ApiKey.FIND_COORDINATOR) {
      return handler;
    }
    return new HandlerDecorator<R>() {
      @Override
      public ApiHandler<R> handler() {
        return handler;
      }

      @Override
      public Reply handle(R request, RequestContext context)
          throws IOException, InterruptedException {
        Reply reply = handler.handle(request, context);
        return disks.hasStaleMetadata() && reply instanceof Reply.Now now
            ? new Reply.Now(now.response(), true)
            : reply;
      }
    };
  }

  /// Returns the reason why the node is not ready, if it is a disk. Low space counts only if no
  /// directory can accept records.
  Optional<String> obstacle() {
    List<LogDirectory> impaired =
        node.directories().all().stream()
            .filter(each -> each.state() != DirectoryState.HEALTHY)
            .toList();
    boolean isReady =
        impaired.stream().noneMatch(each -> each.state().hangs())
            && !impaired.containsAll(node.directories().online());
    return isReady || impaired.isEmpty()
        ? Optional.empty()
        : Optional.of(
            impaired.stream()
                .map(
                    each -> "Log directory " + each.path() + " " + each.state().description() + ".")
                .collect(Collectors.joining("\n")));
  }

  DiskMonitor monitor() {
    return monitor;
  }

  @Override
  public List<MetricSource> metrics() {
    return List.of(
        new ResourceMetrics(node.directories(), node.resources(), node.config().node().budgets()));
  }

  @Override
  public void close() throws IOException {
    monitor.close();
  }
}

package io.millrace.broker.metrics;

import io.millrace.cluster.membership.NodeResources;
import io.millrace.config.Budgets;
import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.Labels;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.health.DirectoryState;
import java.io.IOException;
import java.util.function.ToLongFunction;

/// The state of a node's log directories, and how close the node is to its limits.
public record ResourceMetrics(LogDirectories directories, NodeResources resources, Budgets budgets)
    implements MetricSource {
  @Override
  public void writeTo(Exposition page) throws IOException {
    writeDirectories(
        page,
        "millrace_log_directory_hangs",
        "1 while the disk of a log directory hangs.",
        each -> each.state().hangs() ? 1 : 0);
    writeDirectories(
        page,
        "millrace_log_directory_refuses_records",
        "1 while a log directory refuses records, because its disk is short of space or hangs.",
        each -> each.state() == DirectoryState.HEALTHY ? 0 : 1);
    writeDirectories(
        page,
        "millrace_log_directory_kept_truncations",
        "Files with records that a follower has truncated and kept.",
        each -> each.truncatedRecords().size());
    page.gauge("millrace_open_segment_files", "Segment files that hold a file descriptor.");
    page.sample(resources.openFiles().count());
    page.gauge("millrace_max_partitions", "Maximum number of replicas on this broker.");
    page.sample(budgets.partitions());
    page.gauge("millrace_max_connections", "Maximum number of client connections to this node.");
    page.sample(budgets.connections());
    page.counter(
        "millrace_forgotten_producers_total",
        "Producers that a partition has forgotten early (producer.state.max.bytes).");
    page.sample(resources.producers().forgotten());
  }

  private void writeDirectories(
      Exposition page, String name, String help, ToLongFunction<LogDirectory> value)
      throws IOException {
    page.gauge(name, help);
    for (LogDirectory directory : directories.all()) {
      page.sample(
          Labels.of("directory", directory.path().toString()), value.applyAsLong(directory));
    }
  }
}

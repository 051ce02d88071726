package io.millrace.cluster.membership;

import io.millrace.config.Budgets;
import io.millrace.storage.file.OpenFiles;
import io.millrace.storage.file.WriteBuffers;
import io.millrace.storage.log.LogDirectoryOptions;
import io.millrace.storage.producer.ProducerBudget;
import io.millrace.storage.segment.SegmentBudget;
import java.util.concurrent.atomic.AtomicInteger;

/// The resources that the parts of a node share within its [Budgets]. Connections and segment files
/// share the file descriptors: files are closed to free descriptors for connections.
public final class NodeResources {
  private final AtomicInteger connections = new AtomicInteger();
  private final AtomicInteger webConnections = new AtomicInteger();
  private final OpenFiles openFiles;
  private final ProducerBudget producers;
  private final SegmentBudget segments;

  private final WriteBuffers writeBuffers;

  public NodeResources(Budgets budgets) {
    this.openFiles =
        new OpenFiles(
            () -> budgets.descriptors().openFiles(connections.get() + webConnections.get()));
    this.producers = new ProducerBudget(budgets.producerBytes());
    this.segments = new SegmentBudget(budgets.segmentBytes());

    this.writeBuffers = new WriteBuffers(budgets.directMemory().writeBufferBytes());
  }

  public OpenFiles openFiles() {
    return openFiles;
  }

  public SegmentBudget segments() {
    return segments;
  }

  public ProducerBudget producers() {
    return producers;
  }

  /// Records the current number of connections, and closes idle files if their descriptors are
  /// needed.
  public void noteConnections(int count) {
    note(connections, count);
  }

  /// Likewise for the connections of the HTTP server.
  public void noteWebConnections(int count) {
    note(webConnections, count);
  }

  private void note(AtomicInteger counter, int count) {
    if (counter.getAndSet(count) < count) {
      openFiles.trim();
    }
  }

  /// The resources that the log directories share.
  public LogDirectoryOptions.Budgets ofStorage() {
    return new LogDirectoryOptions.Budgets(producers, segments, openFiles, writeBuffers);
  }
}

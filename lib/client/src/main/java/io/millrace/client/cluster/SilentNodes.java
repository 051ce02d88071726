package io.millrace.client.cluster;

import io.millrace.connection.ConnectionPool;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.StopSignal;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.MetadataResponse;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Stops waiting for a broker that the cluster has dropped. A machine that loses power does not
/// close its connections, so requests to it would wait for the full request timeout.
///
/// While a response or a connection is overdue, the client asks another broker whether the silent
/// one is still in the cluster. A broker that is merely slow still is, and gets the full timeout.
final class SilentNodes implements Closeable {
  /// Longer than a fetch request's maximum wait.
  private static final Duration SILENCE = Duration.ofSeconds(1);

  private static final Duration LOOK = Duration.ofMillis(500);

  private final Host host;
  private final ConnectionPool pool;
  private final PendingConnects connects;
  private final Metadata metadata;
  private final StopSignal stop;
  private int rotation;

  SilentNodes(Host host, ConnectionPool pool, PendingConnects connects, Metadata metadata) {
    this.connects = connects;
    this.host = host;
    this.pool = pool;
    this.metadata = metadata;
    this.stop = new StopSignal(host.clock());
    host.tasks().start("silent nodes", this::watch);
  }

  private void watch() throws InterruptedException {
    List<Net.Endpoint> known = new ArrayList<>();
    while (!stop.await(LOOK)) {
      List<Net.Endpoint> current = metadata.view().endpoints();
      // A bootstrap address need not be a broker's, so its absence from the metadata means nothing.
      List<Net.Endpoint> connecting = connects.silentFor(Duration.ZERO);
      known.removeIf(
          node ->
              current.contains(node) || !(pool.isConnectedTo(node) || connecting.contains(node)));
      known.addAll(current);
      Set<Net.Endpoint> silent = new LinkedHashSet<>(pool.silentFor(SILENCE));
      silent.addAll(connects.silentFor(SILENCE));
      silent.retainAll(known);
      List<Net.Endpoint> others = new ArrayList<>(current);
      others.removeAll(silent);
      if (!silent.isEmpty() && !others.isEmpty()) {
        giveUpMissing(silent, others.get(Math.floorMod(rotation++, others.size())));
      }
    }
  }

  private void giveUpMissing(Set<Net.Endpoint> silent, Net.Endpoint witness) {
    MetadataResponse answer;
    try {
      answer =
          (MetadataResponse)
              pool.call(witness, Metadata.nodesRequest(), host.clock().deadlineIn(SILENCE));
    } catch (IOException e) {
      return; // The next check uses another broker.
    }
    if (Cluster.wholeError(answer) != ErrorCode.NONE || answer.brokers().isEmpty()) {
      return;
    }
    metadata.noteNodes(answer).values().forEach(node -> silent.remove(node.endpoint()));
    if (!silent.isEmpty()) {
      metadata.refresh();
      silent.forEach(pool::giveUp);
      silent.forEach(connects::giveUp);
    }
  }

  @Override
  public void close() {
    stop.give();
  }
}

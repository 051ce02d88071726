package io.millrace.cluster.metadata;

import io.millrace.config.BrokerConfig;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Host;
import io.millrace.metadata.log.MetadataLog;
import io.millrace.storage.directory.LogDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;

/// Opens the metadata log of a node, according to its role in the quorum.
@FunctionalInterface
public interface MetadataLogFactory {
  /// Throws `IOException` with a one-line message for the operator if the stored log cannot be
  /// used.
  Opened open(Host host, BrokerConfig config, LogDirectory directory, ConnectionPool network)
      throws IOException;

  /// An open log, with the receiver of the quorum's messages.
  record Opened(MetadataLog log, QuorumMessages messages) {}

  /// Receives the messages of other voters' consensus engines.
  interface QuorumMessages {
    /// For nodes without a consensus engine.
    QuorumMessages NONE =
        new QuorumMessages() {
          @Override
          public ByteBuffer answer(ByteBuffer message) throws IOException {
            throw new IOException("this node does not vote");
          }

          @Override
          public void onDisconnected() {}
        };

    ByteBuffer answer(ByteBuffer message) throws IOException, InterruptedException;

    /// Called when a connection that carried messages has closed.
    void onDisconnected();

    /// Sets the condition for which a leader waits before it gives this node a vote.
    default void setReadiness(BooleanSupplier condition) {}
  }
}

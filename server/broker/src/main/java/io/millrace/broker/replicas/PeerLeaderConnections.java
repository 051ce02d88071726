package io.millrace.broker.replicas;

import io.millrace.cluster.peer.BrokerPeers;
import io.millrace.connection.ApiConnection;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.replication.LeaderConnection;
import io.millrace.replication.LeaderConnections;
import java.io.IOException;
import java.time.Duration;

/// Connects followers to leaders, at the inter-broker listener.
public final class PeerLeaderConnections implements LeaderConnections {
  /// The version with topic ids, the follower's broker epoch, and its high watermark (KIP-1166).
  private static final short FETCH_VERSION = 18;

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  private final BrokerPeers peers;
  private final Clock clock;

  public PeerLeaderConnections(BrokerPeers peers, Clock clock) {
    this.peers = peers;
    this.clock = clock;
  }

  @Override
  public LeaderConnection connect(int brokerId) throws IOException {
    return new Connected(peers.connect(brokerId, clock.deadlineIn(CONNECT_TIMEOUT)));
  }

  private record Connected(ApiConnection connection) implements LeaderConnection {
    @Override
    public void send(FetchRequest request, Deadline deadline) throws IOException {
      connection.post(ApiKey.FETCH, FETCH_VERSION, request, deadline);
    }

    @Override
    public FetchResponse receive(Deadline deadline) throws IOException {
      return (FetchResponse) connection.receive(ApiKey.FETCH, FETCH_VERSION, deadline);
    }

    @Override
    public boolean hasInput() {
      return connection.hasInput();
    }

    @Override
    public boolean hasResponse() {
      return connection.hasResponse();
    }

    @Override
    public boolean isExpiring() {
      return connection.needsReauthentication();
    }

    @Override
    public void close() throws IOException {
      connection.close();
    }
  }
}

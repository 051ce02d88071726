package io.millrace.quorum;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/// Lets the engine find [QuorumRpc]. The engine instantiates this class by name.
final class QuorumRpcType implements RpcType {
  static final RpcType INSTANCE = new QuorumRpcType();

  /// The key of the wiring among the engine's parameters.
  static final String WIRING = "millrace.wiring";

  @Override
  public String name() {
    return QuorumRpcType.class.getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    return new Factory(parameters.getNonNull(WIRING, QuorumRpc.Wiring.class));
  }

  private record Factory(QuorumRpc.Wiring wiring) implements ServerFactory {
    @Override
    public RpcType getRpcType() {
      return INSTANCE;
    }

    @Override
    public RaftServerRpc newRaftServerRpc(RaftServer server) {
      return new QuorumRpc(server, wiring);
    }

    @Override
    public LogAppender newLogAppender(
        RaftServer.Division server, LeaderState state, FollowerInfo follower) {
      LogAppender appender = LogAppender.newLogAppenderDefault(server, state, follower);
      wiring.followers().add(appender);
      return appender;
    }
  }
}

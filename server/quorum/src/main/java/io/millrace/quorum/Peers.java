package io.millrace.quorum;

import io.millrace.metadata.log.Quorum.Voter;
import io.millrace.protocol.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.ProtoUtils;

/// Converts voters into the engine's peers, and back.
///
/// The id of a peer includes the directory. So a node that comes back with an empty directory is a
/// different peer, and cannot vote again in an election that it has forgotten.
final class Peers {
  private Peers() {}

  static RaftPeerId id(Voter voter) {
    return id(voter.nodeId(), voter.directoryId());
  }

  static RaftPeerId id(int nodeId, Uuid directoryId) {
    return RaftPeerId.valueOf(directoryId.isZero() ? "" + nodeId : nodeId + ":" + directoryId);
  }

  static int nodeId(RaftPeerId id) {
    String text = id.toString();
    int colon = text.indexOf(':');
    return Integer.parseInt(colon < 0 ? text : text.substring(0, colon));
  }

  private static Uuid directoryId(RaftPeerId id) {
    String text = id.toString();
    int colon = text.indexOf(':');
    return colon < 0 ? Uuid.ZERO : Uuid.parse(text.substring(colon + 1));
  }

  static RaftPeer peer(Voter voter) {
    return RaftPeer.newBuilder()
        .setId(id(voter))
        .setAddress(voter.host() + ":" + voter.port())
        .setClientAddress(voter.listener())
        .build();
  }

  static List<RaftPeer> peers(Collection<Voter> voters) {
    return voters.stream().map(Peers::peer).toList();
  }

  static Voter voter(RaftPeer peer) {
    String address = peer.getAddress();
    int colon = address.lastIndexOf(':');
    return new Voter(
        nodeId(peer.getId()),
        directoryId(peer.getId()),
        peer.getClientAddress(),
        address.substring(0, colon),
        Integer.parseInt(address.substring(colon + 1)));
  }

  static List<Voter> voters(Collection<RaftPeer> peers) {
    return peers.stream().map(Peers::voter).sorted(Comparator.comparingInt(Voter::nodeId)).toList();
  }

  static ByteBuffer encode(Voter voter) {
    return peer(voter).getRaftPeerProto().toByteString().asReadOnlyByteBuffer();
  }

  static Voter decode(ByteBuffer content) throws IOException {
    return voter(ProtoUtils.toRaftPeer(RaftPeerProto.parseFrom(content)));
  }
}

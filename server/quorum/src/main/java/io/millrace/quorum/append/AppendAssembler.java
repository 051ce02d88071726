package io.millrace.quorum.append;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/// Joins the parts of an append on a follower. It holds one append, as there is one leader.
public final class AppendAssembler {
  private final int maxBytes;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private AppendEntriesRequestProto heartbeat = AppendEntriesRequestProto.getDefaultInstance();

  @GuardedBy("lock")
  private ByteString received = ByteString.EMPTY;

  public AppendAssembler(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /// Returns the request for the engine: the append after its last part, and a heartbeat before.
  /// Throws if a part is out of order. The leader then begins again.
  public AppendEntriesRequestProto add(AppendPart part) throws IOException {
    if (part.size() > maxBytes) {
      throw new IOException(
          "an append has %d bytes, and may have %d".formatted(part.size(), maxBytes));
    }
    lock.lock();
    try {
      if (part.position() == 0) {
        heartbeat = part.heartbeat();
        received = ByteString.EMPTY;
      } else if (!heartbeat.equals(part.heartbeat()) || received.size() != part.position()) {
        throw new IOException(
            "the part at byte " + part.position() + " of an append is out of order");
      }
      ByteString joined = received.concat(part.bytes());
      received = part.isLast() ? ByteString.EMPTY : joined;
      return part.isLast() ? AppendEntriesRequestProto.parseFrom(joined) : heartbeat;
    } finally {
      lock.unlock();
    }
  }
}

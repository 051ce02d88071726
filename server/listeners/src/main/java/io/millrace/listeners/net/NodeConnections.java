package io.millrace.listeners.net;

import io.millrace.host.Tasks;
import java.util.concurrent.Semaphore;

/// The threads and memory for connections of other nodes, so that heartbeats, votes and replication
/// never wait for clients.
final class NodeConnections {
  private static final int MAX_DEDICATED = 256;
  private static final long MEMORY_BYTES = 32 << 20;

  private final Semaphore places;
  private final RequestMemory memory = new RequestMemory(MEMORY_BYTES);

  private final SendBuffers buffers = new SendBuffers();

  NodeConnections(Tasks tasks) {
    places = new Semaphore(Math.min(MAX_DEDICATED, tasks.maxThreads() / 8));
  }

  /// Returns false if there are too many. The connection is then served like a client's.
  boolean tryEnter() {
    return places.tryAcquire();
  }

  void leave() {
    places.release();
  }

  RequestMemory memory() {
    return memory;
  }

  SendBuffers buffers() {
    return buffers;
  }
}

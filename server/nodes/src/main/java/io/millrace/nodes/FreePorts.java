package io.millrace.nodes;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/// Finds ports for nodes below the ephemeral port range. Otherwise a client that keeps reconnecting
/// to a stopped node would eventually get the node's port as its source port, and connect to
/// itself.
public final class FreePorts {
  private static final int FIRST = 12_000;
  private static final int COUNT = 18_000;

  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

  private FreePorts() {}

  /// Returns a port that is free now, and that this method has not returned before.
  public static int next() {
    for (int i = 0; i < COUNT; i++) {
      int port = FIRST + Math.floorMod(NEXT.getAndIncrement(), COUNT);
      try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (IOException e) {
        // The port is taken, so the next one is tried.
      }
    }
    throw new IllegalStateException("no free port from " + FIRST + " on");
  }
}

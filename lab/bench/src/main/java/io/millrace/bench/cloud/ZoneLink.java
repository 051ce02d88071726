package io.millrace.bench.cloud;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.LockSupport;

/// Relays connections to a port of this machine, and delays their bytes as the way to another zone
/// does. It needs no root, and takes the same CPU for each byte of any broker.
public final class ZoneLink implements Closeable {
  private static final int READ_BYTES = 256 << 10;

  /// Bounds the bytes on their way, as the window of TCP does.
  private static final int MAX_PIECES = 256;

  /// @param bytes empty at the end of the stream
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Piece(byte[] bytes, long dueNanos) {}

  private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  private final int targetPort;
  private final long delayNanos;

  /// @param roundTrip the sum of the delays in both directions
  public ZoneLink(int targetPort, Duration roundTrip) throws IOException {
    this.targetPort = targetPort;
    this.delayNanos = roundTrip.toNanos() / 2;
    Thread.ofPlatform().daemon().start(this::accept);
  }

  public int port() {
    return listener.getLocalPort();
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        connect(listener.accept());
      } catch (IOException e) {
        // The link is closed, or the node does not listen yet. Its peer connects again.
      }
    }
  }

  private void connect(Socket near) throws IOException {
    try {
      Socket far = new Socket(listener.getInetAddress(), targetPort);
      relay(near, far);
      relay(far, near);
    } catch (IOException e) {
      near.close();
      throw e;
    }
  }

  private void relay(Socket from, Socket to) throws IOException {
    to.setTcpNoDelay(true);
    BlockingQueue<Piece> pieces = new ArrayBlockingQueue<>(MAX_PIECES);
    Thread receiver = Thread.ofPlatform().daemon().start(() -> receive(from, pieces));
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              send(pieces, to);
              receiver.interrupt();
            });
  }

  private void receive(Socket from, BlockingQueue<Piece> pieces) {
    byte[] buffer = new byte[READ_BYTES];
    try {
      int count;
      do {
        count = read(from, buffer);
        pieces.put(new Piece(Arrays.copyOf(buffer, count), System.nanoTime() + delayNanos));
      } while (count > 0);
    } catch (InterruptedException e) {
      // The other side is gone.
    }
  }

  private static int read(Socket from, byte[] buffer) {
    try {
      return Math.max(0, from.getInputStream().read(buffer));
    } catch (IOException e) {
      return 0;
    }
  }

  private static void send(BlockingQueue<Piece> pieces, Socket to) {
    try (to) {
      for (Piece piece = pieces.take(); piece.bytes.length > 0; piece = pieces.take()) {
        while (piece.dueNanos - System.nanoTime() > 0) {
          LockSupport.parkNanos(piece.dueNanos - System.nanoTime());
        }
        to.getOutputStream().write(piece.bytes);
      }
    } catch (IOException | InterruptedException e) {
      // Closing the socket ends the other direction, too.
    }
  }

  /// Stops accepting. Connections end with their nodes.
  @Override
  public void close() throws IOException {
    listener.close();
  }
}

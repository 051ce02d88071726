package io.millrace.http;

import io.millrace.host.Clock;
import io.millrace.host.Net;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketImpl;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.apache.hc.core5.http.MessageConstraintException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A connection of the host's network in the form that the HTTP library takes. It never opens a
/// socket of the JDK, and it knows how long it has waited for its client.
final class PeerSocket extends Socket {
  private static final Logger LOG = LoggerFactory.getLogger(PeerSocket.class);

  /// A client has stalled if it takes longer than [#STALL] for this much.
  private static final int PROGRESS_BYTES = 16 << 10;

  private static final int WRITE_BYTES = 64 << 10;
  private static final Duration STALL = Duration.ofSeconds(1);

  private final Net.Connection connection;
  private final Clock clock;
  private final LargeHeads heads;

  /// When the client's time began to run: see [#restartPatience].
  private volatile long sinceNanos;

  private volatile long patienceNanos = HttpLimits.PATIENCE.toNanos();

  /// Whether the connection's task waits for the client, as it does at first for a TLS handshake.
  private volatile boolean isWaiting = true;

  private volatile boolean isClosed;

  /// When the last read or write began.
  private volatile long callNanos;

  /// The duration and the bytes of the earlier reads since the last progress.
  private volatile long stalledNanos;

  private int stalledBytes;

  /// The bytes of the head that is being read; negative between heads. Used by the connection's
  /// task only.
  private long headBytes = -1;

  PeerSocket(Net.Connection connection, Clock clock, LargeHeads heads) throws IOException {
    super((SocketImpl) null);
    this.connection = connection;
    this.clock = clock;
    this.heads = heads;
    this.sinceNanos = clock.nanos();
  }

  Net.Connection connection() {
    return connection;
  }

  Net.Endpoint remote() {
    return connection.remote();
  }

  /// Gives the client this much time for all following reads together, so that sending a byte now
  /// and then does not keep a connection open.
  void restartPatience(Duration time) {
    patienceNanos = time.toNanos();
    sinceNanos = clock.nanos();
    callNanos = sinceNanos;
    stalledNanos = 0;
  }

  boolean isStalled() {
    return isStalledFor(STALL);
  }

  boolean isStalledFor(Duration time) {
    return isWaiting && !isClosed && stalledNanos + clock.nanos() - callNanos > time.toNanos();
  }

  private void noteRead(int count) {
    isWaiting = false;
    boolean isProgress = stalledBytes + count >= PROGRESS_BYTES;
    stalledBytes = isProgress ? 0 : stalledBytes + count;
    long waited = stalledNanos + clock.nanos() - callNanos;
    stalledNanos = isProgress ? 0 : waited;
  }

  /// Counts the following bytes against the limits for heads.
  void beginHead() {
    headBytes = 0;
  }

  void endHead() {
    headBytes = -1;
  }

  /// Negative if the connection is not waiting for its client.
  long waitedNanos(long now) {
    return isWaiting && !isClosed ? Math.max(0, now - sinceNanos) : -1;
  }

  boolean isOverdue() {
    return waitedNanos(clock.nanos()) > patienceNanos;
  }

  @Override
  public InputStream getInputStream() {
    return new BlockInput() {
      @Override
      public int read(byte[] bytes, int from, int length) throws IOException {
        if (headBytes >= HttpLimits.MAX_HEAD_BYTES) {
          throw new MessageConstraintException("the head of the request is too large");
        } else if (headBytes > LargeHeads.FREE_BYTES
            && !heads.tryGrow(PeerSocket.this, headBytes)) {
          throw new IOException("other requests hold the memory for large heads");
        }
        callNanos = clock.nanos();
        isWaiting = true;
        try {
          int count = length == 0 ? 0 : connection.read(ByteBuffer.wrap(bytes, from, length));
          headBytes += headBytes < 0 ? 0 : Math.max(0, count);
          noteRead(count);
          return count;
        } finally {
          isWaiting = false;
        }
      }
    };
  }

  @Override
  public OutputStream getOutputStream() {
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int from, int length) throws IOException {
        restartPatience(HttpLimits.PATIENCE);
        isWaiting = true;
        try {
          // In pieces, so that a client that reads slowly does not look stalled.
          for (int done = 0; done < length; done += WRITE_BYTES) {
            callNanos = clock.nanos();
            connection.write(
                ByteBuffer.wrap(bytes, from + done, Math.min(WRITE_BYTES, length - done)));
          }
        } finally {
          isWaiting = false;
        }
      }
    };
  }

  @Override
  public int getSoTimeout() {
    return 0;
  }

  @Override
  public void setSoLinger(boolean isOn, int seconds) {}

  @Override
  public @Nullable SocketAddress getLocalSocketAddress() {
    return null;
  }

  @Override
  public @Nullable SocketAddress getRemoteSocketAddress() {
    return null;
  }

  @Override
  public void close() {
    isClosed = true;
    try {
      connection.close();
    } catch (IOException e) {
      LOG.debug("Closing the connection from {}: {}", remote(), e.toString());
    }
  }
}

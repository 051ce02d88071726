package io.millrace.host.jdk;

import io.millrace.host.Disk;
import io.millrace.host.Net;
import io.millrace.host.Poller;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A connected socket in blocking mode, except while a poller watches it.
final class JdkConnection implements Net.Connection, Poller.Source {
  /// How much is copied when the socket's buffer is full while a file is sent.
  private static final int COPY_SIZE = 4096;

  /// The buffer size for sending a file that does not belong to this host.
  private static final int FOREIGN_COPY_SIZE = 64 * 1024;

  private final SocketChannel channel;
  private final Net.Endpoint remote;

  /// Whether the JDK has put the socket into non-blocking mode internally, as it does at the first
  /// blocking operation on a virtual thread. Used by the writing task only.
  private boolean prepared;

  private final List<ByteBuffer> unsent = new ArrayList<>(0);

  JdkConnection(SocketChannel channel, Net.Endpoint remote) {
    this.channel = channel;
    this.remote = remote;
  }

  @Override
  public Net.Endpoint remote() {
    return remote;
  }

  @Override
  public Optional<String> localAddress() {
    return Optional.of(channel.socket().getLocalAddress().getHostAddress());
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    int limit = target.limit();
    try {
      return channel.read(HeapPieces.next(target));
    } finally {
      target.limit(limit);
    }
  }

  @Override
  public void write(ByteBuffer... sources) throws IOException {
    if (sources.length == 1 || !channel.isBlocking()) {
      for (ByteBuffer source : sources) {
        write(source);
      }
      return;
    }
    int first = 0;
    while (true) {
      while (first < sources.length && !sources[first].hasRemaining()) {
        first++;
      }
      if (first == sources.length) {
        return;
      }
      channel.write(sources, first, sources.length - first);
    }
  }

  private void write(ByteBuffer source) throws IOException {
    int limit = source.limit();
    while (source.hasRemaining()) {
      try {
        if ((!channel.isBlocking() && hasUnsent()) || channel.write(HeapPieces.next(source)) == 0) {
          unsent.add(ByteBuffer.allocate(source.limit(limit).remaining()).put(source).flip());
        }
      } finally {
        source.limit(limit);
      }
    }
  }

  @Override
  public void send(Disk.File file, long position, long count) throws IOException {
    long end = position + count;
    long[] next = {position};
    boolean[] isForeign = {false};
    // The file may run its borrower on a thread of its disk, which must not wait for the peer.
    if (!prepared && Thread.currentThread().isVirtual()) {
      channel.write(ByteBuffer.allocate(0));
      prepared = true;
    }
    while (next[0] < end) {
      file.lend(
          open -> {
            if (open instanceof JdkFile own) {
              next[0] += sendOpen(own, next[0], end - next[0]);
            } else {
              isForeign[0] = true;
            }
          });
      if (next[0] < end) {
        // On a socket of a virtual thread, only a plain write waits for room in the send buffer.
        // The file needs no descriptor meanwhile.
        long piece = isForeign[0] ? end - next[0] : Math.min(COPY_SIZE, end - next[0]);
        copy(file, next[0], piece);
        next[0] += piece;
      }
    }
  }

  /// Returns the number of bytes that the socket has taken.
  private long sendOpen(JdkFile file, long position, long count) throws IOException {
    JdkTask task = JdkTask.raiseSending(channel);
    try {
      return transfer(file, position, count);
    } finally {
      JdkTask.lower(task);
    }
  }

  private long transfer(JdkFile file, long position, long count) throws IOException {
    FileChannel source = file.channel();
    long end = position + count;
    long next = position;
    while (next < end) {
      long sent = source.transferTo(next, end - next, channel);
      if (sent == 0) {
        break;
      }
      next += sent;
    }
    return next - position;
  }

  private void copy(Disk.File file, long position, long count) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(FOREIGN_COPY_SIZE, count));
    long sent = 0;
    while (sent < count) {
      buffer.clear().limit((int) Math.min(buffer.capacity(), count - sent));
      int read = file.read(buffer, position + sent);
      if (read <= 0) {
        throw endOf(file, position + sent);
      }
      write(buffer.flip());
      sent += read;
    }
  }

  private static EOFException endOf(Disk.File file, long position) {
    return new EOFException(file + " ends before byte " + position + ", which was to be sent");
  }

  @Override
  public Optional<Poller.Source> pollable() {
    return Optional.of(this);
  }

  @Override
  public Poller newPoller() throws IOException {
    return new JdkPoller();
  }

  @Override
  public Poller.Watch watch(Poller poller, Runnable onReadable) throws IOException {
    return ((JdkPoller) poller).watch(channel, onReadable);
  }

  @Override
  public boolean hasUnsent() {
    return !unsent.isEmpty();
  }

  @Override
  public void resumeBlocking() throws IOException {
    channel.configureBlocking(true);
    while (!unsent.isEmpty()) {
      write(unsent.removeFirst());
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}

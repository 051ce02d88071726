package io.millrace.simulator;

import io.millrace.host.Disk;
import io.millrace.host.Net;
import io.millrace.host.Poller;
import io.millrace.simulator.Network.Link;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// One end of a connection: the bytes that have arrived, and the link to the other end.
final class SimulatedConnection implements Net.Connection, Poller.Source {
  /// A writer blocks if more bytes than this are in flight or unread in one direction.
  private static final int WINDOW = 128 * 1024;

  /// A blocked writer resumes when there is space for this many bytes. Otherwise small reads would
  /// lead to small writes, and these to small reads, forever (the silly window syndrome, RFC 813).
  private static final int WORTHWHILE = WINDOW / 4;

  /// The maximum number of bytes sent together.
  private static final int MAX_CHUNK = 64 * 1024;

  private final SimulatedNet net;
  private final Network network;
  private final Net.Endpoint remote;
  private final Link link;
  private final String name;
  private final SplittableRandom random;
  private final Waiters readers = new Waiters();
  private final Waiters writers = new Waiters();
  private final ArrayDeque<ByteBuffer> received = new ArrayDeque<>();
  private @Nullable SimulatedConnection peer;

  /// The number of bytes in `received`, plus those in flight to this end.
  private int unread;

  private int inFlight;

  /// The number of bytes that were read but not acknowledged to the other end, because the link is
  /// cut.
  private int unacknowledged;

  /// The latest arrival of anything sent from this end, so that nothing overtakes it.
  private long lastArrivalNanos;

  /// Null while reads and writes wait.
  private @Nullable SimulatedPoller poller;

  private final List<ByteBuffer> unsent = new ArrayList<>();
  private boolean endArrived;
  private boolean resetArrived;
  private boolean closed;

  SimulatedConnection(
      SimulatedNet net, Network network, Net.Endpoint remote, Link link, String name) {
    this.net = net;
    this.network = network;
    this.remote = remote;
    this.link = link;
    this.name = name;
    this.random = network.connectionRandom();
  }

  void join(SimulatedConnection other) {
    peer = other;
    other.peer = this;
  }

  @Override
  public Net.Endpoint remote() {
    return remote;
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    checkOpen();
    net.checkFault();
    if (!target.hasRemaining()) {
      return 0;
    }
    network.mayYield();
    while (received.isEmpty()) {
      checkOpen();
      if (resetArrived) {
        throw new SocketException("Connection reset");
      }
      if (endArrived) {
        return -1;
      }
      if (poller != null) {
        return 0;
      }
      await(readers);
    }
    int count = take(target, readLimit(target.remaining()));
    unread -= count;
    acknowledge(count);
    network.trace("read", name, count);
    return count;
  }

  private void acknowledge(int count) {
    if (!link.isCut()) {
      peer().writers.wakeAll();
      return;
    }
    if (unacknowledged == 0) {
      link.hold(
          "acknowledge",
          () -> {
            unacknowledged = 0;
            peer().writers.wakeAll();
          });
    }
    unacknowledged += count;
  }

  /// Usually fills the buffer, but sometimes reads less, like a real socket.
  private int readLimit(int room) {
    return random.nextInt(8) == 0 ? 1 + random.nextInt(room) : room;
  }

  private int take(ByteBuffer target, int limit) {
    int left = limit;
    while (left > 0 && !received.isEmpty()) {
      ByteBuffer first = received.element();
      int count = Math.min(left, first.remaining());
      target.put(first.slice(first.position(), count));
      first.position(first.position() + count);
      left -= count;
      if (!first.hasRemaining()) {
        received.remove();
      }
    }
    return limit - left;
  }

  @Override
  public void write(ByteBuffer... sources) throws IOException {
    checkOpen();
    net.checkFault();
    for (ByteBuffer source : sources) {
      network.mayYield();
      while (source.hasRemaining()) {
        writeChunk(source);
      }
    }
  }

  private void writeChunk(ByteBuffer source) throws IOException {
    SimulatedConnection to = peer();
    while (true) {
      checkOpen();
      if (resetArrived) {
        throw new IOException("Broken pipe");
      }
      int room = WINDOW - to.unread - to.unacknowledged - to.inFlight;
      boolean hasRoom = room >= Math.min(source.remaining(), WORTHWHILE);
      if (poller != null && (hasUnsent() || !hasRoom)) {
        unsent.add(ByteBuffer.allocate(source.remaining()).put(source).flip());
        return;
      }
      if (hasRoom) {
        int size = Math.min(Math.min(room, source.remaining()), chunkLimit());
        ByteBuffer chunk = ByteBuffer.allocate(size);
        chunk.put(0, source, source.position(), size);
        source.position(source.position() + size);
        to.inFlight += size;
        network.trace("write", name, Trace.fingerprint(chunk));
        transmit(size, "deliver", () -> to.arrive(chunk));
        return;
      }
      await(writers);
    }
  }

  private int chunkLimit() {
    return 1 + random.nextInt(random.nextInt(8) == 0 ? 16 : MAX_CHUNK);
  }

  @Override
  public void send(Disk.File file, long position, long count) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(MAX_CHUNK, count));
    long sent = 0;
    while (sent < count) {
      buffer.clear().limit((int) Math.min(buffer.capacity(), count - sent));
      int read = file.read(buffer, position + sent);
      if (read <= 0) {
        throw new EOFException(
            file + " ends before byte " + (position + sent) + ", which was to be sent");
      }
      write(buffer.flip());
      sent += read;
    }
  }

  /// As with the JDK, a connection that was closed at this end is not reported.
  boolean isReadable() {
    return !closed && (!received.isEmpty() || endArrived || resetArrived);
  }

  private void wakeReaders() {
    readers.wakeAll();
    if (poller != null && isReadable()) {
      poller.wake();
    }
  }

  @Override
  public Optional<Poller.Source> pollable() {
    return Optional.of(this);
  }

  @Override
  public Poller newPoller() {
    return new SimulatedPoller(net);
  }

  @Override
  public Poller.Watch watch(Poller poller, Runnable onReadable) throws IOException {
    checkOpen();
    this.poller = (SimulatedPoller) poller;
    return this.poller.watch(this, onReadable);
  }

  @Override
  public boolean hasUnsent() {
    return !unsent.isEmpty();
  }

  @Override
  public void resumeBlocking() throws IOException {
    poller = null;
    while (!unsent.isEmpty()) {
      write(unsent.removeFirst());
    }
  }

  @Override
  public void close() {
    if (!closed && !resetArrived && received.isEmpty()) {
      transmit(0, "end", peer()::endArrives);
      shut();
    } else {
      abort();
    }
  }

  /// Closes this end so that the other gets an error instead of an end of stream.
  void abort() {
    if (closed) {
      return;
    }
    if (!resetArrived) {
      transmit(0, "reset", peer()::resetArrives);
    }
    shut();
  }

  private void shut() {
    closed = true;
    received.clear();
    unread = 0;
    net.connectionClosed(this);
    network.trace("close", name, 0);
    wakeReaders();
    writers.wakeAll();
  }

  boolean isWith(SimulatedNet other) {
    return peer().net == other;
  }

  /// Gives both ends an error.
  void resetBoth() {
    resetArrives();
    peer().resetArrives();
  }

  private void transmit(int size, String what, Runnable arrival) {
    long now = network.nanos();
    lastArrivalNanos = Math.max(lastArrivalNanos, now + link.delayNanos(size));
    link.carry(lastArrivalNanos - now, what, arrival);
  }

  private void arrive(ByteBuffer chunk) {
    network.trace("arrive", name, chunk.remaining());
    inFlight -= chunk.remaining();
    if (closed) {
      transmit(0, "reset", peer()::resetArrives);
      return;
    }
    unread += chunk.remaining();
    received.add(chunk);
    wakeReaders();
  }

  private void endArrives() {
    network.trace("end", name, 0);
    endArrived = true;
    wakeReaders();
  }

  private void resetArrives() {
    if (closed || resetArrived) {
      return;
    }
    network.trace("reset", name, 0);
    resetArrived = true;
    wakeReaders();
    writers.wakeAll();
  }

  /// Waits. Closes the connection if the task is cancelled meanwhile, like the JDK.
  private void await(Waiters waiters) throws IOException {
    try {
      waiters.await();
    } catch (InterruptedException e) {
      close();
      Thread.currentThread().interrupt();
      throw new ClosedByInterruptException();
    }
    if (closed) {
      throw new AsynchronousCloseException();
    }
  }

  private void checkOpen() throws IOException {
    if (closed) {
      throw new ClosedChannelException();
    }
  }

  private SimulatedConnection peer() {
    return Objects.requireNonNull(peer, "joined when made");
  }

  @Override
  public String toString() {
    return name;
  }
}

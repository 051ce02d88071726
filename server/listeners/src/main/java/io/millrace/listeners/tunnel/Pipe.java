package io.millrace.listeners.tunnel;

import io.millrace.host.Disk;
import io.millrace.host.Mailbox;
import io.millrace.host.Net;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// One end of a connection within this process. A node reaches itself through it, whatever its
/// listeners require and whatever addresses they advertise.
final class Pipe implements Net.Connection {
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int MAX_CHUNKS = 4;

  private final Net.Endpoint remote;
  private final Mailbox<ByteBuffer> in;
  private final Mailbox<ByteBuffer> out;
  private final AtomicBoolean isClosed;
  private @Nullable ByteBuffer current;

  /// Both ends of a connection.
  record Ends(Pipe client, Pipe server) {}

  private Pipe(
      Net.Endpoint remote,
      Mailbox<ByteBuffer> in,
      Mailbox<ByteBuffer> out,
      AtomicBoolean isClosed) {
    this.remote = remote;
    this.in = in;
    this.out = out;
    this.isClosed = isClosed;
  }

  static Ends between(Net.Endpoint client, Net.Endpoint server) {
    Mailbox<ByteBuffer> requests = new Mailbox<>();
    Mailbox<ByteBuffer> responses = new Mailbox<>();
    AtomicBoolean isClosed = new AtomicBoolean();
    return new Ends(
        new Pipe(server, responses, requests, isClosed),
        new Pipe(client, requests, responses, isClosed));
  }

  @Override
  public Net.Endpoint remote() {
    return remote;
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    try {
      current = current != null && current.hasRemaining() ? current : in.take();
    } catch (InterruptedException e) {
      throw interrupted();
    }
    return current == null ? -1 : move(current, target);
  }

  @Override
  public void write(ByteBuffer... sources) throws IOException {
    long left = Arrays.stream(sources).mapToLong(ByteBuffer::remaining).sum();
    for (int i = 0; left > 0; ) {
      ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(left, CHUNK_BYTES));
      while (chunk.hasRemaining()) {
        left -= move(sources[i], chunk);
        i += sources[i].hasRemaining() ? 0 : 1;
      }
      put(chunk.flip());
    }
  }

  private static int move(ByteBuffer source, ByteBuffer target) {
    int count = Math.min(source.remaining(), target.remaining());
    target
        .put(target.position(), source, source.position(), count)
        .position(target.position() + count);
    source.position(source.position() + count);
    return count;
  }

  @Override
  public void send(Disk.File file, long position, long count) throws IOException {
    for (long done = 0; done < count; done += CHUNK_BYTES) {
      ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(count - done, CHUNK_BYTES));
      file.read(chunk, position + done);
      put(chunk.flip());
    }
  }

  private void put(ByteBuffer chunk) throws IOException {
    try {
      out.awaitRoom(MAX_CHUNKS);
    } catch (InterruptedException e) {
      throw interrupted();
    }
    if (isClosed.get()) {
      throw new ClosedChannelException();
    }
    out.put(chunk);
  }

  /// An interrupt closes a connection, as it closes a socket channel.
  private IOException interrupted() {
    close();
    Thread.currentThread().interrupt();
    return new ClosedByInterruptException();
  }

  @Override
  public boolean copiesFiles() {
    return true;
  }

  @Override
  public void close() {
    isClosed.set(true);
    in.close();
    out.close();
  }
}

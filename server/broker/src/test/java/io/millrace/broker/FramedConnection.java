package io.millrace.broker;

import io.millrace.host.Disk;
import io.millrace.host.Net;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.MessageWriter;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A connection whose subclass sees, and may replace, each whole frame.
abstract class FramedConnection implements Net.Connection {
  private static final int MAX_SENT = 64 << 10;

  private final Net.Connection connection;
  private final Frames received = new Frames();
  private final Frames written = new Frames();
  private final ByteBuffer piece = ByteBuffer.allocate(16 << 10);
  private ByteBuffer readable = ByteBuffer.allocate(0);

  /// Bytes that are collected until there is a whole frame.
  private static final class Frames {
    private ByteBuffer bytes = ByteBuffer.allocate(4096);

    void add(ByteBuffer more) {
      if (bytes.remaining() < more.remaining()) {
        ByteBuffer grown = ByteBuffer.allocate(2 * (bytes.position() + more.remaining()));
        bytes = grown.put(bytes.flip());
      }
      bytes.put(more);
    }

    /// The next whole frame, with its length.
    @Nullable ByteBuffer take() {
      if (bytes.position() < 4 || bytes.position() < 4 + bytes.getInt(0)) {
        return null;
      }
      int size = 4 + bytes.getInt(0);
      ByteBuffer frame = ByteBuffer.allocate(size).put(0, bytes, 0, size);
      bytes.flip().position(size);
      bytes.compact();
      return frame;
    }
  }

  FramedConnection(Net.Connection connection) {
    this.connection = connection;
  }

  /// The frame to be read in place of one that has arrived.
  abstract ByteBuffer incoming(ByteBuffer frame);

  /// The frame to be sent in place of one that was written; null to break the connection.
  abstract @Nullable ByteBuffer outgoing(ByteBuffer frame);

  static MessageReader reader(ByteBuffer frame) {
    return new MessageReader(frame.slice(4, frame.limit() - 4));
  }

  static ByteBuffer frame(ApiMessage header, short headerVersion, ApiMessage body, short version) {
    MessageWriter writer = new MessageWriter();
    writer.beginFrame();
    header.write(writer, headerVersion);
    body.write(writer, version);
    writer.endFrame();
    return writer.toByteBuffer();
  }

  @Override
  public Net.Endpoint remote() {
    return connection.remote();
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    while (!readable.hasRemaining()) {
      ByteBuffer frame = received.take();
      if (frame != null) {
        readable = incoming(frame);
      } else if (connection.read(piece.clear()) < 0) {
        return -1;
      } else {
        received.add(piece.flip());
      }
    }
    int count = Math.min(target.remaining(), readable.remaining());
    target.put(readable.slice(readable.position(), count));
    readable.position(readable.position() + count);
    return count;
  }

  @Override
  public void write(ByteBuffer... sources) throws IOException {
    for (ByteBuffer source : sources) {
      written.add(source);
    }
    for (ByteBuffer frame = written.take(); frame != null; frame = written.take()) {
      ByteBuffer sent = outgoing(frame);
      if (sent == null) {
        connection.close();
      } else {
        connection.write(sent);
      }
    }
  }

  @Override
  public void send(Disk.File file, long position, long count) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(MAX_SENT);
    for (long sent = 0; sent < count; ) {
      buffer.clear().limit((int) Math.min(MAX_SENT, count - sent));
      int read = file.read(buffer, position + sent);
      if (read <= 0) {
        throw new EOFException(file + " ends before what was to be sent");
      }
      sent += read;
      write(buffer.flip());
    }
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}

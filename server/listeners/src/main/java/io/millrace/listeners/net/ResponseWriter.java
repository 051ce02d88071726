package io.millrace.listeners.net;

import io.millrace.host.Clock;
import io.millrace.host.Disk;
import io.millrace.host.Net;
import io.millrace.host.Poller;
import io.millrace.listeners.request.WrappedResponse;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.HeldRecords;
import io.millrace.protocol.MessageWriter;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.ResponseHeader;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Encodes responses and writes them to a connection. Record batches in a log's file go from the
/// file to the socket. A response is closed after it was sent, or could not be.
///
/// Used by one task at a time, except for [#isStalled], [#waitsWithCopies], [#restNanos] and
/// [#use].
final class ResponseWriter {
  /// The size of the pieces written to the socket. Each piece that the client reads counts as
  /// progress. The size also bounds the off-heap memory into which the JDK copies each piece.
  private static final int PIECE_BYTES = 128 * 1024;

  /// The heap of the objects for one partition in a fetch response.
  private static final int FETCHED_PARTITION_BYTES = 350;

  private static final int ABORTED_TRANSACTION_BYTES = 64;

  private final Net.Connection socket;
  private final MessageWriter writer = new MessageWriter().cutLongText();
  private final Clock clock;
  private final Progress progress;
  private volatile SendBuffers buffers;

  /// Whether the current response has records that come from a file.
  private volatile boolean hasRecords;

  ResponseWriter(Net.Connection socket, Clock clock, SendBuffers buffers) {
    this.buffers = buffers;
    this.socket = socket;
    this.clock = clock;
    this.progress = new Progress(clock);
  }

  /// Whether the client has read nothing of a response for longer than `stallNanos`.
  ///
  /// A consumer prefetches records before it processes the previous ones, and many read nothing
  /// until they are done. Records that wait in their file take no memory, so they may wait for
  /// `maxIdleNanos`.
  boolean isStalled(long now, long stallNanos, long maxIdleNanos) {
    return progress.isStalled(now, hasRecords ? Math.max(stallNanos, maxIdleNanos) : stallNanos);
  }

  /// Whether a response has waited for longer than `stallNanos` with buffers that all connections
  /// share. Records are copied into those for encryption.
  boolean waitsWithCopies(long now, long stallNanos) {
    return socket.copiesFiles() && progress.isStalled(now, stallNanos);
  }

  /// Takes the memory of later responses from `others`.
  void use(SendBuffers others) {
    buffers = others;
  }

  /// The time since anything was sent.
  long restNanos(long now) {
    return progress.restNanos(now);
  }

  /// @throws UnsendableException if the response cannot be encoded; nothing was written then
  void write(ResponseSlot slot, ApiMessage response) throws IOException {
    try (response) {
      encode(writer, slot, response);
      send(writer.chunks(), objectBytes(response));
    } finally {
      writer.reset(); // an idle connection holds on to nothing
    }
  }

  /// Encodes a response without records, for the next [#flush].
  void add(ResponseSlot slot, ApiMessage response) {
    try (response) {
      encode(writer, slot, response);
    }
  }

  /// Writes the responses that were added.
  void flush() throws IOException {
    if (writer.size() > 0) {
      try {
        send(writer.chunks(), 0);
      } finally {
        writer.reset();
      }
    }
  }

  /// Sends what the socket has not taken while a poller watched it.
  void resumeBlocking(Poller.Source source) throws IOException {
    progress.begin();
    try {
      source.resumeBlocking();
    } finally {
      progress.end();
    }
  }

  /// A response that was encoded before its turn.
  ///
  /// @param heapBytes the heap that it takes until it is sent
  record Encoded(ApiMessage response, List<MessageWriter.Chunk> chunks, long heapBytes)
      implements Closeable {
    @Override
    public void close() {
      response.close();
    }
  }

  /// @throws UnsendableException as [#write]
  static Encoded encode(ResponseSlot slot, ApiMessage response) {
    MessageWriter own = new MessageWriter().cutLongText();
    try {
      encode(own, slot, response);
    } catch (UnsendableException e) {
      response.close();
      throw e;
    }
    List<MessageWriter.Chunk> chunks = own.chunks();
    return new Encoded(response, chunks, heapBytes(chunks));
  }

  private static long heapBytes(List<MessageWriter.Chunk> chunks) {
    long heapBytes = 0;
    for (MessageWriter.Chunk chunk : chunks) {
      heapBytes += chunk instanceof MessageWriter.Chunk.Bytes(ByteBuffer b) ? b.remaining() : 0;
    }
    return heapBytes;
  }

  private static long heldBytes(List<MessageWriter.Chunk> chunks) {
    long heldBytes = 0;
    for (MessageWriter.Chunk chunk : chunks) {
      heldBytes += chunk instanceof MessageWriter.Chunk.Foreign(HeldRecords r) ? r.heldBytes() : 0;
    }
    return heldBytes;
  }

  /// The heap that a response takes beside its bytes.
  private static long objectBytes(ApiMessage response) {
    long bytes = 0;
    if (WrappedResponse.unwrap(response) instanceof FetchResponse fetch) {
      for (FetchResponse.FetchableTopicResponse topic : fetch.responses()) {
        for (FetchResponse.PartitionData partition : topic.partitions()) {
          List<?> aborted = partition.abortedTransactions();
          bytes += FETCHED_PARTITION_BYTES;
          bytes += aborted == null ? 0 : (long) aborted.size() * ABORTED_TRANSACTION_BYTES;
        }
      }
    }
    return bytes;
  }

  void write(Encoded encoded) throws IOException {
    try (encoded) {
      send(encoded.chunks(), objectBytes(encoded.response()));
    }
  }

  /// Writes responses together, and clears the list.
  void writeAll(List<Encoded> responses) throws IOException {
    if (responses.isEmpty()) {
      return;
    }
    try {
      List<MessageWriter.Chunk> chunks = new ArrayList<>();
      long objectBytes = 0;
      for (Encoded encoded : responses) {
        chunks.addAll(encoded.chunks());
        objectBytes += objectBytes(encoded.response());
      }
      send(chunks, objectBytes);
    } finally {
      responses.forEach(Encoded::close);
      responses.clear();
    }
  }

  private static void encode(MessageWriter writer, ResponseSlot slot, ApiMessage response) {
    try {
      writer.beginFrame();
      ResponseHeader.builder()
          .correlationId(slot.correlationId())
          .build()
          .write(writer, slot.headerVersion());
      response.write(writer, slot.version());
      writer.endFrame();
    } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
      throw new UnsendableException(e);
    }
  }

  private void send(List<MessageWriter.Chunk> chunks, long objectBytes) throws IOException {
    hasRecords = false;
    progress.begin();
    long size = heapBytes(chunks) + objectBytes;
    // Consumers and followers may take their time over records, unless these are of many
    // partitions.
    SendBuffers memory = buffers;
    long minLarge = memory.minLargeBytes();
    boolean isLarge =
        objectBytes >= minLarge
            || (size >= minLarge
                && chunks.stream().allMatch(MessageWriter.Chunk.Bytes.class::isInstance));
    long heldBytes = heldBytes(chunks);
    Pieces pieces = new Pieces(memory.take());
    try {
      if (isLarge) {
        memory.large().add(socket, size, progress, clock.nanos());
      }
      if (heldBytes >= minLarge) {
        memory.held().watch(socket, heldBytes, progress, clock.nanos());
      }
      for (MessageWriter.Chunk chunk : chunks) {
        switch (chunk) {
          case MessageWriter.Chunk.Bytes(ByteBuffer bytes) -> pieces.send(bytes.duplicate());
          case MessageWriter.Chunk.Foreign(RecordData records) -> records.sendTo(pieces);
        }
      }
      pieces.flush();
    } finally {
      if (isLarge) {
        memory.large().remove(socket);
      }
      if (heldBytes >= minLarge) {
        memory.held().remove(socket);
      }
      memory.release(pieces.joined);
      progress.end();
    }
  }

  /// Joins bytes into writes of the size of its buffer.
  private final class Pieces implements RecordData.Sink {
    private final ByteBuffer joined;

    Pieces(ByteBuffer joined) {
      this.joined = joined;
    }

    @Override
    public void send(ByteBuffer bytes) throws IOException {
      while (bytes.hasRemaining()) {
        int count = Math.min(bytes.remaining(), space());
        joined
            .put(joined.position(), bytes, bytes.position(), count)
            .position(joined.position() + count);
        bytes.position(bytes.position() + count);
      }
    }

    @Override
    public void copy(Disk.File file, long position, long count) throws IOException {
      hasRecords = true;
      for (long done = 0; done < count; ) {
        int size = (int) Math.min(count - done, space());
        file.read(joined.limit(joined.position() + size), position + done);
        if (joined.hasRemaining()) {
          throw new EOFException(file + " ends before byte " + (position + done + size));
        }
        joined.limit(joined.capacity());
        done += size;
      }
    }

    private int space() throws IOException {
      if (!joined.hasRemaining()) {
        flush();
      }
      return joined.remaining();
    }

    @Override
    public void send(Disk.File file, long position, long count) throws IOException {
      hasRecords = true;
      flush();
      long end = position + count;
      for (long next = position; next < end; next += PIECE_BYTES) {
        socket.send(file, next, Math.min(PIECE_BYTES, end - next));
        progress.begin();
      }
    }

    void flush() throws IOException {
      if (joined.position() > 0) {
        socket.write(joined.flip());
        joined.clear();
        progress.begin();
      }
    }
  }
}

package io.millrace.bench.raw;

import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.MessageWriter;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.RequestHeader;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// A connection to a broker. It blocks while the load is set up. After [#register] it does not
/// block, and sends one encoded request over and over.
///
/// All requests use versions without tagged fields, in which every field has a fixed position.
final class Connection implements Closeable {
  /// The longest wait for a broker.
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final int CORRELATION_ID_POSITION = 8;
  private static final int INITIAL_BYTES = 8 << 10;
  private static final int MAX_RESPONSE_BYTES = 64 << 20;

  /// Handles the responses of a connection.
  interface Handler {
    /// Handles a response. It is positioned after the header, and valid only during the call.
    void onResponse(ByteBuffer response) throws IOException;

    /// Called after the socket has been read or written.
    default void onReady() throws IOException {}
  }

  private final InetSocketAddress broker;
  private final SocketChannel channel;
  private final Wire wire;
  private ByteBuffer request = ByteBuffer.allocate(0);
  private ByteBuffer received = ByteBuffer.allocateDirect(INITIAL_BYTES);
  private @Nullable SelectionKey key;
  private @Nullable Handler handler;
  private int requests;
  private int responses;

  Connection(InetSocketAddress broker, Optional<SSLContext> tls) throws IOException {
    this.broker = broker;
    this.channel = SocketChannel.open();
    try {
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      channel.socket().setSoTimeout((int) TIMEOUT.toMillis());
      channel.socket().connect(broker, (int) TIMEOUT.toMillis());
      wire =
          tls.isPresent() ? new TlsWire(channel, tls.get().createSSLEngine()) : new Wire(channel);
    } catch (IOException e) {
      channel.close();
      throw new IOException("cannot connect to " + broker + ": " + e.getMessage(), e);
    }
  }

  /// Encodes a request with its length and header into a direct buffer.
  static ByteBuffer encode(ApiKey api, short version, ApiMessage message) {
    var writer = new MessageWriter();
    writer.beginFrame();
    RequestHeader.builder()
        .requestApiKey(api.id())
        .requestApiVersion(version)
        .clientId("bench")
        .build()
        .write(writer, api.requestHeaderVersion(version));
    message.write(writer, version);
    writer.endFrame();
    ByteBuffer frame = writer.toByteBuffer();
    return ByteBuffer.allocateDirect(frame.remaining()).put(frame).flip();
  }

  /// Sends a request and waits for the body of its response. Only before [#register].
  MessageReader call(ApiKey api, short version, ApiMessage message) throws IOException {
    wire.write(encode(api, version, message));
    int size = checkedSize(readFully(Integer.BYTES, api).getInt());
    return new MessageReader(readFully(size, api).position(Integer.BYTES));
  }

  private ByteBuffer readFully(int size, ApiKey api) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(size);
    while (bytes.hasRemaining()) {
      if (!wire.read(bytes)) {
        throw new IOException(broker + " closed the connection during " + api);
      }
    }
    return bytes.flip();
  }

  /// Ends the setup. The key's attachment is this connection.
  ///
  /// @param encoded the request, which its owner may patch unless [#isWriting]
  void register(Selector selector, ByteBuffer encoded, Handler responseHandler) throws IOException {
    request = encoded.duplicate().position(encoded.limit());
    handler = responseHandler;
    channel.configureBlocking(false);
    key = channel.register(selector, SelectionKey.OP_READ, this);
  }

  boolean isWriting() {
    return request.hasRemaining() || wire.hasUnsent();
  }

  int inFlight() {
    return requests - responses;
  }

  /// Sends the request with the next correlation id.
  void send() throws IOException {
    request.putInt(CORRELATION_ID_POSITION, requests++).rewind();
    write();
  }

  /// Reads and writes what the selector has found possible.
  void onSelected() throws IOException {
    if (key == null || handler == null) {
      throw new IllegalStateException("the connection to " + broker + " is not registered");
    }
    if (key.isWritable()) {
      write();
    }
    if (key.isReadable()) {
      do {
        read(handler);
      } while (wire.hasUnread());
    }
    handler.onReady();
  }

  private void write() throws IOException {
    wire.write(request);
    if (key != null) {
      key.interestOps(SelectionKey.OP_READ | (isWriting() ? SelectionKey.OP_WRITE : 0));
    }
  }

  private void read(Handler to) throws IOException {
    if (!wire.read(received)) {
      throw new EOFException(broker + " closed the connection; see its log");
    }
    int filled = received.position();
    int start = 0;
    int frameBytes = 0;
    while (filled - start >= Integer.BYTES) {
      frameBytes = Integer.BYTES + checkedSize(received.getInt(start));
      if (filled - start < frameBytes) {
        break;
      }
      received.limit(start + frameBytes).position(start + Integer.BYTES);
      int correlationId = received.getInt();
      if (correlationId != responses++) {
        throw new IOException(
            broker + " answered request " + correlationId + " instead of " + (responses - 1));
      }
      to.onResponse(received);
      received.clear();
      start += frameBytes;
    }
    if (frameBytes > received.capacity()) {
      received =
          ByteBuffer.allocateDirect(2 * frameBytes).put(received.limit(filled).position(start));
    } else if (start > 0) {
      received.limit(filled).position(start).compact();
    }
  }

  private int checkedSize(int size) throws IOException {
    if (size < Integer.BYTES || size > MAX_RESPONSE_BYTES) {
      throw new IOException(broker + " announces a response of " + size + " bytes");
    }
    return size;
  }

  static void skip(ByteBuffer buffer, int bytes) {
    buffer.position(buffer.position() + bytes);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  @Override
  public String toString() {
    return broker.toString();
  }
}

package io.millrace.bench.raw;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;

/// A [Wire] with TLS.
final class TlsWire extends Wire {
  /// The records of one read or write of the socket.
  private static final int RECORDS = 4;

  private final SSLEngine engine;
  private final ByteBuffer received;
  private final ByteBuffer decrypted;
  private final ByteBuffer encrypted;

  /// Waits for the handshake.
  TlsWire(SocketChannel channel, SSLEngine engine) throws IOException {
    super(channel);
    this.engine = engine;
    int bytes = RECORDS * engine.getSession().getPacketBufferSize();
    received = ByteBuffer.allocate(bytes).limit(0);
    decrypted = ByteBuffer.allocate(bytes).limit(0);
    encrypted = ByteBuffer.allocate(bytes).limit(0);
    engine.setUseClientMode(true);
    engine.beginHandshake();
    handshake();
  }

  private void handshake() throws IOException {
    while (true) {
      switch (engine.getHandshakeStatus()) {
        case NEED_TASK -> engine.getDelegatedTask().run();
        case NEED_WRAP -> {
          engine.wrap(ByteBuffer.allocate(0), encrypted.clear());
          super.write(encrypted.flip());
        }
        case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
          SSLEngineResult.Status status = engine.unwrap(received, decrypted.clear()).getStatus();
          decrypted.flip();
          if (status != SSLEngineResult.Status.OK && !receive()) {
            throw new EOFException("the broker closed the connection during the TLS handshake");
          }
        }
        case FINISHED, NOT_HANDSHAKING -> {
          return;
        }
      }
    }
  }

  private boolean receive() throws IOException {
    boolean isOpen = super.read(received.compact());
    received.flip();
    return isOpen;
  }

  @Override
  boolean read(ByteBuffer target) throws IOException {
    if (!decrypted.hasRemaining()) {
      if (!receive()) {
        return false;
      }
      decrypted.clear();
      while (received.hasRemaining()
          && engine.unwrap(received, decrypted).getStatus() == SSLEngineResult.Status.OK) {
        // All whole records fit, because each is shorter when it is decrypted.
      }
      decrypted.flip();
    }
    int count = Math.min(target.remaining(), decrypted.remaining());
    target.put(decrypted.slice(decrypted.position(), count));
    Connection.skip(decrypted, count);
    return true;
  }

  @Override
  void write(ByteBuffer source) throws IOException {
    do {
      if (!encrypted.hasRemaining()) {
        encrypted.clear();
        while (source.hasRemaining()
            && engine.wrap(source, encrypted).getStatus() == SSLEngineResult.Status.OK) {
          // Until the buffer is full.
        }
        encrypted.flip();
        if (source.hasRemaining() && !encrypted.hasRemaining()) {
          throw new EOFException("the broker has ended TLS");
        }
      }
      super.write(encrypted);
    } while (source.hasRemaining() && !encrypted.hasRemaining());
  }

  @Override
  boolean hasUnread() {
    return decrypted.hasRemaining();
  }

  @Override
  boolean hasUnsent() {
    return encrypted.hasRemaining();
  }
}

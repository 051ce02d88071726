package io.millrace.security.tls;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.host.Disk;
import io.millrace.host.Net;
import io.millrace.host.Poller;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.Principal;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/// A connection that is encrypted by an engine of the JDK. The first read or write waits for the
/// handshake.
///
/// One task reads and one task writes at a time, as with every connection.
public final class TlsConnection implements Net.Connection {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);
  private static final int HANDSHAKE_RECORD = 0x16;
  private static final int RECORDS_PER_READ = 2;

  /// Some milliseconds of work if they are full. Empty records and key updates count too.
  private static final int RECORDS_PER_TURN = 512;

  /// Nearly fills one TLS record.
  private static final int MIN_FILE_READ_BYTES = 16_000;

  /// The engine asks for this much room until it has the header of a record, even if the peers have
  /// negotiated smaller ones (RFC 6066).
  private static final int MAX_FRAGMENT_BYTES = 16_384;

  /// The engine keeps a cipher for each response to a key update until it is sent.
  private static final int MAX_UNSENT_KEY_UPDATES = 32;

  private static final String NO_RENEGOTIATION =
      "the peer requested TLS renegotiation, which is not allowed";
  private static final String RENEWABLE_KEYS = "TLSv1.3";

  private final Net.Connection plain;
  private final SSLEngine engine;
  private final Tls.NameCheck names;
  private final ScratchBuffers buffers;
  private final TlsWork work;

  /// Held during the handshake.
  private final ReentrantLock handshaking = new ReentrantLock();

  /// Held while data is encrypted and sent.
  private final ReentrantLock writing = new ReentrantLock();

  /// Bytes that were received but not decrypted yet. Used by the reading task.
  private final ByteBuffer received;

  /// Bytes that were decrypted but not read yet. Used by the reading task.
  private @Nullable ByteBuffer decrypted;

  /// Used by the reading task.
  private int recordCount;

  /// Used by the reading task.
  private int unsentKeyUpdates;

  private volatile boolean isReady;

  TlsConnection(
      Net.Connection plain,
      SSLEngine engine,
      ScratchBuffers buffers,
      Tls.NameCheck names,
      TlsWork work) {
    this.work = work;
    this.names = names;
    this.plain = plain;
    this.engine = engine;
    this.buffers = buffers;
    this.received =
        ByteBuffer.allocate(RECORDS_PER_READ * engine.getSession().getPacketBufferSize()).limit(0);
  }

  @Override
  public Net.Endpoint remote() {
    return plain.remote();
  }

  @Override
  public Optional<String> localAddress() {
    return plain.localAddress();
  }

  /// Waits for the handshake to complete.
  ///
  /// @throws NotTlsException if the peer does not use TLS
  /// @throws TlsException if negotiation fails, or one side does not trust the other
  public void open() throws IOException {
    if (isReady) {
      return;
    }
    handshaking.lock();
    try {
      if (!isReady) {
        handshake();
        isReady = true;
      }
    } catch (SSLException e) {
      sendAlert();
      throw new TlsException("no TLS connection: " + reason(e), e);
    } catch (RuntimeException e) {
      // The JDK also throws these for configuration errors, such as a trust store without a CA.
      throw new TlsException("no TLS connection: " + reason(e), e);
    } finally {
      handshaking.unlock();
    }
  }

  /// Returns the JDK's message without class names.
  private static String reason(Exception e) {
    Throwable cause = e;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return String.valueOf(cause.getMessage());
  }

  /// The subject of the peer's certificate; empty if it presented none. Throws a [TlsException] if
  /// the name is not accepted.
  @Override
  public Optional<Principal> certifiedName() throws IOException {
    open();
    try {
      Principal name = engine.getSession().getPeerPrincipal();
      names.check(name);
      return Optional.of(name);
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty();
    }
  }

  private void handshake() throws IOException {
    if (!engine.getUseClientMode()) {
      expectTls();
    }
    engine.beginHandshake();
    HandshakeStatus status = engine.getHandshakeStatus();
    while (true) {
      switch (status) {
        case NEED_TASK -> status = work.handshakes().run(this::runTasks);
        case NEED_WRAP -> {
          send(NOTHING);
          status = engine.getHandshakeStatus();
        }
        case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
          SSLEngineResult result = engine.unwrap(received, NOTHING);
          if (result.getStatus() == Status.BUFFER_UNDERFLOW) {
            if (!receive()) {
              throw new EOFException(remote() + " closed the connection during the TLS handshake");
            }
          } else if (result.getStatus() == Status.CLOSED) {
            throw new SSLException("the peer closed the connection");
          } else if (result.getStatus() == Status.BUFFER_OVERFLOW) {
            // The engine asks for room only after a handshake, so this is a second one.
            throw new SSLException(NO_RENEGOTIATION);
          }
          status = result.getHandshakeStatus();
          if (status == HandshakeStatus.FINISHED) {
            return;
          }
        }
        case FINISHED, NOT_HANDSHAKING -> {
          return;
        }
      }
    }
  }

  private HandshakeStatus runTasks() {
    for (Runnable task = engine.getDelegatedTask();
        task != null;
        task = engine.getDelegatedTask()) {
      task.run();
    }
    return engine.getHandshakeStatus();
  }

  /// Reads the first bytes. A plaintext client must not get a TLS alert: it would read that as the
  /// length of a response, and run out of memory.
  private void expectTls() throws IOException {
    while (received.remaining() < Integer.BYTES) {
      if (!receive()) {
        throw new EOFException(remote() + " sent nothing");
      }
    }
    if (received.get(received.position()) != HANDSHAKE_RECORD) {
      throw new NotTlsException(received.getInt(received.position()), plain);
    }
  }

  /// Sends the TLS alert that the engine produces after a failure.
  private void sendAlert() {
    try {
      while (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
        if (send(NOTHING) == 0) {
          return;
        }
      }
    } catch (IOException e) {
      // The peer is gone.
    }
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    open();
    if (decrypted != null && decrypted.hasRemaining()) {
      int count = Math.min(decrypted.remaining(), target.remaining());
      target.put(target.position(), decrypted, decrypted.position(), count);
      target.position(target.position() + count);
      decrypted.position(decrypted.position() + count);
      return count;
    }
    int recordSize = recordSize();
    int total = 0;
    while (true) {
      boolean isDirect = target.remaining() >= recordSize;
      if (total > 0 && (!isDirect || !received.hasRemaining())) {
        return total;
      }
      ByteBuffer to = isDirect ? target : roomFor(recordSize);
      SSLEngineResult result = engine.unwrap(received, to);
      if (!isDirect) {
        to.flip();
      }
      afterUnwrap(result);
      switch (result.getStatus()) {
        case OK -> {
          if (++recordCount % RECORDS_PER_TURN == 0) {
            work.giveWay().run();
          }
          if (!isDirect && to.hasRemaining()) {
            return read(target);
          }
          total += result.bytesProduced();
        }
        case BUFFER_UNDERFLOW -> {
          if (total > 0) {
            return total;
          }
          int before = received.remaining();
          if (!receive()) {
            return -1;
          } else if (received.remaining() == before) {
            return 0; // A poller watches the connection.
          }
        }
        case BUFFER_OVERFLOW -> {
          if (recordSize() <= recordSize) {
            throw new TlsException(
                "the peer sent a TLS record of more than " + recordSize + " bytes");
          }
          recordSize = recordSize();
        }
        case CLOSED -> {
          return total > 0 ? total : -1;
        }
      }
    }
  }

  private int recordSize() {
    return Math.max(MAX_FRAGMENT_BYTES, engine.getSession().getApplicationBufferSize());
  }

  private ByteBuffer roomFor(int size) {
    ByteBuffer room = decrypted;
    if (room == null || room.capacity() < size) {
      room = ByteBuffer.allocate(size);
      decrypted = room;
    }
    return room.clear();
  }

  /// TLS 1.3 may update keys at any time. TLS 1.2 renegotiation is expensive for a server and cheap
  /// for its client.
  private void afterUnwrap(SSLEngineResult result) throws IOException {
    HandshakeStatus status = result.getHandshakeStatus();
    if (status == HandshakeStatus.NOT_HANDSHAKING
        || status == HandshakeStatus.FINISHED
        || result.getStatus() == Status.CLOSED) {
      if (unsentKeyUpdates > 0 && !hasUnsent()) {
        unsentKeyUpdates = 0;
      }
      return;
    }
    if (!engine.getSession().getProtocol().equals(RENEWABLE_KEYS)) {
      throw new TlsException(NO_RENEGOTIATION);
    }
    if (status == HandshakeStatus.NEED_TASK) {
      status = runTasks();
    }
    boolean isKeyUpdate = result.bytesConsumed() > 0 && result.bytesProduced() == 0;
    if (status == HandshakeStatus.NEED_WRAP
        && !trySendResponse()
        && isKeyUpdate
        && ++unsentKeyUpdates > MAX_UNSENT_KEY_UPDATES) {
      throw new TlsException(
          "the peer keeps requesting TLS key updates, and does not read the responses");
    }
  }

  /// Returns false if the response stays in memory. If a write is in progress, it goes out with the
  /// next record of that.
  private boolean trySendResponse() throws IOException {
    if (!writing.tryLock()) {
      return false;
    }
    try {
      send(NOTHING);
      return !hasUnsent();
    } finally {
      writing.unlock();
    }
  }

  private boolean hasUnsent() {
    return plain.pollable().filter(Poller.Source::hasUnsent).isPresent();
  }

  /// Waits for more encrypted bytes. Returns false at the end of the stream.
  private boolean receive() throws IOException {
    received.compact();
    try {
      return plain.read(received) >= 0;
    } finally {
      received.flip();
    }
  }

  @Override
  public void write(ByteBuffer... sources) throws IOException {
    open();
    writing.lock();
    try {
      send(sources);
    } finally {
      writing.unlock();
    }
  }

  /// Encrypts and sends the remaining bytes of `sources`, or the engine's own handshake data.
  /// Returns the number of bytes sent.
  @CanIgnoreReturnValue
  private long send(ByteBuffer... sources) throws IOException {
    ByteBuffer encrypted = buffers.take(engine.getSession().getPacketBufferSize());
    long sent = 0;
    try {
      while (true) {
        SSLEngineResult result = engine.wrap(sources, encrypted);
        boolean isDone =
            !hasRemaining(sources) && result.getHandshakeStatus() != HandshakeStatus.NEED_WRAP;
        if (result.getStatus() == Status.CLOSED && hasRemaining(sources)) {
          throw new EOFException(remote() + " closed the connection");
        }
        boolean isStuck = result.getStatus() == Status.CLOSED || result.bytesProduced() == 0;
        if (isDone || isStuck) {
          sent += encrypted.position();
          plain.write(encrypted.flip());
          encrypted.clear();
          if (isDone || result.getStatus() != Status.BUFFER_OVERFLOW) {
            return sent;
          }
        }
      }
    } finally {
      buffers.give(encrypted);
    }
  }

  private static boolean hasRemaining(ByteBuffer... sources) {
    for (ByteBuffer source : sources) {
      if (source.hasRemaining()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void send(Disk.File file, long position, long count) throws IOException {
    ByteBuffer content = buffers.take(MIN_FILE_READ_BYTES);
    try {
      long next = position;
      long end = position + count;
      while (next < end) {
        content.clear().limit((int) Math.min(content.capacity(), end - next));
        int read = file.read(content, next);
        if (read <= 0) {
          throw new EOFException(file + " ends before byte " + next + ", which was to be sent");
        }
        write(content.flip());
        next += read;
      }
    } finally {
      buffers.give(content);
    }
  }

  @Override
  public Optional<Poller.Source> pollable() {
    return isReady ? plain.pollable() : Optional.empty();
  }

  @Override
  public boolean hasBufferedInput() {
    return received.hasRemaining() || (decrypted != null && decrypted.hasRemaining());
  }

  @Override
  public boolean copiesFiles() {
    return true;
  }

  /// Sends close_notify, unless a write is in progress. Without it the peer could not distinguish a
  /// clean close from truncation.
  @Override
  public void finish() throws IOException {
    if (isReady && writing.tryLock()) {
      try {
        engine.closeOutbound();
        send(NOTHING);
      } finally {
        writing.unlock();
      }
    }
  }

  @Override
  public void close() throws IOException {
    plain.close();
  }
}

package io.millrace.host;

import java.io.Closeable;
import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.security.Principal;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Sockets: blocking streams of bytes.
public interface Net {
  /// Listens on an address; port 0 picks a free one.
  ///
  /// Throws `BindException` if the address is in use or not local, `UnknownHostException` if the
  /// host name does not resolve.
  Listener listen(Endpoint endpoint) throws IOException;

  /// Connects to an address.
  ///
  /// Throws `SocketTimeoutException` if `deadline` passes first, and other `IOException`s for
  /// network errors.
  Connection connect(Endpoint endpoint, Deadline deadline) throws IOException;

  /// Resolves a host name to addresses in the format of [Connection#remote], which may be slow. A
  /// literal address is returned as is. Throws `UnknownHostException` if the name does not resolve.
  default List<String> addresses(String host) throws UnknownHostException {
    return List.of(host);
  }

  /// A host name or address, and a port.
  record Endpoint(String host, int port) {
    private static final int MAX_PORT = 65_535;
    private static final String PLAINTEXT = "PLAINTEXT://";

    /// Reads `HOST:PORT`, or `PLAINTEXT://HOST:PORT` as listeners are written.
    public static Endpoint parse(String text) {
      if (text.regionMatches(true, 0, PLAINTEXT, 0, PLAINTEXT.length())) {
        return parse(text.substring(PLAINTEXT.length()));
      }
      int colon = text.lastIndexOf(':');
      try {
        Endpoint read =
            new Endpoint(
                text.substring(0, Math.max(0, colon)), Integer.parseInt(text.substring(colon + 1)));
        if (read.hasValidPort()) {
          return read;
        }
      } catch (NumberFormatException e) {
        // Reported like a port that is out of range.
      }
      throw new IllegalArgumentException("'" + text + "' is not an address such as 127.0.0.1:9092");
    }

    /// Whether the port is in range. Another node may have advertised an invalid one.
    public boolean hasValidPort() {
      return port >= 0 && port <= MAX_PORT;
    }

    /// Parses comma-separated addresses. A trailing comma is allowed.
    public static List<Endpoint> parseAll(String text) {
      List<Endpoint> all =
          Arrays.stream(text.split(",", -1))
              .map(String::strip)
              .filter(each -> !each.isEmpty())
              .map(Endpoint::parse)
              .toList();
      if (all.isEmpty()) {
        throw new IllegalArgumentException("no address was given, such as host1:9092");
      }
      return all;
    }

    @Override
    public String toString() {
      return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
    }
  }

  /// A listening socket.
  interface Listener extends Closeable {
    /// The address it is bound to, with the port that was picked.
    Endpoint endpoint();

    /// Waits for the next connection. Throws `ClosedChannelException` once [#close] was called.
    Connection accept() throws IOException;

    @Override
    void close() throws IOException;
  }

  /// A connection. One task reads and one task writes at a time; any task may close it.
  interface Connection extends Closeable {
    Endpoint remote();

    /// The address of this machine that the connection arrived at, if it is known.
    default Optional<String> localAddress() {
      return Optional.empty();
    }

    /// Returns the principal in the peer's certificate, if the peer authenticated with one. Waits
    /// for the handshake.
    default Optional<Principal> certifiedName() throws IOException {
      return Optional.empty();
    }

    /// Waits for bytes and reads at least one into `target`; -1 at the end of the stream.
    int read(ByteBuffer target) throws IOException;

    /// Writes the remaining bytes of `sources`, in order.
    void write(ByteBuffer... sources) throws IOException;

    /// Sends `count` bytes of a file from `position`, with zero copy where the platform supports
    /// it. Throws `EOFException` if the file is too short.
    void send(Disk.File file, long position, long count) throws IOException;

    /// Empty if no [Poller] can watch this connection.
    default Optional<Poller.Source> pollable() {
      return Optional.empty();
    }

    /// Whether a read may return bytes that have left the socket already, so that no poller reports
    /// them.
    default boolean hasBufferedInput() {
      return false;
    }

    /// Whether [#send] copies the file, and so holds memory while the peer is not reading.
    default boolean copiesFiles() {
      return false;
    }

    /// Signals the end of the stream to the peer, if the transport supports that. May block until
    /// the peer reads.
    default void finish() throws IOException {}

    /// Closes the connection; a task that waits in [#read] or [#write] gets an `IOException`.
    @Override
    void close() throws IOException;
  }
}

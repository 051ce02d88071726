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
  /// Throws `BindException` if the address is taken or not of this machine, `UnknownHostException`
  /// if the host name does not resolve.
  Listener listen(Endpoint endpoint) throws IOException;

  /// Connects to an address.
  ///
  /// Throws `SocketTimeoutException` if `deadline` passes first, or the error of the network.
  Connection connect(Endpoint endpoint, Deadline deadline) throws IOException;

  /// The addresses of a host, as [Connection#remote] names them. Looks a name up, which may take a
  /// while; an address is taken as it is. Throws `UnknownHostException` if there is none.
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
        // The same as with a number that is no port.
      }
      throw new IllegalArgumentException("'" + text + "' is not an address such as 127.0.0.1:9092");
    }

    /// Whether the port is one. Another node may have told a number that is not.
    public boolean hasValidPort() {
      return port >= 0 && port <= MAX_PORT;
    }

    /// Reads addresses with commas in between; one at the end is no mistake.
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

  /// A connection. One task reads and one task writes at a time; anybody may close.
  interface Connection extends Closeable {
    Endpoint remote();

    /// Who the other side has proven to be with a certificate, if it has. Waits until that is
    /// known.
    default Optional<Principal> certifiedName() throws IOException {
      return Optional.empty();
    }

    /// Waits for bytes and reads at least one into `target`; -1 at the end of the stream.
    int read(ByteBuffer target) throws IOException;

    /// Writes all that is left in `sources`, in order.
    void write(ByteBuffer... sources) throws IOException;

    /// Sends `count` bytes of a file from `position`, without bringing them into user space where
    /// the platform can. Throws `EOFException` if the file ends before.
    void send(Disk.File file, long position, long count) throws IOException;

    /// Whether [#send] takes memory while the other side reads nothing.
    default boolean copiesFiles() {
      return false;
    }

    /// Tells the other side that nothing follows, where there is a way to. May wait until it reads.
    default void finish() throws IOException {}

    /// Closes the connection; a task that waits in [#read] or [#write] gets an `IOException`.
    @Override
    void close() throws IOException;
  }
}

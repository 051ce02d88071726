package io.millrace.listeners.tunnel;

import io.millrace.connection.ApiConnection;
import io.millrace.connection.ConnectionPool;
import io.millrace.connection.SupportedVersions;
import io.millrace.host.Deadline;
import io.millrace.host.Disk;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.http.Authenticator;
import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.listeners.login.Principal;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.AssumeUserRequest;
import io.millrace.protocol.message.AssumeUserResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.security.sasl.Credentials;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// Connects a client that runs in this node to all brokers, as a given user. Each broker then
/// applies that user's ACLs and quotas. The user's password is not needed, and no listener has to
/// admit it: this broker is reached through a [Pipe], and the others as the node reaches them,
/// after which the connection gives up the node's rights ([AssumeUserHandler]).
public final class Tunnels {
  private static final int MAX_RESPONSE_BYTES = 1 << 20;

  /// Serves a connection whose user is known.
  public interface LocalServer {
    void adopt(Net.Connection connection, Principal user) throws IOException;

    /// Counts a connection to another broker until the result is closed. Throws if there is no
    /// room.
    Closeable reserveOutgoing() throws IOException;

    /// Why no further connection can be served now; empty if one can.
    Optional<String> shortage();
  }

  /// How this node connects to other brokers.
  ///
  /// @param net with TLS, if their listener has it
  /// @param needsUser whether ACLs are on, so that a broker must know who acts
  public record Peers(Net net, Optional<Credentials> credentials, boolean needsUser) {}

  private final Host host;
  private final Net.Endpoint self;
  private final BooleanSupplier isOnlyBroker;
  private final LocalServer local;
  private final Peers peers;

  /// @param self the address of this broker at the inter-broker listener
  /// @param isOnlyBroker a single broker may advertise another address to each client
  public Tunnels(
      Host host, Net.Endpoint self, BooleanSupplier isOnlyBroker, LocalServer local, Peers peers) {
    this.host = host;
    this.self = self;
    this.isOnlyBroker = isOnlyBroker;
    this.local = local;
    this.peers = peers;
  }

  /// Throws [HttpError] if this broker is full: a client would otherwise retry until its timeout.
  public Authenticator.Tunnel of(Principal user, String address) {
    Optional<String> shortage = local.shortage();
    if (shortage.isPresent()) {
      throw HttpError.temporary(
          HttpReply.UNAVAILABLE, "This broker takes no more connections: " + shortage.get() + ".");
    }
    return new Authenticator.Tunnel(
        connector(
            (broker, deadline) -> {
              if (!broker.equals(self) && !isOnlyBroker.getAsBoolean()) {
                return connectCounted(user, address, broker, deadline);
              }
              Pipe.Ends ends = Pipe.between(new Net.Endpoint(address, 0), broker);
              local.adopt(ends.server(), user);
              return ends.client();
            }),
        self);
  }

  private interface Connector {
    Net.Connection connect(Net.Endpoint to, Deadline deadline) throws IOException;
  }

  private static Net connector(Connector connector) {
    return new Net() {
      @Override
      public Net.Listener listen(Endpoint endpoint) throws IOException {
        throw new BindException("a tunnel only connects");
      }

      @Override
      public Connection connect(Endpoint endpoint, Deadline deadline) throws IOException {
        return connector.connect(endpoint, deadline);
      }
    };
  }

  private Net.Connection connectCounted(
      Principal user, String address, Net.Endpoint broker, Deadline deadline) throws IOException {
    Closeable reservation = local.reserveOutgoing();
    Closeable unfinished = reservation;
    try {
      Net.Connection socket = peers.net.connect(broker, deadline);
      Net.Connection counted =
          new Wrapped(
              socket,
              () -> {
                try (reservation) {
                  socket.close();
                }
              });
      unfinished = counted;
      assumeUser(counted, user, address, broker, deadline);
      unfinished = () -> {};
      return counted;
    } finally {
      unfinished.close();
    }
  }

  private void assumeUser(
      Net.Connection opened, Principal user, String address, Net.Endpoint broker, Deadline deadline)
      throws IOException {
    // The pool has to close the connection at the deadline, but not after a success.
    AtomicBoolean isKept = new AtomicBoolean();
    Net.Connection socket =
        new Wrapped(
            opened,
            () -> {
              if (!isKept.get()) {
                opened.close();
              }
            });
    try (ConnectionPool pool =
        new ConnectionPool(
            host.with(connector((_, _) -> socket)),
            "http",
            MAX_RESPONSE_BYTES,
            peers.credentials)) {
      ApiConnection connection = pool.connect(broker, deadline);
      SupportedVersions versions = connection.versions(deadline);
      List<String> groups = peers.needsUser ? List.copyOf(user.groups()) : List.of();
      short version = (short) (groups.isEmpty() ? 0 : 1);
      if (versions.has(ApiKey.ASSUME_USER)
          && versions.newest(ApiKey.ASSUME_USER, version) == version) {
        var request =
            AssumeUserRequest.builder().user(user.name()).groups(groups).address(address).build();
        var response =
            (AssumeUserResponse) connection.call(ApiKey.ASSUME_USER, version, request, deadline);
        if (response.errorCode() != ErrorCode.NONE.code()) {
          throw new IOException(
              "the broker at %s does not let this node act as %s: %s"
                  .formatted(broker, user, ErrorCode.forCode(response.errorCode())));
        }
      } else if (peers.needsUser) {
        throw new IOException(
            "the broker at "
                + broker
                + " runs an older version, which cannot apply the ACLs of a user of HTTP");
      }
      isKept.set(true);
    }
  }

  /// A connection whose first [#close] runs `closing` instead.
  private static final class Wrapped implements Net.Connection {
    private final Net.Connection socket;
    private final Closeable closing;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    Wrapped(Net.Connection socket, Closeable closing) {
      this.socket = socket;
      this.closing = closing;
    }

    @Override
    public boolean hasBufferedInput() {
      return socket.hasBufferedInput();
    }

    @Override
    public Net.Endpoint remote() {
      return socket.remote();
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
      return socket.read(target);
    }

    @Override
    public void write(ByteBuffer... sources) throws IOException {
      socket.write(sources);
    }

    @Override
    public void send(Disk.File file, long position, long count) throws IOException {
      socket.send(file, position, count);
    }

    @Override
    public void close() throws IOException {
      if (isClosed.compareAndSet(false, true)) {
        closing.close();
      }
    }
  }
}

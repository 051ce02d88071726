package io.millrace.listeners.request;

import io.millrace.host.Net;
import io.millrace.listeners.login.AuthenticationSession;
import io.millrace.listeners.login.Principal;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// The sender of requests, at the other end of a connection.
///
/// @param listener the name of the listener that the connection arrived on
/// @param address the address of the sender
/// @param connection its connection
/// @param authentication its authentication state
public record Caller(
    String listener,
    Net.Endpoint address,
    Connection connection,
    AuthenticationSession authentication) {

  @Override
  public Net.Endpoint address() {
    return authentication.addressOr(address);
  }

  /// The principal that sends the request.
  public Principal principal() {
    return authentication.principal();
  }

  /// The operations of a connection that handlers may use.
  public interface Connection {
    /// For callers without a connection.
    Connection NONE =
        new Connection() {
          @Override
          public void whenClosed(String subject, Runnable action) {}

          @Override
          public void pauseFor(Duration time) {}

          @Override
          public void identify(Software software) {}

          @Override
          public Software software() {
            return Software.UNKNOWN;
          }
        };

    /// Runs `action` when the connection has closed. The action replaces an earlier one for the
    /// same subject.
    void whenClosed(String subject, Runnable action);

    /// Whether the node closes the connection for a reason of its own, such as a shutdown.
    default boolean isDismissed() {
      return false;
    }

    /// Collects the flushes that responses wait for. Their time does not count against the quota of
    /// the client.
    default FlushGroup flushes() {
      return FlushGroup.NONE;
    }

    /// The address of this machine that the connection arrived at, if it is known.
    default Optional<String> localAddress() {
      return Optional.empty();
    }

    /// Notes that another node uses the connection, which then no longer waits for clients.
    default void reserveForNode() {}

    /// Delays the next request.
    void pauseFor(Duration time);

    /// Lets cheaper requests go first. Otherwise a crowd that arrives at once keeps the carriers
    /// until all its requests are done.
    default void beforeCostlyWork() {}

    /// Waits out the pause now, on the reading task. Returns false if the connection was closed.
    default boolean awaitPause() throws IOException, InterruptedException {
      return true;
    }

    /// Records the software name and version that the client reported.
    void identify(Software software);

    /// The software name and version that the client reported.
    Software software();
  }

  /// The software of a client (KIP-511).
  public record Software(String name, String version) {
    public static final Software UNKNOWN = new Software("unknown", "unknown");
  }

  /// A caller without a connection: this node itself.
  public static Caller unconnected(String listener) {
    return new Caller(
        listener, new Net.Endpoint("", 0), Connection.NONE, AuthenticationSession.ofNode());
  }
}

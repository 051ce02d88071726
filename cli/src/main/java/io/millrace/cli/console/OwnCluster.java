package io.millrace.cli.console;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.broker.config.BrokerConfig;
import io.millrace.broker.config.Listener;
import io.millrace.client.Client;
import io.millrace.client.ClientSettings;
import io.millrace.host.Net;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Connects a broker's console to that broker. It uses a plaintext listener without authentication,
/// and has the permissions of an anonymous client.
public final class OwnCluster implements Supplier<Client> {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);

  private final BrokerConfig config;
  private final Supplier<List<Net.Endpoint>> endpoints;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private @Nullable Client client;

  /// @param endpoints the addresses of the listeners, in their order
  public OwnCluster(BrokerConfig config, Supplier<List<Net.Endpoint>> endpoints) {
    this.config = config;
    this.endpoints = endpoints;
  }

  /// Throws `IllegalArgumentException` with a message for the user if no listener accepts anonymous
  /// clients.
  @Override
  public Client get() {
    lock.lock();
    try {
      if (client == null) {
        client =
            Client.connect(
                ClientSettings.of(address())
                    .clientId("millrace-console")
                    .requestTimeout(REQUEST_TIMEOUT)
                    .createTopics(false)
                    .logEvents(false)
                    .pushMetrics(false));
      }
      return client;
    } finally {
      lock.unlock();
    }
  }

  private String address() {
    List<Listener> listeners = config.network().listeners();
    List<Net.Endpoint> addresses = endpoints.get();
    for (int i = 0; i < addresses.size(); i++) {
      if (listeners.get(i).allowsAnonymous() && listeners.get(i).security().tls().isEmpty()) {
        return addresses.get(i).toString();
      }
    }
    throw new IllegalArgumentException(
        "this node requires authentication or TLS on every listener. Start a console with your own credentials: 'millrace console --config FILE'");
  }
}

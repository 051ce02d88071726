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

/// The connection of a broker's console to the broker. It comes in where strangers are let in, and
/// so may do what they may.
public final class OwnCluster implements Supplier<Client> {
  private static final Duration PATIENCE = Duration.ofSeconds(15);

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

  /// Throws `IllegalArgumentException` with a line for people if no stranger is let in.
  @Override
  public Client get() {
    lock.lock();
    try {
      if (client == null) {
        client =
            Client.connect(
                ClientSettings.of(address())
                    .clientId("millrace-console")
                    .requestTimeout(PATIENCE)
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
        "this node lets nobody in without a login or a certificate. 'millrace console --config"
            + " FILE' has a console for those who have one");
  }
}

package io.millrace.simulator;

import io.millrace.host.Deadline;
import io.millrace.host.Poller;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/// Watches simulated connections.
final class SimulatedPoller implements Poller {
  private final SimulatedNet net;
  private final Waiters waiters = new Waiters();
  private final Map<Runnable, SimulatedConnection> watched = new LinkedHashMap<>();
  private boolean isWoken;

  SimulatedPoller(SimulatedNet net) {
    this.net = net;
  }

  Watch watch(SimulatedConnection connection, Runnable onReadable) {
    // Its own object, so that ending an earlier watch leaves this one alone.
    Runnable key = () -> onReadable.run();
    watched.put(key, connection);
    return () -> watched.remove(key);
  }

  @Override
  public void poll(Deadline deadline) throws IOException {
    if (!isWoken && watched.values().stream().noneMatch(SimulatedConnection::isReadable)) {
      net.await(waiters, deadline);
    }
    isWoken = false;
    watched.forEach(
        (listener, connection) -> {
          if (connection.isReadable()) {
            listener.run();
          }
        });
  }

  @Override
  public void wake() {
    isWoken = true;
    waiters.wakeAll();
  }

  @Override
  public void close() {
    watched.clear();
  }
}

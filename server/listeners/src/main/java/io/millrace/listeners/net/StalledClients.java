package io.millrace.listeners.net;

import io.millrace.host.Clock;
import io.millrace.listeners.request.Notices;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Takes request memory back from clients that have stalled, as soon as another request waits for
/// it. Without a shortage they have the usual timeout.
///
/// Clients that send slowly keep three quarters of the memory, those first that began first. So
/// they finish one after another, and fast clients pass them in the rest.
///
/// @param connections returns the open ones
record StalledClients(
    Clock clock,
    RequestMemory memory,
    Supplier<List<ClientConnection>> connections,
    Notices notices) {
  /// Longer than TCP's first retransmission.
  private static final Duration STALL = Duration.ofMillis(500);

  private static final Duration SLOW = Duration.ofSeconds(2);

  private static final Duration PAUSE = Duration.ofMillis(100);

  /// Runs until its task is cancelled.
  void run() throws InterruptedException {
    while (true) {
      memory.awaitShortage();
      // After a pause of this process all clients look stalled, until their tasks have run.
      List<ClientConnection> suspects = connections.get().stream().filter(this::isStalled).toList();
      List<ClientConnection> slow = findSlowBeyondShare();
      clock.sleep(PAUSE);
      for (ClientConnection each : suspects) {
        if (isStalled(each)) {
          close(each, "stalled for " + STALL.toMillis());
        }
      }
      if (!slow.isEmpty()) {
        Set<ClientConnection> stillSlow = new HashSet<>(findSlowBeyondShare());
        slow.stream()
            .filter(stillSlow::contains)
            .forEach(each -> close(each, "has been sending a request for over " + SLOW.toMillis()));
      }
    }
  }

  private List<ClientConnection> findSlowBeyondShare() {
    record Sender(ClientConnection connection, int bytes, long ageNanos) {}
    List<Sender> slow = new ArrayList<>();
    for (ClientConnection each : connections.get()) {
      each.filling(memory)
          .map(filling -> new Sender(each, filling.bytes(), filling.ageNanos()))
          .filter(sender -> sender.ageNanos > SLOW.toNanos())
          .ifPresent(slow::add);
    }
    slow.sort(Comparator.comparingLong(Sender::ageNanos).reversed());
    List<ClientConnection> beyond = new ArrayList<>();
    long keptBytes = 0;
    for (Sender each : slow) {
      if (keptBytes > 0 && keptBytes + each.bytes > memory.capacity() / 4 * 3) {
        beyond.add(each.connection);
      } else {
        keptBytes += each.bytes;
      }
    }
    return beyond;
  }

  private boolean isStalled(ClientConnection connection) {
    return connection.isStalledWith(memory, clock.nanos(), STALL.toNanos());
  }

  private void close(ClientConnection connection, String reason) {
    notices.log(
        "stalled " + connection.remote().host(),
        "Closed the connection from %s: it %s ms with memory that other requests wait for (queued.max.request.bytes)"
            .formatted(connection.remote(), reason));
    connection.close();
  }
}

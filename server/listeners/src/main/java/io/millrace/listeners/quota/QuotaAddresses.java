package io.millrace.listeners.quota;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.QuotaEntity;
import io.millrace.metadata.Quotas;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Resolves the hosts in `ip` quotas to addresses. A quota may name a host, or spell an address
/// differently than the node does, such as `::1`.
///
/// Names are resolved in the background, because no connection should wait for DNS.
final class QuotaAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(QuotaAddresses.class);

  /// How long the result of a lookup is used.
  private static final Duration MAX_AGE = Duration.ofMinutes(1);

  /// Looks up the addresses of a host.
  interface Resolver {
    List<String> addresses(String host) throws UnknownHostException;
  }

  private record Resolved(@Nullable Quotas quotas, Map<String, String> names, Deadline until) {}

  private final Clock clock;
  private final Resolver resolver;
  private final Executor background;
  private final AtomicBoolean isResolving = new AtomicBoolean();
  private volatile Resolved resolved = new Resolved(null, Map.of(), Deadline.NEVER);

  QuotaAddresses(Clock clock, Resolver resolver, Executor background) {
    this.clock = clock;
    this.resolver = resolver;
    this.background = background;
  }

  /// Returns the name under which an address has a quota; the address itself if there is none.
  String nameOf(String address) {
    return resolved.names().getOrDefault(address, address);
  }

  /// Whether the name is an address or a known host. Waits for the name server.
  boolean exists(String name) {
    try {
      return !resolver.addresses(name).isEmpty();
    } catch (UnknownHostException e) {
      return false;
    }
  }

  /// Starts a lookup if the quotas have changed or the last one is old.
  @SuppressWarnings("ReferenceEquality") // unchanged quotas are the same object
  void refresh(Quotas quotas) {
    Resolved last = resolved;
    if ((last.quotas() == quotas && !clock.isPast(last.until()))
        || !isResolving.compareAndSet(false, true)) {
      return;
    }
    boolean isHandedOver = false;
    try {
      List<String> names =
          quotas.byOwner().keySet().stream()
              .flatMap(owner -> owner.ip().stream())
              .filter(name -> !name.equals(QuotaEntity.DEFAULT))
              .toList();
      if (names.isEmpty()) {
        resolved = new Resolved(quotas, Map.of(), Deadline.NEVER);
      } else {
        background.execute(() -> resolve(quotas, names));
        isHandedOver = true;
      }
    } finally {
      if (!isHandedOver) {
        isResolving.set(false);
      }
    }
  }

  private void resolve(Quotas quotas, List<String> names) {
    try {
      Map<String, String> found = new HashMap<>();
      for (String name : names) {
        try {
          resolver.addresses(name).forEach(address -> found.putIfAbsent(address, name));
        } catch (UnknownHostException e) {
          LOG.warn(
              "The quota connection_creation_rate names '{}', which is neither an address nor a known host. It applies only to the addresses that the host had before",
              name);
          resolved
              .names()
              .forEach(
                  (address, before) -> {
                    if (before.equals(name)) {
                      found.putIfAbsent(address, name);
                    }
                  });
        }
      }
      resolved = new Resolved(quotas, found, clock.deadlineIn(MAX_AGE));
    } finally {
      isResolving.set(false);
    }
  }
}

package io.millrace.broker.quota;

import io.millrace.broker.login.Principal;
import io.millrace.host.Clock;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.QuotaOwner;
import io.millrace.metadata.Quotas;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Finds the quota of a client and measures what it takes.
///
/// The quota for both its user and its client id comes first, then that for its user, then that for
/// its client id; each time one by name before the default. Clients that match the same quota by
/// the same names share it.
public final class ClientQuotas {
  private static final Optional<String> DEFAULT = Optional.of(QuotaOwner.DEFAULT);

  /// Nobody waits longer at once: clients would take it for a dead broker.
  private static final Duration LONGEST = Duration.ofSeconds(15);

  /// Whoever makes up client ids must not fill the memory.
  private static final int MAX_METERS = 20_000;

  private final CommittedMetadata metadata;
  private final Clock clock;
  private final Map<Subject, Meter> meters = new ConcurrentHashMap<>();

  /// The clients that share a quota. A name that the quota does not depend on is empty. A change of
  /// the quota resets their debt, which was measured against the old quota.
  private record Subject(
      QuotaKey key,
      Optional<String> user,
      Optional<String> clientId,
      Optional<String> ip,
      double perSecond) {}

  public ClientQuotas(CommittedMetadata metadata, Clock clock) {
    this.metadata = metadata;
    this.clock = clock;
  }

  /// Whether nobody has a quota.
  public boolean areNone() {
    return metadata.committed().quotas().byOwner().isEmpty();
  }

  /// Notes that a client takes something. Returns for how long it has to wait then.
  public Duration charge(QuotaKey key, Principal principal, String clientId, double amount) {
    return find(key, principal, clientId)
        .map(subject -> take(subject, amount))
        .orElse(Duration.ZERO);
  }

  /// For how long a client has to wait before it may take anything more.
  public Duration ahead(QuotaKey key, Principal principal, String clientId) {
    return find(key, principal, clientId)
        .map(subject -> shown(meter(subject).ahead(clock.nanos())))
        .orElse(Duration.ZERO);
  }

  /// The same for a new connection from an address.
  public Duration chargeConnection(String ip) {
    Quotas quotas = metadata.committed().quotas();
    if (quotas.byOwner().isEmpty()) {
      return Duration.ZERO;
    }
    QuotaKey key = QuotaKey.CONNECTION_CREATION_RATE;
    for (Optional<String> name : List.of(Optional.of(ip), DEFAULT)) {
      @Nullable Double perSecond =
          quotas.of(new QuotaOwner(Optional.empty(), Optional.empty(), name)).get(key.text());
      if (perSecond != null) {
        return take(
            new Subject(key, Optional.empty(), Optional.empty(), Optional.of(ip), perSecond), 1);
      }
    }
    return Duration.ZERO;
  }

  /// Whoever is far ahead gets no further: a client that once took a hundred times its quota would
  /// wait for hours otherwise, long after it has come to behave.
  private Duration take(Subject subject, double amount) {
    // A cost beyond the largest number is cast to that.
    long cost = (long) (amount / subject.perSecond() * 1e9);
    long most = Duration.ofSeconds(subject.key().debtSeconds()).toNanos();
    return shown(meter(subject).take(cost, clock.nanos(), burstNanos(subject.key()), most));
  }

  private static Duration shown(long nanos) {
    Duration wait = Duration.ofNanos(nanos);
    return wait.compareTo(LONGEST) > 0 ? LONGEST : wait;
  }

  private static long burstNanos(QuotaKey key) {
    return Duration.ofSeconds(key.burstSeconds()).toNanos();
  }

  private Meter meter(Subject subject) {
    if (meters.size() > MAX_METERS) {
      long now = clock.nanos();
      meters.values().removeIf(meter -> meter.ahead(now) == 0);
    }
    return meters.computeIfAbsent(
        subject, _ -> new Meter(clock.nanos(), burstNanos(subject.key())));
  }

  private Optional<Subject> find(QuotaKey key, Principal principal, String clientId) {
    Quotas quotas = metadata.committed().quotas();
    if (quotas.byOwner().isEmpty() || principal.isNode()) {
      return Optional.empty();
    }
    Optional<String> none = Optional.empty();
    Optional<String> user = Optional.of(principal.name());
    Optional<String> client = Optional.of(clientId);
    for (Optional<String> userPart : List.of(user, DEFAULT, none)) {
      for (Optional<String> clientPart : List.of(client, DEFAULT, none)) {
        @Nullable Double perSecond =
            quotas.of(new QuotaOwner(userPart, clientPart, none)).get(key.text());
        if (perSecond != null) {
          return Optional.of(
              new Subject(
                  key,
                  userPart.isPresent() ? user : none,
                  clientPart.isPresent() ? client : none,
                  none,
                  perSecond));
        }
      }
    }
    return Optional.empty();
  }
}

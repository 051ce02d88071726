package io.millrace.listeners.quota;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.listeners.login.Principal;
import io.millrace.listeners.metrics.Exposition;
import io.millrace.listeners.metrics.Labels;
import io.millrace.listeners.metrics.MetricSource;
import io.millrace.listeners.request.Notices;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.QuotaEntity;
import io.millrace.metadata.Quotas;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Finds the quota of a client, and keeps the [Meter] of the clients that share it.
///
/// Precedence: the quota for both user and client id, then for the user, then for the client id; at
/// each level a named entity beats the default. Clients that match the same quota by the same names
/// share it.
public final class ClientQuotas implements MetricSource {
  private static final Optional<String> DEFAULT = Optional.of(QuotaEntity.DEFAULT);
  private static final Optional<String> NONE = Optional.empty();

  /// The maximum number of meters, about 400 bytes each. Beyond that, clients without a meter share
  /// one with all others under the same default, so that new names gain nothing.
  static final int MAX_METERS = 10_000;

  /// Longer names are kept as a hash.
  private static final int MAX_NAME_LENGTH = 64;

  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

  /// The maximum delay of a connection over the rate limit. Some clients give up after ten seconds.
  private static final Duration MAX_CONNECTION_WAIT = Duration.ofSeconds(5);

  private final CommittedMetadata metadata;
  private final Clock clock;
  private final QuotaAddresses addresses;
  private final Notices notices;
  private final Map<Subject, Meter> meters = new ConcurrentHashMap<>();
  private final Map<QuotaKey, LongAdder> throttled = new ConcurrentHashMap<>();
  private volatile Deadline nextSweep;

  /// The clients that share a quota. A change of the quota resets their debt, which was measured
  /// against the old one.
  ///
  /// @param first the address, or the user if the quota matches it by a default; else empty
  /// @param second the client id if the quota matches it by a default; else empty
  private record Subject(
      QuotaKey key, QuotaEntity owner, double perSecond, String first, String second) {}

  /// Quotas for addresses match only as they are spelled.
  public ClientQuotas(CommittedMetadata metadata, Clock clock) {
    this(metadata, clock, new QuotaAddresses(clock, List::of, Runnable::run));
  }

  public ClientQuotas(CommittedMetadata metadata, Host host) {
    this(
        metadata,
        host.clock(),
        new QuotaAddresses(
            host.clock(),
            host.net()::addresses,
            job -> host.tasks().start("quota host names", job::run)));
  }

  ClientQuotas(CommittedMetadata metadata, Clock clock, QuotaAddresses addresses) {
    this.metadata = metadata;
    this.clock = clock;
    this.addresses = addresses;
    this.notices = new Notices(clock);
    this.nextSweep = clock.deadlineIn(Duration.ZERO);
  }

  /// Whether no quota is configured.
  public boolean areNone() {
    return metadata.committed().quotas().byOwner().isEmpty();
  }

  /// Looks up the hosts of new quotas, in the background.
  public void refresh() {
    addresses.refresh(metadata.committed().quotas());
  }

  QuotaAddresses addresses() {
    return addresses;
  }

  /// Returns the meter of a client; null if it has no such quota.
  @Nullable Meter meter(QuotaKey key, Principal principal, String clientId) {
    Quotas quotas = metadata.committed().quotas();
    if (quotas.byOwner().isEmpty() || principal.isNode()) {
      return null;
    }
    for (Optional<String> user : List.of(Optional.of(principal.name()), DEFAULT, NONE)) {
      for (Optional<String> client : List.of(Optional.of(clientId), DEFAULT, NONE)) {
        QuotaEntity owner = new QuotaEntity(user, client, NONE);
        @Nullable Double perSecond = quotas.of(owner).get(key.text());
        if (perSecond != null) {
          return meter(
              new Subject(
                  key,
                  owner,
                  perSecond,
                  user.equals(DEFAULT) ? shortened(principal.name()) : "",
                  client.equals(DEFAULT) ? shortened(clientId) : ""));
        }
      }
    }
    return null;
  }

  /// Charges a new connection from an address. Returns how long it must wait, or
  /// [ConnectionRate#REFUSED].
  public Duration chargeConnection(String ip) {
    Quotas quotas = metadata.committed().quotas();
    if (quotas.byOwner().isEmpty()) {
      return Duration.ZERO;
    }
    addresses.refresh(quotas);
    QuotaKey key = QuotaKey.CONNECTION_CREATION_RATE;
    for (String name : List.of(ip, addresses.nameOf(ip), QuotaEntity.DEFAULT)) {
      QuotaEntity owner = new QuotaEntity(NONE, NONE, Optional.of(name));
      @Nullable Double perSecond = quotas.of(owner).get(key.text());
      if (perSecond != null) {
        Duration wait =
            ConnectionRate.charge(
                meter(new Subject(key, owner, perSecond, ip, "")), MAX_CONNECTION_WAIT);
        if (wait.equals(ConnectionRate.REFUSED)) {
          noteRefused(key, ip, "a connection", perSecond);
        } else if (!wait.isZero()) {
          noteThrottled(key);
        }
        return wait;
      }
    }
    return Duration.ZERO;
  }

  private Meter meter(Subject subject) {
    Meter known = meters.get(subject);
    if (known != null) {
      return known;
    }
    if (meters.size() >= MAX_METERS && clock.isPast(nextSweep)) {
      nextSweep = clock.deadlineIn(SWEEP_INTERVAL);
      meters.values().removeIf(Meter::isFull);
    }
    Subject kept = subject;
    if (meters.size() >= MAX_METERS) {
      kept = new Subject(subject.key(), subject.owner(), subject.perSecond(), "", "");
      notices.log(
          "meters",
          "More than "
              + MAX_METERS
              + " clients use a default quota at the same time: further ones share one");
    }
    return meters.computeIfAbsent(
        kept, _ -> new Meter(clock, subject.perSecond(), subject.key().burst()));
  }

  private static String shortened(String name) {
    return name.length() <= MAX_NAME_LENGTH
        ? name
        : UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
  }

  void noteThrottled(QuotaKey key) {
    throttled(key).increment();
  }

  private LongAdder throttled(QuotaKey key) {
    return throttled.computeIfAbsent(key, _ -> new LongAdder());
  }

  /// Logs a rejection whose reason the client may not learn.
  void noteRefused(QuotaKey key, String address, String what, double perSecond) {
    noteThrottled(key);
    notices.log(
        key.text() + " " + address,
        "Refused %s from %s, which exceeds its quota %s=%s"
            .formatted(what, address, key.text(), perSecond));
  }

  @Override
  public void writeTo(Exposition page) throws IOException {
    page.counter(
        "millrace_quota_throttled_total",
        "Requests and connections that a quota has delayed or refused.");
    for (QuotaKey key : QuotaKey.values()) {
      page.sample(Labels.of("quota", key.text()), throttled(key).sum());
    }
  }
}

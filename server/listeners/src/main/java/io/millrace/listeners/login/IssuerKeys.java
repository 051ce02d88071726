package io.millrace.listeners.login;

import io.millrace.config.KeySource;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.StopSignal;
import io.millrace.host.Tasks;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The keys of the OAuth issuer (JWKS). A task reads them at startup and then periodically, so that
/// a withdrawn key stops being valid whether or not clients authenticate. A file is read for each
/// token. While the keys cannot be read, the last ones stay in use, as in Kafka, unless they have a
/// lifetime.
final class IssuerKeys {
  private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);

  /// The minimum interval between issuer requests that tokens with unknown keys can trigger.
  private static final Duration BETWEEN_MISSES = Duration.ofSeconds(10);

  /// The minimum pause of the task, whatever the settings say.
  private static final Duration MIN_PAUSE = Duration.ofMillis(100);

  private static final Duration BETWEEN_WARNINGS = Duration.ofMinutes(1);

  private final Host host;
  private final Clock clock;
  private final KeySource source;
  private final WebFile file;
  private final StopSignal stop;
  private Tasks.@Nullable Task refresher;

  /// Held while the keys are read, and guards the next five fields. Only clients that cannot do
  /// without newer keys wait for it: the issuer may not respond.
  private final ReentrantLock reading = new ReentrantLock();

  private String text = "";
  private Deadline nextMiss;
  private Deadline nextWarning;
  private boolean isFailing;
  private Deadline expiry = Deadline.NEVER;

  private volatile List<JsonWebKey> keys = List.of();

  IssuerKeys(Host host, KeySource source) {
    this.host = host;
    this.clock = host.clock();
    this.source = source;
    this.file = new WebFile(host, source.uri(), source.tls());
    this.stop = new StopSignal(clock);
    this.nextMiss = clock.deadlineIn(Duration.ZERO);
    this.nextWarning = nextMiss;
  }

  /// Throws `IOException` with a message for the operator if the TLS stores are unusable.
  void start() throws IOException {
    file.checkStores();
    refresher = host.tasks().start("keys for tokens", this::refresh);
  }

  void stop() throws InterruptedException {
    stop.give();
    if (refresher != null) {
      refresher.cancel(); // it may be waiting for the issuer
      refresher.join();
    }
  }

  private void refresh() throws InterruptedException {
    Duration backoff = source.backoff();
    Duration pause;
    do {
      if (read()) {
        pause = source.refresh();
        backoff = source.backoff();
      } else {
        pause = shorter(backoff, shorter(source.maxBackoff(), source.refresh()));
        backoff = longer(pause, MIN_PAUSE).multipliedBy(2);
      }
    } while (!stop.await(longer(pause, MIN_PAUSE)));
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  private static Duration longer(Duration one, Duration other) {
    return one.compareTo(other) > 0 ? one : other;
  }

  /// Returns the keys without waiting for the issuer.
  List<JsonWebKey> current() {
    if (file.isLocal()) {
      read();
    }
    return keys;
  }

  /// Returns the keys after a token matched none of the `known` ones. Reloads them, unless they
  /// were reloaded since, or that was just tried for another token.
  @SuppressWarnings("ReferenceEquality") // whether there are newer ones
  List<JsonWebKey> afterMiss(List<JsonWebKey> known) {
    reading.lock();
    try {
      if (keys == known && clock.isPast(nextMiss)) {
        read();
        nextMiss = clock.deadlineIn(BETWEEN_MISSES); // after the wait, which may have been long
      }
      return keys;
    } finally {
      reading.unlock();
    }
  }

  /// Returns whether the keys could be read.
  private boolean read() {
    reading.lock();
    try {
      String found = file.read();
      if (found.isEmpty() || !found.equals(text)) {
        keys = new JsonWebKeySet(found).getJsonWebKeys();
        text = found;
      }
      if (isFailing) {
        LOG.info("The keys for tokens were read from {}", file);
      }
      isFailing = false;
      expiry = source.lifetime().map(clock::deadlineIn).orElse(Deadline.NEVER);
      return true;
    } catch (IOException | JoseException | RuntimeException e) {
      // Whatever the address returns, the node keeps running.
      warn(e);
      if (clock.isPast(expiry)) {
        keys = List.of();
        text = "";
      }
      return false;
    } finally {
      reading.unlock();
    }
  }

  private void warn(Exception failure) {
    if (!stop.isGiven() && (!isFailing || clock.isPast(nextWarning))) {
      LOG.warn("The keys for tokens cannot be read from {}: {}", file, failure.getMessage());
      nextWarning = clock.deadlineIn(BETWEEN_WARNINGS);
    }
    isFailing = true;
  }
}

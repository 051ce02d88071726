package io.millrace.chaos.workload;

import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;

/// The state that all clients of a run share.
///
/// @param stopped set when the clients must stop
public record Session(
    long run,
    Clients clients,
    Keys keys,
    Recording recording,
    Availability availability,
    AtomicBoolean stopped) {
  boolean isRunning() {
    return !stopped.get();
  }

  /// The time at which a client is thrown away and replaced. On average that is half a minute from
  /// now.
  long nextCrashNs(SplittableRandom random) {
    return System.nanoTime() + random.nextLong(10_000_000_000L, 50_000_000_000L);
  }

  /// A session whose clients go on when those of this one stop.
  public Session withOwnEnd() {
    return new Session(run, clients, keys, recording, availability, new AtomicBoolean());
  }
}

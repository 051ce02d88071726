package io.millrace.simulator;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The links between all nodes. Each direction between two nodes has its own delays. On a
/// connection everything arrives in order.
final class Network {
  private final Seed seed;
  private final Scheduler scheduler;
  private final Trace trace;
  private final Map<String, SimulatedNet> nets = new HashMap<>();
  private final Map<String, Link> links = new TreeMap<>();

  /// An index, because every message looks its link up. It has no order, and is never iterated.
  private final Map<String, Map<String, Link>> linksBySender = new HashMap<>();

  private long nextConnection;

  Network(Seed seed, Scheduler scheduler, Trace trace) {
    this.seed = seed;
    this.scheduler = scheduler;
    this.trace = trace;
  }

  void add(SimulatedNet net) {
    nets.put(net.hostName(), net);
  }

  @Nullable SimulatedNet find(String hostName) {
    return nets.get(hostName);
  }

  Link link(String from, String to) {
    return linksBySender
        .computeIfAbsent(from, _ -> new HashMap<>())
        .computeIfAbsent(to, _ -> addLink(from, to));
  }

  private Link addLink(String from, String to) {
    return links.computeIfAbsent(from + ">" + to, name -> new Link(name, from.equals(to)));
  }

  /// All links that were used so far, ordered by name.
  Collection<Link> links() {
    return links.values();
  }

  SplittableRandom connectionRandom() {
    return seed.random("connection " + nextConnection++);
  }

  long nanos() {
    return scheduler.nanos();
  }

  void mayYield() {
    scheduler.mayYield();
  }

  void trace(String kind, String subject, long value) {
    trace.add(scheduler.nanos(), kind, subject, value);
  }

  /// One direction between two nodes. It has its own delay, some jitter and, rarely, a packet that
  /// takes much longer. [NetworkFaults] adds faults.
  ///
  /// A cut link holds back all data, as if every packet were lost and retransmitted. The data
  /// arrives in order some time after the link heals. A connection over the link neither closes nor
  /// fails.
  final class Link {
    /// The maximum retransmission interval of a sender that gets no acknowledgements.
    private static final long MAX_RETRANSMISSION_NANOS = 1_500_000_000L;

    private final String name;
    private final SplittableRandom random;
    private final SplittableRandom faults;
    private final long baseNanos;

    /// Data that arrived during or after a cut, queued to preserve its order.
    private final ArrayDeque<Held> held = new ArrayDeque<>();

    private boolean isCut;
    private long extraNanos;
    private long cloggedUntilNanos;
    private long bytesPerSecond;
    private long busyUntilNanos;

    private record Held(String what, Runnable arrival) {}

    Link(String name, boolean local) {
      this.name = name;
      this.random = seed.random("link " + name);
      this.faults = seed.random("faults of link " + name);
      this.baseNanos = local ? 10_000 : random.nextLong(50_000, 500_000);
    }

    /// The delay for `size` bytes that are sent now.
    long delayNanos(int size) {
      long jitter = random.nextLong(baseNanos);
      long retransmission = random.nextInt(200) == 0 ? random.nextLong(20_000_000) : 0;
      long delay = baseNanos + jitter + retransmission + extraNanos;
      long now = nanos();
      if (bytesPerSecond > 0) {
        busyUntilNanos = Math.max(busyUntilNanos, now) + size * 1_000_000_000L / bytesPerSecond;
        delay += busyUntilNanos - now;
      }
      return Math.max(delay, cloggedUntilNanos - now);
    }

    /// Runs `arrival` after `delayNanos`, or later if the link is cut then.
    void carry(long delayNanos, String what, Runnable arrival) {
      scheduler.schedule(null, delayNanos, what, () -> arrive(what, arrival));
    }

    private void arrive(String what, Runnable arrival) {
      if (isCut || !held.isEmpty()) {
        hold(what, arrival);
      } else {
        arrival.run();
      }
    }

    /// Runs `arrival` after the cut has healed.
    void hold(String what, Runnable arrival) {
      trace("held", name, held.size());
      held.add(new Held(what, arrival));
    }

    boolean isCut() {
      return isCut;
    }

    void cut() {
      trace("cut", name, 0);
      isCut = true;
    }

    void delay(long nanos) {
      trace("delay", name, nanos);
      extraNanos = nanos;
    }

    void clog(long nanos) {
      trace("clog", name, nanos);
      cloggedUntilNanos = nanos() + nanos;
    }

    void limit(long bytes) {
      trace("limit", name, bytes);
      bytesPerSecond = bytes;
    }

    /// Clears all faults. Bytes that a clog has already delayed still arrive when it ends.
    void heal() {
      extraNanos = 0;
      cloggedUntilNanos = 0;
      bytesPerSecond = 0;
      if (!isCut) {
        return;
      }
      trace("heal", name, held.size());
      isCut = false;
      long delay = faults.nextLong(MAX_RETRANSMISSION_NANOS);
      scheduler.schedule(null, delay, "sent again", this::release);
    }

    private void release() {
      while (!isCut && !held.isEmpty()) {
        Held next = held.removeFirst();
        trace(next.what, name, held.size());
        next.arrival.run();
      }
    }
  }
}

package io.millrace.simulator;

import io.millrace.simulator.SimulatedStore.Request;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/// The faults of an object store. The fate of a request is decided when it begins.
public final class StoreFaults {
  private final SplittableRandom random;
  private final List<Rule> rules = new ArrayList<>();
  private final Set<String> cutOff = new TreeSet<>();

  /// What can happen to a request.
  public enum Fault {
    /// The connection is refused.
    DOWN,

    /// The request takes effect, and the call fails.
    LOST_RESPONSE,

    /// The call fails, and the put or deletion takes effect up to two minutes later.
    LATE_WRITE,

    /// The call fails after [SimulatedStore#TIMEOUT], even if the store heals before. Half of these
    /// requests take effect.
    HANG,

    /// 503 SlowDown.
    THROTTLE,

    /// 403 AccessDenied.
    DENY,

    /// A get succeeds with one wrong byte.
    CORRUPT_RESPONSE,

    /// A listing has short and empty pages, and is not in order.
    ODD_PAGES;

    private boolean appliesTo(Request request) {
      return switch (this) {
        case DOWN, LOST_RESPONSE, HANG, THROTTLE, DENY -> true;
        case LATE_WRITE -> request == Request.PUT || request == Request.DELETE;
        case CORRUPT_RESPONSE -> request == Request.GET;
        case ODD_PAGES -> request == Request.LIST;
      };
    }
  }

  private record Rule(Fault fault, double probability, Set<Request> requests) {}

  StoreFaults(SplittableRandom random) {
    this.random = random;
  }

  /// Switches a fault on for all requests of the given kinds, or of any kind if none is given.
  public void set(Fault fault, Request... requests) {
    set(fault, 1, requests);
  }

  /// Like [#set(Fault, Request...)], for a share of the requests. Replaces an earlier setting of
  /// this fault.
  public void set(Fault fault, double probability, Request... requests) {
    clear(fault);
    List<Request> kinds = List.of(requests.length == 0 ? Request.values() : requests);
    rules.add(new Rule(fault, probability, EnumSet.copyOf(kinds)));
  }

  public void clear(Fault fault) {
    rules.removeIf(rule -> rule.fault == fault);
  }

  /// Replaces the faults with one to three that the seed chooses, each for some or all requests.
  /// Stored objects stay intact.
  public void randomize() {
    rules.clear();
    for (int left = random.nextInt(1, 4); left > 0; left--) {
      Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
      set(fault, random.nextInt(4) == 0 ? 1 : random.nextDouble(0.05, 0.5));
    }
  }

  /// Makes the store [Fault#DOWN] for one host.
  public void cutOff(SimulatedHost host) {
    cutOff.add(host.name());
  }

  /// Clears all faults. Late writes that are under way still arrive.
  public void heal() {
    rules.clear();
    cutOff.clear();
  }

  /// Draws the faults of one request.
  Set<Fault> draw(String host, Request request) {
    Set<Fault> drawn = EnumSet.noneOf(Fault.class);
    if (cutOff.contains(host)) {
      drawn.add(Fault.DOWN);
    }
    for (Rule rule : rules) {
      if (rule.requests.contains(request)
          && rule.fault.appliesTo(request)
          && random.nextDouble() < rule.probability) {
        drawn.add(rule.fault);
      }
    }
    return drawn;
  }
}

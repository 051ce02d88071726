package io.millrace.listeners.net;

import io.millrace.host.Net;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the connections of a broker and decides which to accept. Guarded by the lock of
/// [SocketServer], except for [#addresses].
final class Admission {
  private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

  /// The controller listener may exceed the capacity by this many, so that clients cannot lock
  /// other nodes out. The reserve of descriptors covers that.
  private static final int FOR_NODES = 64;

  /// The same for the inter-broker listener.
  private static final int FOR_BROKERS = 40;

  /// The part of those that addresses may take from which no node has connected. Clients that retry
  /// would otherwise occupy all of them with handshakes.
  private static final int FOR_UNKNOWN = 28;

  /// The part of [#FOR_NODES] that forwarded requests may not take from heartbeats and the quorum.
  private static final int FOR_URGENT = 16;

  private static final int MAX_NODE_ADDRESSES = 1_000;

  /// The addresses from which nodes have connected, the latest last.
  private final SequencedSet<String> nodeAddresses = new LinkedHashSet<>();

  private final Map<String, Integer> countByAddress = new HashMap<>();
  private final Map<String, Integer> nodeCountByAddress = new HashMap<>();
  private final Set<String> nodeListeners = new HashSet<>();
  private final Map<String, Integer> countByListener = new HashMap<>();

  /// The number of connections that count for `max.connections`.
  private int count;

  /// The number of all connections, and the heap that they take.
  private int total;

  private long totalBytes;

  /// The connections that the controller listener has beyond the capacity. Clients cause many of
  /// them, through forwarded requests, so they must not count against followers.
  private int reservedByQuorum;

  private ConnectionCapacity capacity = ConnectionCapacity.UNLIMITED;

  private AdmissionLimits limits;
  private Map<String, Integer> maxByAddress;

  Admission(AdmissionLimits limits, Map<String, Integer> maxByAddress) {
    this.limits = limits;
    this.maxByAddress = maxByAddress;
  }

  /// Returns the overrides by IP address. Resolves host names, which may take a while. An override
  /// with an unknown host is logged and left out.
  static Map<String, Integer> addresses(Net net, AdmissionLimits limits) {
    Map<String, Integer> byAddress = new HashMap<>();
    limits
        .overrides()
        .forEach(
            (host, max) -> {
              try {
                net.addresses(host).forEach(address -> byAddress.put(address, max));
              } catch (UnknownHostException e) {
                LOG.warn("max.connections.per.ip.overrides: there is no host '{}'", host);
              }
            });
    return byAddress;
  }

  /// Changes the limits. Returns false, and changes nothing, if the overrides differ: their hosts
  /// have to be looked up first.
  boolean limit(AdmissionLimits newLimits) {
    boolean isSameHosts = newLimits.overrides().equals(limits.overrides());
    if (isSameHosts) {
      limits = newLimits;
    }
    return isSameHosts;
  }

  /// Changes the limits, with the overrides by address.
  void limit(AdmissionLimits newLimits, Map<String, Integer> newMaxByAddress) {
    limits = newLimits;
    maxByAddress = newMaxByAddress;
  }

  /// Called before the first connection.
  void setCapacity(ConnectionCapacity value) {
    capacity = value;
  }

  /// Why there are no resources for another client; empty if there are.
  Optional<String> shortage(String listener) {
    return shortage(listener, 0);
  }

  private Optional<String> shortage(String listener, int allowance) {
    int ofListener = countByListener.getOrDefault(listener, 0);
    int max = limits.maxByListener().getOrDefault(listener, Integer.MAX_VALUE);
    return ofListener - (isInterBroker(listener) ? allowance : 0) >= max
        ? Optional.of("its listener has " + ofListener + " (max.connections)")
        : shortageOfNode(listener, allowance);
  }

  private Optional<String> shortageOfNode(String listener, int allowance) {
    if (total - allowance >= capacity.count()) {
      return Optional.of(
          "there are " + total + ", which is all that the limit of open files allows (ulimit -n)");
    }
    // Brokers may have taken their part of the allowance with larger connections.
    int bytes =
        Math.max(
            capacity.bytesOf(listener), capacity.interBroker().map(capacity::bytesOf).orElse(0));
    if (totalBytes - (long) allowance * bytes >= capacity.heapBytes()) {
      return Optional.of("there are " + total + ", which is all that the heap allows (--heap)");
    }

    if (total - allowance >= capacity.readBuffers()) {
      return Optional.of(
          "there are "
              + total
              + ", which is all that the direct memory allows (--heap, or -XX:MaxDirectMemorySize)");
    }
    if (count - allowance >= limits.max() && !limits.exempt().contains(listener)) {
      return Optional.of("there are " + count + " (max.connections)");
    }
    return Optional.empty();
  }

  /// Why the controller listener has only places for urgent requests left; empty if it has others.
  Optional<String> lastPlaces(String listener) {
    int others = FOR_NODES - FOR_URGENT;
    // Small connections can use up their number before their memory.
    return shortageOfNode(listener, reservedByQuorum >= others ? 0 : others);
  }

  /// Admits and counts a connection, or returns the reason for rejecting it. During a [#shortage],
  /// the caller has to make sure that the connection is a node's.
  Optional<String> enter(String listener, String address) {
    Optional<String> shortage = shortage(listener, allowance(listener, address));
    if (shortage.isPresent()) {
      return shortage;
    }
    int ofAddress = countsByAddress(listener).getOrDefault(address, 0);
    if (ofAddress >= maxByAddress.getOrDefault(address, limits.maxPerAddress())) {
      return Optional.of("its address has " + ofAddress + " (max.connections.per.ip)");
    }
    if (!limits.exempt().contains(listener)) {
      count++;
    } else if (!isInterBroker(listener) && shortage(listener).isPresent()) {
      reservedByQuorum = Math.min(reservedByQuorum + 1, FOR_NODES);
    }
    total++;
    totalBytes += capacity.bytesOf(listener);
    countByListener.merge(listener, 1, Integer::sum);
    countsByAddress(listener).put(address, ofAddress + 1);
    return Optional.empty();
  }

  /// Counts connections that this node has opened to the same listener of others, or closed.
  void addOutgoing(String listener, int change) {
    total += change;
    totalBytes += (long) change * capacity.bytesOf(listener);
  }

  /// Whether the places beyond the capacity are taken, too.
  boolean isReserveTaken(String listener, String address) {
    return shortage(listener, allowance(listener, address)).isPresent();
  }

  private int allowance(String listener, String address) {
    if (isInterBroker(listener)) {
      return reservedByQuorum + (nodeAddresses.contains(address) ? FOR_BROKERS : FOR_UNKNOWN);
    }
    if (!limits.exempt().contains(listener)) {
      return 0;
    }
    return reservedByQuorum < FOR_NODES ? FOR_NODES + FOR_BROKERS : FOR_NODES;
  }

  /// Clients on a broker's host must not lock out its heartbeats.
  private Map<String, Integer> countsByAddress(String listener) {
    return nodeListeners.contains(listener) ? nodeCountByAddress : countByAddress;
  }

  private boolean isInterBroker(String listener) {
    return capacity.interBroker().filter(listener::equals).isPresent();
  }

  /// Whether another broker would connect like this.
  boolean mayBeBroker(String listener, String address) {
    return isInterBroker(listener) && nodeAddresses.contains(address);
  }

  /// Notes that only nodes use a listener, before its first connection.
  void noteNodeListener(String listener) {
    nodeListeners.add(listener);
  }

  /// Notes that a node has this address.
  void noteNode(String address) {
    nodeAddresses.addLast(address);
    if (nodeAddresses.size() > MAX_NODE_ADDRESSES) {
      nodeAddresses.removeFirst();
    }
  }

  /// The number of connections of each listener that has some.
  SortedMap<String, Integer> counts() {
    return new TreeMap<>(countByListener);
  }

  /// Counts a connection as closed.
  void leave(String listener, String address) {
    if (!limits.exempt().contains(listener)) {
      count--;
    } else if (!isInterBroker(listener) && reservedByQuorum > 0) {
      reservedByQuorum--;
    }
    total--;
    totalBytes -= capacity.bytesOf(listener);
    countByListener.merge(listener, -1, Admission::sumOrNone);
    countsByAddress(listener).merge(address, -1, Admission::sumOrNone);
  }

  @SuppressWarnings("NullAway") // null removes the entry
  private static Integer sumOrNone(int count, int change) {
    return count + change == 0 ? null : count + change;
  }
}

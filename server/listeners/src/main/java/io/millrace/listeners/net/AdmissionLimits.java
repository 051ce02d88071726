package io.millrace.listeners.net;

import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The limits on the number of connections.
///
/// @param max `max.connections`
/// @param maxByListener `listener.name.<listener>.max.connections`, by the name of the listener
/// @param maxPerAddress `max.connections.per.ip`
/// @param overrides `max.connections.per.ip.overrides`, by host name or address
/// @param exempt listeners for other nodes, to which `max` does not apply
public record AdmissionLimits(
    int max,
    SortedMap<String, Integer> maxByListener,
    int maxPerAddress,
    SortedMap<String, Integer> overrides,
    Set<String> exempt) {

  /// Reads `host:count,host:count`, which was checked before. A host may be in brackets.
  public static SortedMap<String, Integer> overrides(String text) {
    TreeMap<String, Integer> overrides = new TreeMap<>();
    for (String pair : text.split(",", -1)) {
      int colon = pair.lastIndexOf(':');
      if (colon > 0) {
        String host = pair.substring(0, colon).strip().replaceAll("^\\[(.*)]$", "$1");
        overrides.put(host, Integer.parseInt(pair.substring(colon + 1).strip()));
      }
    }
    return overrides;
  }
}

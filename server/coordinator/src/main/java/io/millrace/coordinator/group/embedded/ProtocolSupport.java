package io.millrace.coordinator.group.embedded;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// How many members of a group support each embedded protocol, to find one that all of them
/// support. Immutable.
///
/// @param supporters member count by protocol; never zero
public record ProtocolSupport(PSortedMap<String, Integer> supporters, int memberCount) {
  public static final ProtocolSupport NONE = new ProtocolSupport(TreePMap.empty(), 0);

  /// Counts another member, which supports these protocols.
  public ProtocolSupport with(List<String> protocols) {
    PSortedMap<String, Integer> counts = supporters;
    for (String protocol : protocols) {
      counts = counts.plus(protocol, counts.getOrDefault(protocol, 0) + 1);
    }
    return new ProtocolSupport(counts, memberCount + 1);
  }

  /// Undoes one [#with].
  public ProtocolSupport without(List<String> protocols) {
    PSortedMap<String, Integer> counts = supporters;
    for (String protocol : protocols) {
      int left = counts.getOrDefault(protocol, 0) - 1;
      counts = left > 0 ? counts.plus(protocol, left) : counts.minus(protocol);
    }
    return new ProtocolSupport(counts, memberCount - 1);
  }

  /// Whether all members support one of these protocols.
  public boolean isAnyShared(List<String> protocols) {
    return protocols.stream().anyMatch(this::isShared);
  }

  private boolean isShared(String protocol) {
    return supporters.getOrDefault(protocol, 0) == memberCount;
  }

  /// The protocol that all members support and most of them prefer; null without members.
  ///
  /// @param preferences the protocols of each member, the best first
  public @Nullable String mostPreferred(Collection<List<String>> preferences) {
    Map<String, Integer> votes = new LinkedHashMap<>();
    for (List<String> protocols : preferences) {
      protocols.stream()
          .filter(this::isShared)
          .findFirst()
          .ifPresent(protocol -> votes.merge(protocol, 1, Integer::sum));
    }
    String selected = null;
    int most = 0;
    for (Map.Entry<String, Integer> vote : votes.entrySet()) {
      if (vote.getValue() > most) {
        selected = vote.getKey();
        most = vote.getValue();
      }
    }
    return selected;
  }
}

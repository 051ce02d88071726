package io.millrace.coordinator.group.membership;

import io.millrace.coordinator.group.assignor.Assignment;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The target assignment of a group.
///
/// @param epoch the group epoch for which it was computed
/// @param computedMs when it was computed, in milliseconds since the Unix epoch; 0 if it never was
/// @param heapBytes an estimate of the heap that the assignments take
public record Target(
    int epoch, long computedMs, PSortedMap<String, Assignment> byMember, long heapBytes) {
  public static final Target NONE = new Target(0, 0, TreePMap.empty(), 0);

  /// Returns the target of a member, which is empty if it has none.
  public Assignment of(String memberId) {
    Assignment found = byMember.get(memberId);
    return found == null ? Assignment.EMPTY : found;
  }
}

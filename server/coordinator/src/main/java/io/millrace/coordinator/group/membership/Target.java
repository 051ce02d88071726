package io.millrace.coordinator.group.membership;

import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The target assignment of a group. Immutable.
///
/// @param epoch the group epoch for which it was computed
/// @param computedMs when it was computed, in milliseconds since the Unix epoch; 0 if it never was
/// @param heapBytes an estimate of the heap that the assignments take
/// @param empty the assignment of a member that has none
public record Target<A>(
    int epoch, long computedMs, PSortedMap<String, A> byMember, long heapBytes, A empty) {
  /// The target of a group for which none was computed.
  public static <A> Target<A> none(int epoch, A empty) {
    return new Target<>(epoch, 0, TreePMap.empty(), 0, empty);
  }

  /// Returns the target of a member, which is empty if it has none.
  public A of(String memberId) {
    return byMember.getOrDefault(memberId, empty);
  }

  /// Returns the target with another assignment for one member.
  ///
  /// @param assignment null to remove the member
  /// @param sizes returns the heap size of an assignment
  public Target<A> with(String memberId, @Nullable A assignment, ToLongFunction<A> sizes) {
    A before = byMember.get(memberId);
    long growth =
        (assignment == null ? 0 : sizes.applyAsLong(assignment))
            - (before == null ? 0 : sizes.applyAsLong(before));
    return new Target<>(
        epoch,
        computedMs,
        assignment == null ? byMember.minus(memberId) : byMember.plus(memberId, assignment),
        heapBytes + growth,
        empty);
  }

  public Target<A> at(int newEpoch, long newComputedMs) {
    return new Target<>(newEpoch, newComputedMs, byMember, heapBytes, empty);
  }
}

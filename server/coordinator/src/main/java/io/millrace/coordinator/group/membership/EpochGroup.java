package io.millrace.coordinator.group.membership;

import io.millrace.coordinator.StateRecord;
import org.jspecify.annotations.Nullable;

/// A group whose assignment the coordinator computes, at one moment: a consumer group, a share
/// group or a streams group. Immutable.
///
/// @param <G> the class that implements this
/// @param <A> what a member is assigned
public interface EpochGroup<G, A> {
  String id();

  /// The group epoch, which grows with every change of members, subscriptions or topics.
  int epoch();

  Target<A> target();

  /// Returns the group after applying a record; null if the record removes it.
  @Nullable G with(StateRecord record);
}

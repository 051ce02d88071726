package io.millrace.coordinator.group.context;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Machine;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.StateRecord;
import io.millrace.metadata.ImageDelta;

/// A part of a group coordinator's state: the groups of one kind, or the offsets of all groups.
/// Each part has records and timeouts of its own.
///
/// The parts make up one [Machine] and follow its contract: a decision changes nothing before its
/// records are applied.
///
/// @param <T> the timeouts of the part, which are data
public interface GroupPart<T> {
  /// Applies a record of this part.
  ///
  /// @param groupId of the group that the record is about
  void apply(String groupId, StateRecord record, Machine.Provenance provenance);

  /// Sets up the soft state. All records of the log have been applied, and this node leads the
  /// partition.
  void begin(Now now);

  /// Updates the soft state for a change of the cluster's topics, brokers or settings. A part that
  /// must write a record sets a timeout and writes it when that fires.
  void onMetadata(ImageDelta delta);

  /// Handles a timeout that the part has set ([Timeouts]), or the result of a computation that it
  /// has started ([GroupContext#computations]).
  Decision<?> onTimeout(T timeout, Now now);

  /// The hard state, for comparing machines: equal logs give equal states.
  Object hardState();
}

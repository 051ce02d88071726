package io.millrace.metadata.controller.balance;

import io.millrace.metadata.DiskUse;
import io.millrace.protocol.Uuid;
import java.util.Set;

/// A broker as the [Planner] sees it.
///
/// @param rack empty if it has none
/// @param maxReplicas up to how many replicas it takes new ones
/// @param cannotCopy whether it is down, or all its disks are full or hang
/// @param impaired the directories whose disks are full or hang
public record BrokerView(
    int id,
    String rack,
    Role role,
    int maxReplicas,
    DiskUse disk,
    boolean cannotCopy,
    Set<Uuid> impaired) {
  /// For a broker that can copy.
  public BrokerView(int id, String rack, Role role, int maxReplicas, DiskUse disk) {
    this(id, rack, role, maxReplicas, disk, false, Set.of());
  }

  boolean cannotCopyTo(Uuid directory) {
    return cannotCopy || impaired.contains(directory);
  }

  public enum Role {
    /// Gives and takes replicas.
    AVAILABLE,
    /// Keeps its replicas, and takes none: it is in maintenance, or down for a while.
    RESTING,
    DRAINING,
    /// Has been down for so long that its replicas are rebuilt.
    LOST
  }
}

package io.millrace.coordinator.group.membership;

/// A member's state while it is reconciled with its target assignment (KIP-848).
public enum MemberState {
  /// The member has the target assignment of its epoch.
  STABLE(0),
  /// The member still has partitions to revoke.
  UNREVOKED_PARTITIONS(1),
  /// Other members still own partitions of its target.
  UNRELEASED_PARTITIONS(2),
  /// A state written by a newer version.
  UNKNOWN(127);

  private final byte code;

  MemberState(int code) {
    this.code = (byte) code;
  }

  public byte code() {
    return code;
  }

  public static MemberState forCode(byte code) {
    for (MemberState state : values()) {
      if (state.code == code) {
        return state;
      }
    }
    return UNKNOWN;
  }
}

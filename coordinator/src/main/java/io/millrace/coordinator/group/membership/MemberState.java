package io.millrace.coordinator.group.membership;

/// The state of a member on its way to its target assignment (KIP-848).
public enum MemberState {
  /// The member has the target assignment of its epoch.
  STABLE(0),
  /// The member still has to give up partitions.
  UNREVOKED_PARTITIONS(1),
  /// Other members still have partitions of its target.
  UNRELEASED_PARTITIONS(2),
  /// A state that a later version has written.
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

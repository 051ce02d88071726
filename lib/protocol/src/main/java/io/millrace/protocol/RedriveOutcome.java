package io.millrace.protocol;

import java.util.Arrays;

/// What becomes of a record that is to be delivered to a share group again.
public enum RedriveOutcome {
  REDRIVEN(0),
  /// The group is going to get it anyway.
  UNFINISHED(1),
  /// The log no longer has it.
  GONE(2),
  /// It is just being finished or downloaded, so the client should ask again.
  BUSY(3);

  private final byte code;

  RedriveOutcome(int code) {
    this.code = (byte) code;
  }

  public byte code() {
    return code;
  }

  /// The outcome with this code. An unknown code counts as [#BUSY].
  public static RedriveOutcome forCode(byte code) {
    return Arrays.stream(values()).filter(each -> each.code == code).findFirst().orElse(BUSY);
  }
}

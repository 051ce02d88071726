package io.millrace.client.internal.queue;

/// What a member says about offsets that it holds.
public enum AcknowledgeType {
  /// There is no record at the offsets.
  GAP(0),
  ACCEPT(1),
  RELEASE(2),
  REJECT(3),
  RENEW(4);

  private final byte code;

  AcknowledgeType(int code) {
    this.code = (byte) code;
  }

  public byte code() {
    return code;
  }
}

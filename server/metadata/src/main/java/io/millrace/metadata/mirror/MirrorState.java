package io.millrace.metadata.mirror;

import io.millrace.metadata.record.MirroredTopicRecord;
import java.util.List;
import java.util.Locale;

/// The state of a topic that a mirror has created. The codes are stored.
public enum MirrorState {
  MIRRORING(0),
  PAUSED(1),
  /// Copying cannot continue until an operator decides how.
  HALTED(2),
  /// Producers are held back while the last records are copied.
  PROMOTING(3),
  /// Nothing is appended while a failover decides where the logs end.
  FAILING_OVER(4),
  /// Nothing is appended until all in-sync replicas have truncated their logs.
  TRUNCATING(5),
  PROMOTED(6),
  FAILED_OVER(7);

  private static final List<MirrorState> BY_CODE = List.of(values());

  private final byte code;

  MirrorState(int code) {
    this.code = (byte) code;
  }

  public static MirrorState of(MirroredTopicRecord topic) {
    return BY_CODE.get(topic.state());
  }

  public static boolean isKnown(byte code) {
    return code >= 0 && code < BY_CODE.size();
  }

  public byte code() {
    return code;
  }

  public boolean isOf(MirroredTopicRecord topic) {
    return topic.state() == code;
  }

  /// Whether this cluster assigns the offsets.
  public boolean isOwn() {
    return this == PROMOTED || this == FAILED_OVER;
  }

  public boolean isCopying() {
    return this == MIRRORING || this == PROMOTING;
  }

  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}

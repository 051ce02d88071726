package io.millrace.scenarios.oracle;

import java.util.Arrays;
import java.util.Optional;

/// The kinds of topics whose records are in the [Ledger]. A topic's name begins with its kind.
public enum TopicKind {
  /// Every record has a key of its own, so even compaction has to keep it.
  PLAIN("plain"),
  /// A few keys get new values and tombstones.
  KEYED("keyed"),
  /// Read by a share group. Some records share a key, so compaction may remove them.
  JOBS("jobs");

  private final String prefix;

  TopicKind(String prefix) {
    this.prefix = prefix;
  }

  public static Optional<TopicKind> of(String topic) {
    return Arrays.stream(values()).filter(kind -> topic.startsWith(kind.prefix)).findFirst();
  }
}

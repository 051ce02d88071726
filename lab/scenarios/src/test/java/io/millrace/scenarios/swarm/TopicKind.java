package io.millrace.scenarios.swarm;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The kinds of topics whose records are in the [Ledger]. A topic's name begins with its kind.
enum TopicKind {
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

  String prefix() {
    return prefix;
  }

  static Optional<TopicKind> of(String topic) {
    return Arrays.stream(values()).filter(kind -> topic.startsWith(kind.prefix)).findFirst();
  }

  Map<String, String> settings(Dice dice) {
    Map<String, String> settings = new TreeMap<>();
    settings.put("internal.segment.bytes", dice.any("1500", "4000", "16000", "1000000"));
    settings.put("min.cleanable.dirty.ratio", "0.01");
    settings.put("delete.retention.ms", dice.any("1000", "1000", "86400000"));
    if (this == KEYED) {
      settings.put("cleanup.policy", dice.any("compact", "compact", "compact,delete"));
      settings.put("max.compaction.lag.ms", dice.any("500", "2000", "86400000"));
    }
    return settings;
  }
}

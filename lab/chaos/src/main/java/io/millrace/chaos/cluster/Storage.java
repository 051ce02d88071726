package io.millrace.chaos.cluster;

import java.nio.file.Path;
import java.util.Map;

/// How the nodes of a run store records.
///
/// @param durability the durability mode of the topics: fsync or replicated
/// @param isTiered whether the nodes share an object store, and all topics are tiered
public record Storage(String durability, boolean isTiered) {
  public Storage {
    if (!durability.equals("fsync") && !durability.equals("replicated")) {
      throw new IllegalArgumentException(
          "--durability: '" + durability + "' is neither fsync nor replicated");
    }
  }

  /// The intervals are short, so that a run of minutes also merges extents and sweeps objects. The
  /// cache is small, so that repeated reads reach the store.
  Map<String, String> nodeSettings(Path store) {
    return isTiered
        ? Map.of(
            "log.durability", durability,
            "remote.storage.url", "file:" + store,
            "backup.interval.ms", "500",
            "backup.history.ms", "20000",
            "remote.log.cache.bytes", "8388608")
        : Map.of("log.durability", durability);
  }

  /// Records of a tiered topic leave the disks a few seconds after they were written.
  public Map<String, String> topicSettings() {
    return isTiered
        ? Map.of(
            "remote.storage.enable", "true",
            "segment.bytes", "1048576",
            "segment.ms", "2000",
            "local.retention.ms", "1000")
        : Map.of();
  }
}

package io.millrace.metadata;

import io.millrace.metadata.config.TopicKeys;
import io.millrace.metadata.record.ConfigRecord;
import io.millrace.metadata.record.MetadataRecord;
import java.util.List;
import java.util.Optional;

/// The topic setting `console.mask`. The console of an earlier version would ignore it and show
/// everything, so a cluster never has both.
public final class MaskSettings {
  /// The feature that a node advertises in its registration.
  public static final String FEATURE = "millrace.console.mask";

  private MaskSettings() {}

  /// Returns a node that would ignore a mask among `records`, if there is one.
  ///
  /// @param self the active controller, which knows masks
  public static Optional<Integer> unsupportingNode(
      List<MetadataRecord> records, ClusterImage image, int self) {
    boolean setsMask =
        records.stream()
            .anyMatch(
                record ->
                    record instanceof ConfigRecord setting
                        && setting.value() != null
                        && setting.name().equals(TopicKeys.CONSOLE_MASK.name()));
    return setsMask ? image.nodes().firstWithout(FEATURE, self) : Optional.empty();
  }

  /// Whether any topic has a mask.
  public static boolean isInUse(ClusterImage image) {
    return image.topics().names().stream()
        .anyMatch(
            topic ->
                image
                    .config(ConfigResource.topic(topic))
                    .containsKey(TopicKeys.CONSOLE_MASK.name()));
  }
}

package io.millrace.metadata.controller.node;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureRange;
import io.millrace.metadata.MaskSettings;
import io.millrace.metadata.alias.TopicAliases;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.identity.Memberships;
import io.millrace.metadata.mirror.Mirrors;
import io.millrace.metadata.table.Tables;
import io.millrace.protocol.message.ErrorCode;
import java.util.Map;
import java.util.Optional;

/// Keeps a node out of a cluster whose metadata it would misread.
final class FeaturesInUse {
  private FeaturesInUse() {}

  /// Returns the refusal of a node that lacks a feature which the cluster uses. An imported broker
  /// has no features until it starts.
  static Optional<Outcome> refusal(
      ClusterImage image, int node, Map<String, FeatureRange> supported) {
    if (supported.isEmpty()) {
      return Optional.empty();
    }
    if (!supported.containsKey(Mirrors.FEATURE) && !image.mirrors().byName().isEmpty()) {
      return refusal(node, "mirrors");
    }
    if (!supported.containsKey(Tables.FEATURE) && !image.tables().byId().isEmpty()) {
      return refusal(node, "tables");
    }
    if (!supported.containsKey(MaskSettings.FEATURE) && MaskSettings.isInUse(image)) {
      return refusal(node, "masked fields");
    }
    if (!supported.containsKey(TopicAliases.FEATURE) && !image.topics().aliases().isEmpty()) {
      return refusal(node, "renamed topics");
    }
    // Older versions could store ACLs for groups. Their nodes may restart until they are upgraded.
    boolean isUpgraded = image.nodes().firstWithout(Memberships.FEATURE, -1).isEmpty();
    if (!supported.containsKey(Memberships.FEATURE)
        && isUpgraded
        && image.clients().toRecords().stream().anyMatch(Memberships::isAbout)) {
      return refusal(node, "groups of users");
    }
    return Optional.empty();
  }

  private static Optional<Outcome> refusal(int node, String feature) {
    return Optional.of(
        Outcome.failed(
            ErrorCode.UNSUPPORTED_VERSION,
            "Node %d runs a version without %s, which this cluster has. Upgrade it"
                .formatted(node, feature)));
  }
}

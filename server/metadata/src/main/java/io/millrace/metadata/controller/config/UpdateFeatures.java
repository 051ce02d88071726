package io.millrace.metadata.controller.config;

import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureRange;
import io.millrace.metadata.Features;
import io.millrace.metadata.RegisteredController;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Decision;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.decision.Situation;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Changes feature levels atomically (KIP-584).
///
/// @param supported the levels that the active controller supports, by name
public record UpdateFeatures(
    List<FeatureUpdate> updates, SortedMap<String, FeatureRange> supported, boolean validateOnly)
    implements Command<UpdateFeatures.UpdatedFeatures> {

  /// The new level of a feature; 0 disables it.
  public record FeatureUpdate(String name, short level, UpgradeType type) {}

  /// The direction in which a level may change, in the order of the protocol's ids.
  public enum UpgradeType {
    UNKNOWN,
    UPGRADE,
    SAFE_DOWNGRADE,
    UNSAFE_DOWNGRADE
  }

  /// The outcomes of the command and of each feature. If one is refused, none is changed.
  public record UpdatedFeatures(Outcome outcome, List<FeatureOutcome> features) {}

  public record FeatureOutcome(String name, Outcome outcome) {}

  @Override
  public Decision<UpdatedFeatures> decide(Situation situation) {
    ClusterImage image = situation.image();
    List<MetadataRecord> records = new ArrayList<>();
    List<FeatureOutcome> answers = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    Outcome all = Outcome.DONE;
    for (FeatureUpdate update : updates) {
      Outcome outcome =
          seen.add(update.name())
              ? check(image, update)
              : Outcome.failed(
                  ErrorCode.INVALID_REQUEST,
                  "The request names " + update.name() + " more than once");
      answers.add(new FeatureOutcome(update.name(), outcome));
      if (!outcome.isDone() && all.isDone()) {
        all =
            Outcome.failed(
                outcome.error(),
                "No feature was changed, because one could not be: " + outcome.message());
      } else if (outcome.isDone() && image.features().level(update.name()) != update.level()) {
        records.add(Features.toRecord(update.name(), update.level()));
      }
    }
    return new Decision<>(
        all.isDone() && !validateOnly ? records : List.of(), new UpdatedFeatures(all, answers));
  }

  private Outcome check(ClusterImage image, FeatureUpdate update) {
    short before = image.features().level(update.name());
    if (update.type() == UpgradeType.UNKNOWN) {
      return Outcome.failed(
          ErrorCode.INVALID_REQUEST, "The update of " + update.name() + " is of an unknown type");
    }
    @Nullable FeatureRange here = supported.get(update.name());
    // A feature without level 0 is on even if no level is stored.
    if (update.level() == before && (before > 0 || here == null || here.contains(before))) {
      return Outcome.DONE;
    }
    if (here == null || !here.contains(update.level())) {
      return invalid(
          "Level %d of %s is not supported: controllers support %s"
              .formatted(update.level(), update.name(), here == null ? "no level of it" : here));
    }
    if (update.level() < before && update.type() == UpgradeType.UPGRADE) {
      return invalid(
          "%s is at level %d: to lower it to %d, ask for a downgrade"
              .formatted(update.name(), before, update.level()));
    }
    if (update.level() > before && update.type() != UpgradeType.UPGRADE) {
      return invalid(
          "%s is at level %d: %d is not a downgrade"
              .formatted(update.name(), before, update.level()));
    }
    return checkNodes(image, update);
  }

  /// Nodes that registered without features are not checked.
  private static Outcome checkNodes(ClusterImage image, FeatureUpdate update) {
    for (Broker broker : image.brokers().values()) {
      if (!supports(broker.features(), update)) {
        return unsupported("Broker", broker.id(), broker.features(), update);
      }
    }
    for (RegisteredController controller : image.controllers().values()) {
      if (!supports(controller.features(), update)) {
        return unsupported("Controller", controller.id(), controller.features(), update);
      }
    }
    return Outcome.DONE;
  }

  private static boolean supports(SortedMap<String, FeatureRange> features, FeatureUpdate update) {
    @Nullable FeatureRange range = features.get(update.name());
    return features.isEmpty()
        || (range == null ? update.level() == 0 : range.contains(update.level()));
  }

  private static Outcome unsupported(
      String kind, int id, SortedMap<String, FeatureRange> features, FeatureUpdate update) {
    @Nullable FeatureRange range = features.get(update.name());
    return invalid(
        "%s %d does not support level %d of %s, but %s"
            .formatted(
                kind, id, update.level(), update.name(), range == null ? "no level of it" : range));
  }

  private static Outcome invalid(String message) {
    return Outcome.failed(ErrorCode.INVALID_UPDATE_VERSION, message);
  }
}

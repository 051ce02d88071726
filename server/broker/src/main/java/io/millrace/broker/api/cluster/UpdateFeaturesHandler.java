package io.millrace.broker.api.cluster;

import io.millrace.broker.api.ControllerReply;
import io.millrace.host.Clock;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.FeatureRange;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.config.UpdateFeatures;
import io.millrace.metadata.controller.config.UpdateFeatures.FeatureUpdate;
import io.millrace.metadata.controller.config.UpdateFeatures.UpdatedFeatures;
import io.millrace.metadata.controller.config.UpdateFeatures.UpgradeType;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.UpdateFeaturesRequest;
import io.millrace.protocol.message.UpdateFeaturesRequest.FeatureUpdateKey;
import io.millrace.protocol.message.UpdateFeaturesResponse;
import io.millrace.protocol.message.UpdateFeaturesResponse.UpdatableFeatureResult;
import java.util.Optional;
import java.util.SortedMap;

/// Changes cluster-wide feature levels (KIP-584). A request is applied atomically.
///
/// Versions: 0 says only whether a downgrade is allowed; 1 distinguishes safe and unsafe
/// downgrades, and can validate without a change; from 2 on there is one outcome for all features.
public final class UpdateFeaturesHandler implements ApiHandler<UpdateFeaturesRequest> {
  private static final short FIRST_VERSION_WITH_TYPE = 1;
  private static final short LAST_VERSION_WITH_RESULTS = 1;

  private final ControllerReply replies;
  private final SortedMap<String, FeatureRange> supported;

  /// @param supported the levels that this node supports, by name
  public UpdateFeaturesHandler(
      ControllerRuntime controller, Clock clock, SortedMap<String, FeatureRange> supported) {
    this.replies = new ControllerReply(controller, clock);
    this.supported = supported;
  }

  @Override
  public ApiKey api() {
    return ApiKey.UPDATE_FEATURES;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(whole(new Outcome(error, error.message())).build());
  }

  @Override
  public Reply handle(UpdateFeaturesRequest request, RequestContext context) {
    short version = context.version();
    return replies.propose(
        new UpdateFeatures(
            request.featureUpdates().stream().map(each -> update(each, version)).toList(),
            supported,
            request.validateOnly()),
        request.timeoutMs(),
        answer -> response(answer, version),
        failure -> whole(failure).build());
  }

  private static FeatureUpdate update(FeatureUpdateKey update, short version) {
    UpgradeType type;
    if (version < FIRST_VERSION_WITH_TYPE) {
      type = update.allowDowngrade() ? UpgradeType.SAFE_DOWNGRADE : UpgradeType.UPGRADE;
    } else {
      type =
          switch (update.upgradeType()) {
            case 1 -> UpgradeType.UPGRADE;
            case 2 -> UpgradeType.SAFE_DOWNGRADE;
            case 3 -> UpgradeType.UNSAFE_DOWNGRADE;
            default -> UpgradeType.UNKNOWN;
          };
    }
    return new FeatureUpdate(update.feature(), update.maxVersionLevel(), type);
  }

  private static ApiMessage response(UpdatedFeatures answer, short version) {
    if (version > LAST_VERSION_WITH_RESULTS || answer.features().isEmpty()) {
      return whole(answer.outcome()).build();
    }
    return whole(Outcome.DONE)
        .results(
            answer.features().stream()
                .map(
                    each ->
                        UpdatableFeatureResult.builder()
                            .feature(each.name())
                            .errorCode(each.outcome().error().code())
                            .errorMessage(each.outcome().isDone() ? null : each.outcome().message())
                            .build())
                .toList())
        .build();
  }

  private static UpdateFeaturesResponse.Builder whole(Outcome outcome) {
    return UpdateFeaturesResponse.builder()
        .errorCode(outcome.error().code())
        .errorMessage(outcome.isDone() ? null : outcome.message());
  }
}

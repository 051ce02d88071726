package io.millrace.broker.api;

import io.millrace.broker.api.ForwardedToController.Visibility;
import io.millrace.broker.request.ApiHandler;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.metadata.controller.WriteToken;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.AddRaftVoterRequest;
import io.millrace.protocol.message.AlterPartitionReassignmentsRequest;
import io.millrace.protocol.message.CreatePartitionsRequest;
import io.millrace.protocol.message.CreatePartitionsRequest.CreatePartitionsTopic;
import io.millrace.protocol.message.CreatePartitionsResponse;
import io.millrace.protocol.message.CreatePartitionsResponse.CreatePartitionsTopicResult;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.message.DeleteTopicsRequest;
import io.millrace.protocol.message.DeleteTopicsResponse;
import io.millrace.protocol.message.DeleteTopicsResponse.DeletableTopicResult;
import io.millrace.protocol.message.ElectLeadersRequest;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ListPartitionReassignmentsRequest;
import io.millrace.protocol.message.UpdateFeaturesRequest;
import io.millrace.protocol.message.WriteDelegationTokenRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/// The handlers of a broker's listener for requests that only the controller can answer.
public final class ForwardedHandlers {
  private final ForwardedToController.Route route;

  private ForwardedHandlers(ForwardedToController.Route route) {
    this.route = route;
  }

  /// All of them.
  ///
  /// @param here the handlers for the time when this node is the controller
  public static List<ApiHandler<?>> all(
      ControllerHandlers here, ForwardedToController.Route route) {
    return new ForwardedHandlers(route).all(here);
  }

  /// Has the controller write a delegation token.
  public static ApiHandler<WriteDelegationTokenRequest> writeToken(
      ControllerHandlers here, ForwardedToController.Route route) {
    return new ForwardedHandlers(route)
        .forwarded(
            here.writeToken(),
            _ -> ControllerReply.DEFAULT_TIMEOUT_MS,
            (image, request, _) ->
                image.tokens().find(request.tokenId()).isEmpty()
                    == (request.change() == WriteToken.Change.REMOVE.id()));
  }

  private List<ApiHandler<?>> all(ControllerHandlers here) {
    List<ApiHandler<?>> all = new ArrayList<>(always(here));
    if (here.hasAccessRules()) {
      all.add(inForceOnReturn(here.createAccessRules()));
      all.add(inForceOnReturn(here.deleteAccessRules()));
      all.add(new AccessRuleHandlers.Describe(route.metadata()));
    } else {
      all.addAll(NoAccessRules.all());
    }
    return all;
  }

  private List<ApiHandler<?>> always(ControllerHandlers here) {
    return List.of(
        forwarded(
            here.createTopics(), CreateTopicsRequest::timeoutMs, ForwardedHandlers::isCreated),
        forwarded(
            here.deleteTopics(), DeleteTopicsRequest::timeoutMs, ForwardedHandlers::isDeleted),
        forwarded(
            here.createPartitions(),
            CreatePartitionsRequest::timeoutMs,
            ForwardedHandlers::isGrown),
        inForceOnReturn(here.alterConfigs()),
        here.withLogLevels(inForceOnReturn(here.incrementalAlterConfigs())),
        forwarded(here.electLeaders(), ElectLeadersRequest::timeoutMs, anything()),
        forwarded(
            here.alterPartitionReassignments(),
            AlterPartitionReassignmentsRequest::timeoutMs,
            anything()),
        forwarded(
            here.listPartitionReassignments(),
            ListPartitionReassignmentsRequest::timeoutMs,
            anything()),
        forwarded(here.updateFeatures(), UpdateFeaturesRequest::timeoutMs, anything()),
        inForceOnReturn(here.alterUsers()),
        inForceOnReturn(here.alterQuotas()),
        forwarded(here.unregisterBroker()),
        forwarded(here.unregisterController()),
        forwarded(here.describeQuorum()),
        forwarded(here.addRaftVoter(), AddRaftVoterRequest::timeoutMs, anything()),
        forwarded(here.removeRaftVoter()));
  }

  /// For changes that a client expects this broker to enforce as soon as it has the response.
  private <Q extends ApiMessage> ApiHandler<Q> inForceOnReturn(ApiHandler<Q> here) {
    return forwarded(here, _ -> ControllerReply.DEFAULT_TIMEOUT_MS, Visibility.inLatest());
  }

  private <Q extends ApiMessage> ApiHandler<Q> forwarded(ApiHandler<Q> here) {
    return forwarded(here, _ -> ControllerReply.DEFAULT_TIMEOUT_MS, anything());
  }

  private <Q extends ApiMessage> ApiHandler<Q> forwarded(
      ApiHandler<Q> here, ToIntFunction<Q> timeoutMs, Visibility<Q> visibility) {
    return new ForwardedToController<>(here, route, timeoutMs, visibility);
  }

  private static <Q> Visibility<Q> anything() {
    return (_, _, _) -> true;
  }

  private static boolean isCreated(
      ClusterImage image, CreateTopicsRequest request, ApiMessage response) {
    return request.validateOnly()
        || !(response instanceof CreateTopicsResponse created)
        || created.topics().stream()
            .filter(topic -> isDone(topic.errorCode()))
            .allMatch(topic -> image.topic(topic.name()).isPresent());
  }

  private static boolean isDeleted(
      ClusterImage image, DeleteTopicsRequest request, ApiMessage response) {
    return !(response instanceof DeleteTopicsResponse deleted)
        || deleted.responses().stream()
            .filter(topic -> isDone(topic.errorCode()))
            .noneMatch(topic -> exists(image, topic));
  }

  private static boolean exists(ClusterImage image, DeletableTopicResult topic) {
    String name = topic.name();
    // There may be a new topic of that name. Only its id tells.
    if (name != null && topic.topicId().isZero()) {
      return image.topic(name).isPresent();
    }
    return image.topic(topic.topicId()).isPresent();
  }

  private static boolean isGrown(
      ClusterImage image, CreatePartitionsRequest request, ApiMessage response) {
    return request.validateOnly()
        || !(response instanceof CreatePartitionsResponse grown)
        || request.topics().stream().allMatch(topic -> isGrown(image, topic, grown.results()));
  }

  private static boolean isGrown(
      ClusterImage image, CreatePartitionsTopic wanted, List<CreatePartitionsTopicResult> results) {
    boolean isDone =
        results.stream()
            .anyMatch(each -> each.name().equals(wanted.name()) && isDone(each.errorCode()));
    return !isDone
        || image
            .topic(wanted.name())
            .map(Topic::partitionCount)
            .filter(count -> count >= wanted.count())
            .isPresent();
  }

  private static boolean isDone(short errorCode) {
    return errorCode == ErrorCode.NONE.code();
  }
}

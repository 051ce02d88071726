package io.millrace.undelete;

import io.millrace.broker.api.ControllerLink;
import io.millrace.broker.api.LatestMetadata;
import io.millrace.cluster.peer.PeerConnections;
import io.millrace.host.Deadline;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DeletedTopic;
import io.millrace.metadata.Topic;
import io.millrace.metadata.alias.TopicAliases;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.trash.TrashRules;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AlterTrashRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeDeletedLogsRequest;
import io.millrace.protocol.message.DescribeDeletedLogsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.UndeleteTopicRequest;
import io.millrace.protocol.message.UndeleteTopicResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Undeletes a topic: asks the brokers for their copies, and lets the controller decide with their
/// reports. An API of Millrace's own.
record UndeleteTopicHandler(ControllerLink link, LatestMetadata latest, PeerConnections brokers)
    implements ApiHandler<UndeleteTopicRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(UndeleteTopicHandler.class);
  private static final Duration REPORT_LIMIT = Duration.ofSeconds(5);
  private static final Duration VISIBLE_LIMIT = Duration.ofSeconds(1);

  /// A return epoch that no deletion has.
  private static final int NO_DELETION = -1;

  @Override
  public ApiKey api() {
    return ApiKey.UNDELETE_TOPIC;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(response(new Outcome(error, error.message())));
  }

  @Override
  public Reply handle(UndeleteTopicRequest request, RequestContext context) {
    return new Reply.Later(() -> response(undelete(request)));
  }

  private Outcome undelete(UndeleteTopicRequest asked) throws InterruptedException {
    if (!latest.await(ListDeletedTopicsHandler.CATCH_UP_TIMEOUT)) {
      return new Outcome(
          ErrorCode.REQUEST_TIMED_OUT, "This broker has not caught up with the controller");
    }
    ClusterImage image = link.metadata().committed();
    UndeleteTopicRequest request = asked.toBuilder().topicId(storedId(image, asked)).build();
    if (isBack(image, request)) {
      return confirmRetry(request);
    }
    // ACLs were checked for the name.
    DeletedTopic deleted =
        image
            .topics()
            .trash()
            .find(request.topicId())
            .filter(topic -> topic.name().equals(request.name()))
            .orElse(null);
    if (deleted == null) {
      return TrashRules.notInTrash(request.name(), request.topicId());
    }
    // The controller may itself run an earlier version, which would rename without an alias.
    Optional<Integer> earlier = image.nodes().firstWithout(TopicAliases.FEATURE, -1);
    if (earlier.isPresent() && !request.newName().equals(deleted.name())) {
      return Outcome.failed(
          ErrorCode.POLICY_VIOLATION,
          "Node %d runs an earlier version, which would let clients of '%s' reach the renamed topic. Upgrade or remove that node first, or undelete the topic under its own name"
              .formatted(earlier.get(), deleted.name()));
    }
    List<AlterTrashRequest.ReportingBroker> reports = new ArrayList<>();
    for (Broker broker : image.brokers().values()) {
      if (broker.isActive()
          && deleted.topic().partitions().values().stream()
              .anyMatch(each -> each.isOn(broker.id()))) {
        ask(broker.id(), deleted).ifPresent(reports::add);
      }
    }
    Outcome outcome =
        new TrashChannel(link.channel(), link.clock())
            .send(
                AlterTrashRequest.builder()
                    .action(TrashChannel.UNDELETE)
                    .topicId(deleted.id())
                    .returnEpoch(deleted.returnEpoch())
                    .name(request.newName())
                    .brokers(reports));
    if (outcome.isDone()) {
      LOG.info(
          "Topic '{}' ({}) was undeleted as '{}'", deleted.name(), deleted.id(), request.newName());
      var _ =
          link.metadata()
              .awaitInForce(now -> isBack(now, request), link.clock().deadlineIn(VISIBLE_LIMIT));
    }
    return outcome;
  }

  /// The topic is there after a retry, but also if this broker has not heard of its deletion yet.
  /// Only the controller can tell.
  private Outcome confirmRetry(UndeleteTopicRequest request) throws InterruptedException {
    Outcome outcome =
        new TrashChannel(link.channel(), link.clock())
            .send(
                AlterTrashRequest.builder()
                    .action(TrashChannel.UNDELETE)
                    .topicId(request.topicId())
                    .returnEpoch(NO_DELETION)
                    .name(request.newName()));
    return outcome.isDone()
        ? outcome
        : Outcome.failed(
            ErrorCode.REQUEST_TIMED_OUT,
            "This broker's metadata are behind the controller's. Try again");
  }

  /// A retry has the alias that the undelete has replaced.
  private static Uuid storedId(ClusterImage image, UndeleteTopicRequest request) {
    TopicAliases aliases = image.topics().aliases();
    Uuid id = aliases.resolve(request.topicId());
    return image
        .topic(request.newName())
        .map(Topic::id)
        .filter(back -> !image.topics().isKept(id) && aliases.has(back) && back.hasSameOrigin(id))
        .orElse(id);
  }

  private static boolean isBack(ClusterImage image, UndeleteTopicRequest request) {
    return image
        .topic(request.topicId())
        .filter(topic -> topic.name().equals(request.newName()))
        .isPresent();
  }

  private Optional<AlterTrashRequest.ReportingBroker> ask(int broker, DeletedTopic topic)
      throws InterruptedException {
    String problem;
    try {
      DescribeDeletedLogsResponse response = describe(broker, topic);
      if (response.errorCode() == ErrorCode.NONE.code()) {
        return Optional.of(
            AlterTrashRequest.ReportingBroker.builder()
                .brokerId(broker)
                .logs(response.logs().stream().map(UndeleteTopicHandler::reported).toList())
                .build());
      }
      problem = String.valueOf(response.errorMessage());
    } catch (IOException e) {
      problem = String.valueOf(e.getMessage());
    }
    LOG.warn(
        "Broker {} did not report its copies of deleted topic '{}': {}",
        broker,
        topic.name(),
        problem);
    return Optional.empty();
  }

  /// Asks again after a failure, because an idle connection may predate the broker's last start.
  private DescribeDeletedLogsResponse describe(int broker, DeletedTopic topic)
      throws IOException, InterruptedException {
    var request =
        DescribeDeletedLogsRequest.builder()
            .topicId(topic.id())
            .returnEpoch(topic.returnEpoch())
            .build();
    Deadline deadline = link.clock().deadlineIn(REPORT_LIMIT);
    try {
      return send(broker, request, deadline);
    } catch (IOException e) {
      if (link.clock().isPast(deadline)) {
        throw e;
      }
      LOG.info(
          "Asking broker {} again for its copies of '{}': {}",
          broker,
          topic.name(),
          e.getMessage());
      return send(broker, request, deadline);
    }
  }

  private DescribeDeletedLogsResponse send(
      int broker, DescribeDeletedLogsRequest request, Deadline deadline)
      throws IOException, InterruptedException {
    return (DescribeDeletedLogsResponse)
        brokers.send(broker, ApiKey.DESCRIBE_DELETED_LOGS, (short) 0, request, deadline);
  }

  private static AlterTrashRequest.ReportedLog reported(
      DescribeDeletedLogsResponse.DescribedDeletedLog log) {
    return AlterTrashRequest.ReportedLog.builder()
        .partition(log.partition())
        .directory(log.directory())
        .isSealed(log.isSealed())
        .leaderEpoch(log.leaderEpoch())
        .endOffset(log.endOffset())
        .knownHighWatermark(log.knownHighWatermark())
        .build();
  }

  private static ApiMessage response(Outcome outcome) {
    return UndeleteTopicResponse.builder()
        .errorCode(outcome.error().code())
        .errorMessage(outcome.isDone() ? null : outcome.message())
        .build();
  }
}

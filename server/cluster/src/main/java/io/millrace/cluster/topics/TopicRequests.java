package io.millrace.cluster.topics;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.peer.ControllerChannel;
import io.millrace.cluster.peer.ControllerResponses;
import io.millrace.cluster.peer.ControllerUnavailableException;
import io.millrace.host.Backoff;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.message.CreateTopicsResponse.CreatableTopicResult;
import io.millrace.protocol.message.ErrorCode;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the controller to create topics on behalf of this broker.
public final class TopicRequests {
  private static final Logger LOG = LoggerFactory.getLogger(TopicRequests.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final ControllerChannel controller;
  private final ClusterMetadata metadata;
  private final Clock clock;

  public TopicRequests(ControllerChannel controller, ClusterMetadata metadata, Clock clock) {
    this.controller = controller;
    this.metadata = metadata;
    this.clock = clock;
  }

  /// Creates topics, and waits until those that now exist are in effect on this broker.
  ///
  /// Throws [ControllerUnavailableException] if, after about ten seconds, the controller has not
  /// responded or the topics are not in effect here.
  public List<CreatableTopicResult> create(List<CreatableTopic> topics)
      throws ControllerUnavailableException, InterruptedException {
    Deadline deadline = clock.deadlineIn(TIMEOUT);
    List<CreatableTopicResult> results = ask(topics, deadline);
    List<String> existing =
        results.stream().filter(TopicRequests::exists).map(CreatableTopicResult::name).toList();
    if (!metadata.awaitInForce(image -> image.topics().names().containsAll(existing), deadline)) {
      throw new ControllerUnavailableException(
          "the controller has answered, but this broker does not know the new topics yet: it may be"
              + " busy, or cut off from the controller");
    }
    return results;
  }

  private List<CreatableTopicResult> ask(List<CreatableTopic> topics, Deadline deadline)
      throws ControllerUnavailableException, InterruptedException {
    CreateTopicsRequest request =
        CreateTopicsRequest.builder().topics(topics).timeoutMs((int) TIMEOUT.toMillis()).build();
    short version = ApiKey.CREATE_TOPICS.highestStableVersion();
    Backoff backoff =
        new Backoff(
            clock,
            new Backoff.Log(LOG::debug, LOG::info, LOG::warn),
            "create topics",
            new Backoff.Pauses(PAUSE, PAUSE));
    while (true) {
      CreateTopicsResponse response =
          (CreateTopicsResponse) controller.send(ApiKey.CREATE_TOPICS, version, request, deadline);
      if (!ControllerResponses.isNotController(response)) {
        return response.topics();
      }
      if (clock.isPast(deadline)) {
        throw new ControllerUnavailableException("the controller keeps changing");
      }
      clock.sleep(backoff.fail("the controller has changed"));
    }
  }

  static boolean exists(CreatableTopicResult result) {
    return result.errorCode() == ErrorCode.NONE.code()
        || result.errorCode() == ErrorCode.TOPIC_ALREADY_EXISTS.code();
  }
}

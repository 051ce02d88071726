package io.millrace.broker.quota;

import io.millrace.broker.request.ApiHandler;
import io.millrace.broker.request.HandlerDecorator;
import io.millrace.broker.request.Refusals;
import io.millrace.broker.request.Reply;
import io.millrace.broker.request.RequestContext;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.Topic;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.CreatePartitionsRequest;
import io.millrace.protocol.message.CreatePartitionsResponse;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.CreateTopicsResponse;
import io.millrace.protocol.message.DeleteTopicsRequest;
import io.millrace.protocol.message.DeleteTopicsResponse;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;

/// Limits how fast clients create and delete partitions (KIP-599). A request that comes too early
/// is refused, if its version has an error for that; Kafka's clients send it again by themselves.
record MutationLimit<Q extends ApiMessage>(
    ApiHandler<Q> handler, ClientQuotas quotas, CommittedMetadata metadata)
    implements HandlerDecorator<Q> {
  private static final ErrorCode ERROR = ErrorCode.THROTTLING_QUOTA_EXCEEDED;

  @Override
  public Reply handle(Q request, RequestContext context) throws IOException, InterruptedException {
    if (quotas.areNone()) {
      return handler.handle(request, context);
    }
    QuotaKey key = QuotaKey.CONTROLLER_MUTATION_RATE;
    Duration ahead = quotas.ahead(key, context.caller().principal(), context.clientId());
    if (!ahead.isZero() && context.version() >= firstWithError()) {
      context.caller().connection().pauseFor(ahead);
      return new Reply.Now(refusal(request, (int) ahead.toMillis()));
    }
    Duration wait =
        quotas.charge(key, context.caller().principal(), context.clientId(), partitions(request));
    if (context.version() < firstWithError()) {
      context.caller().connection().pauseFor(wait);
    }
    return handler.handle(request, context);
  }

  private short firstWithError() {
    return switch (api()) {
      case CREATE_TOPICS -> 6;
      case DELETE_TOPICS -> 5;
      default -> 3;
    };
  }

  private int partitions(ApiMessage request) {
    return switch (request) {
      case CreateTopicsRequest create ->
          create.validateOnly()
              ? 0
              : create.topics().stream()
                  .mapToInt(topic -> Math.max(topic.numPartitions(), topic.assignments().size()))
                  .map(count -> Math.max(1, count))
                  .sum();
      case CreatePartitionsRequest more ->
          more.topics().stream()
              .mapToInt(topic -> Math.max(0, topic.count() - count(topic.name())))
              .sum();
      case DeleteTopicsRequest delete ->
          delete.topicNames().stream().mapToInt(this::count).sum()
              + delete.topics().stream()
                  .mapToInt(
                      topic ->
                          topic.name() == null
                              ? metadata
                                  .committed()
                                  .topic(topic.topicId())
                                  .map(Topic::partitionCount)
                                  .orElse(0)
                              : count(topic.name()))
                  .sum();
      default -> 0;
    };
  }

  private int count(String topic) {
    return metadata.committed().topic(topic).map(Topic::partitionCount).orElse(0);
  }

  private static ApiMessage refusal(ApiMessage request, int waitMs) {
    return switch (request) {
      case CreateTopicsRequest create ->
          CreateTopicsResponse.builder()
              .throttleTimeMs(waitMs)
              .topics(create.topics().stream().map(topic -> Refusals.of(topic, ERROR)).toList())
              .build();
      case CreatePartitionsRequest more ->
          CreatePartitionsResponse.builder()
              .throttleTimeMs(waitMs)
              .results(more.topics().stream().map(topic -> Refusals.of(topic, ERROR)).toList())
              .build();
      case DeleteTopicsRequest delete ->
          DeleteTopicsResponse.builder()
              .throttleTimeMs(waitMs)
              .responses(
                  Stream.concat(
                          delete.topicNames().stream()
                              .map(name -> Refusals.ofDeletion(name, Uuid.ZERO, ERROR)),
                          delete.topics().stream()
                              .map(
                                  topic ->
                                      Refusals.ofDeletion(topic.name(), topic.topicId(), ERROR)))
                      .toList())
              .build();
      default -> throw new IllegalArgumentException("a request that changes no partitions");
    };
  }
}

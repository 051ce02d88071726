package io.millrace.mirror.clients;

import io.millrace.host.Deadline;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.BatchCheck;
import io.millrace.listeners.request.HandlerDecorator;
import io.millrace.listeners.request.Notices;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.metadata.mirror.MirrorState;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.mirror.copy.Copies;
import io.millrace.mirror.copy.PartitionCopy;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceRequest.PartitionProduceData;
import io.millrace.protocol.message.ProduceRequest.TopicProduceData;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.protocol.message.ProduceResponse.PartitionProduceResponse;
import io.millrace.protocol.message.ProduceResponse.TopicProduceResponse;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.BatchValidator;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.replication.LedPartition;
import io.millrace.replication.PartitionKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends what is produced to mirrored topics on to their sources, unchanged and in order. The rest
/// of a request goes to the ordinary handler.
public final class Forwarder implements HandlerDecorator<ApiMessage> {
  private static final Logger LOG = LoggerFactory.getLogger(Forwarder.class);

  private final ApiHandler<ApiMessage> handler;
  private final MirrorServices services;
  private final Copies copies;
  private final Lanes lanes;
  private final Notices notices;
  private final FirstBatches firsts = new FirstBatches();

  private interface Result {
    PartitionProduceResponse await() throws InterruptedException;
  }

  private record TopicResults(String name, Uuid id, List<Result> partitions) {}

  public Forwarder(ApiHandler<ApiMessage> handler, MirrorServices services, Copies copies) {
    this.handler = handler;
    this.services = services;
    this.copies = copies;
    this.lanes = new Lanes(services);
    this.notices = new Notices(services.clock(), LOG);
  }

  @Override
  public ApiHandler<ApiMessage> handler() {
    return handler;
  }

  @Override
  public Reply handle(ApiMessage message, RequestContext context)
      throws IOException, InterruptedException {
    ClusterImage image = services.image();
    ProduceRequest request = (ProduceRequest) message;
    if (image.mirrors().byName().isEmpty() || Math.abs(request.acks()) > 1) {
      return handler.handle(request, context);
    }
    Forwarding forwarding = new Forwarding(request);
    List<TopicProduceData> own = new ArrayList<>();
    try {
      for (TopicProduceData data : request.topicData()) {
        Topic topic =
            (data.topicId().isZero() ? image.topic(data.name()) : image.topic(data.topicId()))
                .orElse(null);
        if (topic != null && isMirrored(image, topic, data)) {
          forwarding.add(topic, data);
        } else {
          own.add(data);
        }
      }
    } finally {
      forwarding.byTarget.forEach(
          (target, items) -> lanes.send(target, context.caller().address(), items));
    }
    if (forwarding.results.isEmpty()) {
      return handler.handle(request, context);
    }
    return switch (handler.handle(request.toBuilder().topicData(own).build(), context)) {
      case Reply.Now now -> new Reply.Later(() -> forwarding.addTo(now.response()));
      case Reply.Later later -> new Reply.Later(() -> forwarding.addTo(later.answer().await()));
      case Reply.Silent silent ->
          forwarding.hasRefused
              ? new Reply.Close("a produce request without acks was not forwarded")
              : silent;
      case Reply.Close close -> close;
    };
  }

  /// The leaders follow a promotion a moment after the metadata.
  private boolean isMirrored(ClusterImage image, Topic topic, TopicProduceData data) {
    return image.mirrors().isMirrored(topic.id())
        || data.partitionData().stream()
            .anyMatch(
                each ->
                    services
                        .broker()
                        .partitions()
                        .find(topic.id(), each.index())
                        .filter(LedPartition::isMirrored)
                        .isPresent());
  }

  /// The mirrored part of one request.
  private final class Forwarding {
    private final boolean isTransactional;
    private final Deadline deadline;
    private final List<TopicResults> results = new ArrayList<>();
    private final Map<Lanes.Target, List<Lanes.Item>> byTarget = new LinkedHashMap<>();
    private final Set<PartitionCopy> seen = new HashSet<>();
    private boolean hasRefused;

    Forwarding(ProduceRequest request) {
      this.isTransactional = request.transactionalId() != null;
      this.deadline =
          services
              .clock()
              .deadlineIn(Duration.ofMillis(Math.clamp(request.timeoutMs(), 1_000, 60_000)));
    }

    void add(Topic topic, TopicProduceData data) throws InterruptedException {
      List<Result> partitions = new ArrayList<>();
      for (PartitionProduceData each : data.partitionData()) {
        TopicPartition name = new TopicPartition(topic.name(), each.index());
        try {
          ForwardedBatch batch = admit(name, each);
          partitions.add(() -> batch.await(services.sources(), deadline));
        } catch (InvalidBatchException e) {
          hasRefused = true;
          notices.log(
              topic.name() + " " + e.errorCode(),
              "Refused records for " + name + ": " + e.getMessage());
          partitions.add(
              () -> ForwardedBatch.failure(name.partition(), e.errorCode(), e.getMessage()));
        }
      }
      results.add(new TopicResults(data.name(), data.topicId(), partitions));
    }

    private ForwardedBatch admit(TopicPartition name, PartitionProduceData data)
        throws InterruptedException {
      PartitionCopy copy = copies.find(name);
      MirroredTopicRecord topic = copy == null ? null : copy.topic();
      if (copy == null || topic == null) {
        throw new InvalidBatchException(
            services
                .broker()
                .locator()
                .whyMissing(PartitionKey.byName(name.topic(), name.partition())),
            "this broker does not lead it");
      }
      if (!(data.records() instanceof RecordData.Buffer(ByteBuffer bytes)) || !seen.add(copy)) {
        throw new InvalidBatchException(
            ErrorCode.INVALID_RECORD, "the request must have one batch for it");
      }
      BatchCursor header = BatchValidator.single(bytes);
      checkAllowed(topic, isTransactional || header.isTransactional());
      for (BatchCheck check : services.broker().hooks().batchChecks()) {
        check.check(name.topic(), bytes);
      }
      ForwardedBatch batch = new ForwardedBatch(copy, header, services.clock());
      Optional<String> obstacle =
          firsts.admits(header, batch, deadline)
              ? copy.beginForward(header.recordCount())
              : Optional.of("an earlier batch of the producer may still be retried");
      if (obstacle.isPresent()) {
        batch.fail(ErrorCode.NOT_ENOUGH_REPLICAS, obstacle.get());
        // After this error, clients know that nothing was stored, and retry.
        throw new InvalidBatchException(
            ErrorCode.NOT_ENOUGH_REPLICAS, "it is mirrored, and " + obstacle.get());
      }
      byTarget
          .computeIfAbsent(
              new Lanes.Target(copy.mirror(), copy.sourceLeader()), _ -> new ArrayList<>())
          .add(new Lanes.Item(batch, topic.sourceId(), data));
      return batch;
    }

    private void checkAllowed(MirroredTopicRecord topic, boolean hasTransaction) {
      MirrorRecord mirror = services.image().mirrors().byName().get(topic.mirror());
      if (mirror != null && !mirror.isReadOnly() && !hasTransaction) {
        return;
      }
      ErrorCode error =
          switch (MirrorState.of(topic)) {
            case MIRRORING, PAUSED, HALTED -> ErrorCode.POLICY_VIOLATION;
            case PROMOTING, FAILING_OVER, TRUNCATING, PROMOTED, FAILED_OVER ->
                ErrorCode.NOT_ENOUGH_REPLICAS;
          };
      throw new InvalidBatchException(
          error,
          "topic '%s' is mirrored, and %s. Write to its source, or run 'millrace mirror promote %s'"
              .formatted(
                  topic.name(),
                  hasTransaction ? "transactions cannot be forwarded" : "its mirror is read-only",
                  topic.mirror()));
    }

    ApiMessage addTo(ApiMessage ofOwnTopics) throws InterruptedException {
      ProduceResponse response = (ProduceResponse) ofOwnTopics;
      List<TopicProduceResponse> topics = new ArrayList<>(response.responses());
      for (TopicResults topic : results) {
        List<PartitionProduceResponse> partitions = new ArrayList<>();
        for (Result each : topic.partitions) {
          partitions.add(each.await());
        }
        topics.add(
            TopicProduceResponse.builder()
                .name(topic.name)
                .topicId(topic.id)
                .partitionResponses(partitions)
                .build());
      }
      return response.toBuilder().responses(topics).build();
    }
  }
}

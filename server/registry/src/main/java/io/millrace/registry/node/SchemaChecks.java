package io.millrace.registry.node;

import io.millrace.host.Clock;
import io.millrace.host.Host;
import io.millrace.host.Lane;
import io.millrace.host.Tasks;
import io.millrace.http.HttpError;
import io.millrace.listeners.request.BatchCheck;
import io.millrace.listeners.request.Notices;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.registry.state.Catalog;
import io.millrace.storage.log.Decompression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks what clients produce, before the log sees it: only the registry writes to its topic, and
/// a topic with validation takes only records that have a schema. Other topics cost one lookup a
/// batch.
public final class SchemaChecks implements BatchCheck {
  private static final Logger LOG = LoggerFactory.getLogger(SchemaChecks.class);

  /// How long a batch waits for the registry's leader.
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final RegistryTopic registryTopic;
  private final LazyRegistry registry;
  private final CommittedMetadata metadata;
  private final Clock clock;
  private final Tasks tasks;
  private final Notices notices;
  private final ValidationMetrics metrics;
  private volatile Policies policies;

  /// The policies that were needed since any setting last changed.
  private record Policies(ClusterImage image, Map<String, Optional<ValidationPolicy>> byTopic) {}

  SchemaChecks(
      RegistryTopic registryTopic,
      LazyRegistry registry,
      CommittedMetadata metadata,
      Host host,
      ValidationMetrics metrics) {
    this.metrics = metrics;
    this.registryTopic = registryTopic;
    this.registry = registry;
    this.metadata = metadata;
    this.clock = host.clock();
    this.tasks = host.tasks();
    this.notices = new Notices(clock, LOG);
    this.policies = new Policies(metadata.committed(), new ConcurrentHashMap<>());
  }

  @Override
  public void check(String topic, ByteBuffer batches) throws InterruptedException {
    ClusterImage image = metadata.committed();
    if (topic.equals(registryTopic.name()) && registryTopic.isOwned(image)) {
      throw new InvalidBatchException(
          ErrorCode.INVALID_TOPIC_EXCEPTION,
          "only the built-in schema registry writes to %s. To hand it to another registry, set %s=false on it"
              .formatted(topic, TopicKeys.SCHEMA_REGISTRY_ENABLE));
    }
    Optional<ValidationPolicy> policy = policyOf(topic, image);
    if (policy.isPresent()) {
      validate(policy.get(), batches);
    }
  }

  @SuppressWarnings("ReferenceEquality") // unchanged parts of an image are the same objects
  private Optional<ValidationPolicy> policyOf(String topic, ClusterImage image) {
    Policies known = policies;
    if (known.image != image) {
      boolean isSame =
          known.image.settings() == image.settings()
              && known.byTopic.size() <= 2 * image.topics().names().size();
      known = new Policies(image, isSame ? known.byTopic : new ConcurrentHashMap<>());
      policies = known;
    }
    Optional<ValidationPolicy> policy = known.byTopic.get(topic);
    return policy != null
        ? policy
        : known.byTopic.computeIfAbsent(
            topic, _ -> ValidationPolicy.of(topic, image.config(ConfigResource.topic(topic))));
  }

  @SuppressWarnings("ReferenceEquality") // an unchanged catalog is the same object
  private void validate(ValidationPolicy policy, ByteBuffer batches) throws InterruptedException {
    long beginNanos = clock.nanos();
    int records = 0;
    // Stays if the batch is refused before its records are judged.
    Rejection rejection = Rejection.UNREADABLE;
    try {
      RegistryService service = registry.get();
      Catalog recent = service.recent().catalog();
      BatchValidator validator = new BatchValidator(policy, recent, service.parsed());
      List<InvalidBatchException.BadRecord> bad = badRecords(validator, batches);
      if (validator.hasMissedSchema()) {
        // The schema may have been registered a moment ago, through another broker.
        Catalog current = service.current(clock.deadlineIn(PATIENCE)).catalog();
        if (current != recent) {
          validator = new BatchValidator(policy, current, service.parsed());
          bad = badRecords(validator, batches);
        }
      }
      records = validator.recordCount();
      rejection = validator.rejection();
      if (!bad.isEmpty()) {
        throw new InvalidBatchException(
            ErrorCode.INVALID_RECORD,
            "record %d of the batch: %s".formatted(bad.getFirst().index(), bad.getFirst().reason()),
            bad);
      }
    } catch (HttpError e) {
      rejection = Rejection.REGISTRY_UNAVAILABLE;
      throw new InvalidBatchException(
          ErrorCode.INVALID_RECORD, "the topic's records cannot be validated. " + e.getMessage());
    } catch (IOException e) {
      rejection = Rejection.REGISTRY_UNAVAILABLE;
      notices.log(
          "unavailable",
          "Producers have to retry, because the schema registry is not available: "
              + e.getMessage());
      // Every client retries after this error.
      throw new InvalidBatchException(
          ErrorCode.NOT_ENOUGH_REPLICAS, "the schema registry is not available: " + e.getMessage());
    } finally {
      metrics.note(policy.topic(), records, clock.nanos() - beginNanos, rejection);
    }
  }

  private List<InvalidBatchException.BadRecord> badRecords(
      BatchValidator validator, ByteBuffer batches) {
    Lane lane = tasks.computations(batches.remaining());
    for (BatchCursor batch = RecordBatches.over(batches); batch.next(); ) {
      lane = Decompression.isHuge(batch) ? tasks.hugeComputations() : lane;
    }
    return lane.run(() -> validator.badRecords(batches));
  }
}

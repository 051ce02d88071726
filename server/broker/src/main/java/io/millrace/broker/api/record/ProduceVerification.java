package io.millrace.broker.api.record;

import io.millrace.broker.replicas.PartitionLocator;
import io.millrace.broker.transactions.CoordinatorVerification;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.TopicNames;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.replication.LedPartition;
import io.millrace.replication.PartitionKey;
import io.millrace.storage.producer.VerificationGuard;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Checks with the transaction coordinator before a produce request opens a transaction in the log
/// of a partition (KIP-890). So a late batch of a finished transaction is always rejected: by the
/// coordinator, or by the log if the end marker is written during the check.
///
/// From Produce version 12 on, this adds the partition to the transaction. Older clients must have
/// added it themselves.
public final class ProduceVerification {
  private static final short FIRST_VERSION_WITH_ABORTABLE = 11;
  private static final short FIRST_VERSION_THAT_ADDS = 12;
  private static final int MAX_ATTEMPTS = 3;

  private static final Verdict NOT_NEEDED = new Verdict(VerificationGuard.NONE, ErrorCode.NONE);

  private final CoordinatorVerification transactions;
  private final PartitionLocator partitions;
  private final BooleanSupplier isRequired;

  /// @param isRequired whether older clients are verified at all
  ///   (`transaction.partition.verification.enable`)
  public ProduceVerification(
      CoordinatorVerification transactions,
      PartitionLocator partitions,
      BooleanSupplier isRequired) {
    this.transactions = transactions;
    this.partitions = partitions;
    this.isRequired = isRequired;
  }

  /// Whether a batch may be appended, and the guard for the append.
  record Verdict(VerificationGuard guard, ErrorCode error) {}

  /// The verdicts for one request.
  static final class Verified {
    static final Verified NOTHING = new Verified();

    private final Map<PartitionKey, Verdict> verdicts = new HashMap<>();

    Verdict of(PartitionKey key) {
      return verdicts.getOrDefault(key, NOT_NEEDED);
    }
  }

  private record Opening(
      PartitionKey key,
      LedPartition partition,
      long producerId,
      short producerEpoch,
      VerificationGuard guard) {
    boolean isGuardGood() {
      return partition.log().isVerified(guard, producerId, producerEpoch);
    }
  }

  /// Waits for the coordinator if a batch would open a transaction.
  ///
  /// The coordinator may make the producer wait until its previous transaction has ended. That end
  /// marker invalidates all older verification guards. The check is then repeated, and returns at
  /// once.
  Verified verify(ProduceRequest request, RequestContext context) throws InterruptedException {
    short version = context.version();
    String transactionalId = request.transactionalId();
    if (transactionalId == null) {
      return Verified.NOTHING;
    }
    for (int attempt = 1; ; attempt++) {
      List<Opening> openings = openings(request, version);
      if (openings.isEmpty()) {
        return Verified.NOTHING;
      }
      Verified verified = new Verified();
      if (version < FIRST_VERSION_THAT_ADDS && !isRequired.getAsBoolean()) {
        for (Opening opening : openings) {
          verified.verdicts.put(opening.key(), new Verdict(opening.guard(), ErrorCode.NONE));
        }
        return verified;
      }

      ask(transactionalId, openings, version, verified);
      if (attempt == MAX_ATTEMPTS || openings.stream().allMatch(Opening::isGuardGood)) {
        return verified;
      }
    }
  }

  private List<Opening> openings(ProduceRequest request, short version) {
    List<Opening> openings = new ArrayList<>();
    for (ProduceRequest.TopicProduceData topic : request.topicData()) {
      for (ProduceRequest.PartitionProduceData data : topic.partitionData()) {
        PartitionKey key = ProduceHandler.key(topic, data, version);
        Optional<LedPartition> partition = partitions.find(key);
        if (partition.isPresent()
            && !TopicNames.isInternal(partition.get().name().topic())
            && data.records() instanceof RecordData.Buffer(ByteBuffer batches)) {
          opening(key, partition.get(), batches).ifPresent(openings::add);
        }
      }
    }
    return openings;
  }

  private static Optional<Opening> opening(
      PartitionKey key, LedPartition partition, ByteBuffer batches) {
    try {
      BatchCursor batch = RecordBatches.over(batches);
      if (!batch.next()
          || !batch.isTransactional()
          || !batch.hasProducerId()
          || !partition.log().needsVerification(batch.producerId(), batch.producerEpoch())) {
        return Optional.empty();
      }
      return Optional.of(
          new Opening(
              key,
              partition,
              batch.producerId(),
              batch.producerEpoch(),
              partition
                  .log()
                  .beginVerification(
                      batch.producerId(), batch.producerEpoch(), batch.baseSequence())));
    } catch (InvalidBatchException _) {
      // The append reports the error.
      return Optional.empty();
    }
  }

  private void ask(String transactionalId, List<Opening> openings, short version, Verified verified)
      throws InterruptedException {
    Opening first = openings.getFirst();
    List<Opening> ofOne = new ArrayList<>(openings.size());
    List<TopicPartition> names = new ArrayList<>(openings.size());
    for (Opening opening : openings) {
      if (opening.producerId() == first.producerId()
          && opening.producerEpoch() == first.producerEpoch()) {
        ofOne.add(opening);
        names.add(opening.partition().name());
      } else {
        // A request belongs to one producer. Another producer's batch cannot belong to this
        // transactional id.
        verified.verdicts.put(
            opening.key(), new Verdict(opening.guard(), ErrorCode.INVALID_PRODUCER_ID_MAPPING));
      }
    }
    List<ErrorCode> errors =
        version >= FIRST_VERSION_THAT_ADDS
            ? transactions.add(transactionalId, first.producerId(), first.producerEpoch(), names)
            : transactions.verify(
                transactionalId, first.producerId(), first.producerEpoch(), names);
    for (int i = 0; i < ofOne.size(); i++) {
      Opening opening = ofOne.get(i);
      verified.verdicts.put(
          opening.key(), new Verdict(opening.guard(), forClient(errors.get(i), version)));
    }
  }

  /// The error that makes a client of this version act correctly, as in Kafka.
  private static ErrorCode forClient(ErrorCode error, short version) {
    return switch (error) {
      // This error makes a producer retry without looking for another leader.
      case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS ->
          ErrorCode.NOT_ENOUGH_REPLICAS;
      case CONCURRENT_TRANSACTIONS ->
          version >= FIRST_VERSION_THAT_ADDS ? error : ErrorCode.NOT_ENOUGH_REPLICAS;
      case TRANSACTION_ABORTABLE ->
          version >= FIRST_VERSION_WITH_ABORTABLE ? error : ErrorCode.INVALID_TXN_STATE;
      default -> error;
    };
  }
}

package io.millrace.mirror.copy;

import io.millrace.broker.replicas.PartitionListener;
import io.millrace.broker.replicas.ReplicaHook;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.Partition;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.MirroredTopicRecord.MirroredPartition;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.replication.LedPartition;
import io.millrace.replication.Replica;
import io.millrace.storage.health.DiskReserve;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.ActiveProducer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Prepares a leader as its topic's record says: it truncates the log, or continues one that
/// another cluster has written. Every leader repeats this, so no step is lost with a broker.
public record Takeover(CommittedMetadata metadata) implements ReplicaHook, PartitionListener {
  private static final Logger LOG = LoggerFactory.getLogger(Takeover.class);

  /// With this version, a marker may have the epoch of the records that it ends.
  private static final short TRANSACTION_VERSION = 1;

  @Override
  public void attach(PartitionLog log) {
    log.reshaping().holds().put("mirror", new FailoverHold(metadata, log));
  }

  @Override
  public boolean tryPrepareLeader(Replica replica, Partition placement) throws IOException {
    PartitionLog log = replica.log();
    ClusterImage image = metadata.committed();
    MirroredPartition mirrored =
        image.mirrors().partition(log.topicId(), log.partition().partition()).orElse(null);
    if (mirrored == null) {
      return true;
    }
    // Newer metadata are about to be announced, and may be meant for a later leader.
    if (image
        .partition(log.partition())
        .filter(now -> now.leaderEpoch() == placement.leaderEpoch())
        .isEmpty()) {
      return false;
    }
    if (mirrored.truncateTo() >= 0 && log.logEndOffset() > mirrored.truncateTo()) {
      truncate(replica, mirrored, image.archive().of(log.topicId(), log.partition().partition()));
    }
    if (!image.mirrors().isMirrored(log.topicId()) && !openAtCut(log, mirrored).isEmpty()) {
      // Without space for the markers, the replica is prepared again later.
      log.home().reserve().admit(DiskReserve.Use.ESSENTIAL);
    }
    return true;
  }

  private static void truncate(
      Replica replica, MirroredPartition mirrored, PartitionArchive archive) throws IOException {
    PartitionLog log = replica.log();
    long end = log.logEndOffset();
    long from = Math.max(mirrored.endOffset(), log.logStartOffset());
    Optional<Path> kept = from < end ? log.keepAside(from) : Optional.empty();
    if (archive.isTiered() && archive.end() < log.logStartOffset()) {
      replica.resetTo(0); // Tiering resumes the log where the store now ends.
    } else if (mirrored.truncateTo() <= log.logStartOffset()) {
      replica.resetTo(mirrored.truncateTo());
    } else {
      replica.truncateTo(mirrored.truncateTo());
    }
    LOG.warn(
        "{} is truncated from offset {} to {} for its mirror.{}",
        log.partition(),
        end,
        mirrored.truncateTo(),
        kept.map(file -> " The records from offset " + from + " on are kept in " + file)
            .orElse(""));
  }

  @Override
  public void beforeLeading(LedPartition partition) throws IOException {
    PartitionLog log = partition.log();
    MirroredPartition mirrored =
        metadata
            .committed()
            .mirrors()
            .partition(log.topicId(), log.partition().partition())
            .orElse(null);
    if (mirrored == null || partition.isMirrored()) {
      return;
    }
    log.noteTakenFromSource(mirrored.lostFrom());
    if (mirrored.nextOffset() >= 0) {
      log.reserveOffsets(mirrored.lostFrom(), mirrored.nextOffset());
    }
    for (ActiveProducer producer : openAtCut(log, mirrored)) {
      end(
          partition,
          producer,
          mirrored.commits().contains(producer.producerId())
              && log.logEndOffset() >= mirrored.endOffset());
    }
  }

  /// The source's transactions that no coordinator of this cluster will end.
  private static List<ActiveProducer> openAtCut(PartitionLog log, MirroredPartition mirrored) {
    long ownFrom = Math.max(mirrored.endOffset(), mirrored.nextOffset());
    return log.firstUnstableOffset() == Long.MAX_VALUE
        ? List.of()
        : log.activeProducers().stream()
            .filter(
                each ->
                    each.transactionStartOffset() >= 0 && each.transactionStartOffset() < ownFrom)
            .toList();
  }

  private static void end(LedPartition partition, ActiveProducer producer, boolean isCommit) {
    try {
      var _ =
          partition.appendMarker(
              producer.producerId(),
              producer.epoch(),
              Math.max(0, producer.coordinatorEpoch()),
              isCommit,
              TRANSACTION_VERSION);
      LOG.info(
          "The failover has {} the transaction of producer {} with epoch {} from offset {} of {}",
          isCommit ? "committed" : "aborted",
          producer.producerId(),
          producer.epoch(),
          producer.transactionStartOffset(),
          partition.name());
    } catch (InvalidBatchException | IOException e) {
      LOG.error(
          "The transaction of producer {} stays open in {} until its next leader election: {}",
          producer.producerId(),
          partition.name(),
          e.getMessage());
    }
  }
}

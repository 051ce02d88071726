package io.millrace.tiering.read;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.replication.Replica;
import io.millrace.storage.file.BatchHeader;
import io.millrace.storage.health.DiskReserve;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.Read;
import io.millrace.storage.producer.AppendOrigin;
import io.millrace.storage.repair.StoreHoles;
import io.millrace.tiering.Catalog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Prepares a replica that is about to lead, if the store is ahead of it: after a restore, an
/// unclean election, or the loss of a disk. Each call does what is possible without waiting.
public final class Seeding {
  private static final Logger LOG = LoggerFactory.getLogger(Seeding.class);

  /// A replica is prepared again at each change of the metadata, which may be many times a second.
  private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

  private final Catalog catalog;
  private final Downloads downloads;
  private final Runnable tryAgain;
  private final Map<TopicPartition, Deadline> nextWarnings = new ConcurrentHashMap<>();

  /// Creates the seeding of a broker.
  ///
  /// @param tryAgain is called when a download has ended
  public Seeding(Catalog catalog, Downloads downloads, Runnable tryAgain) {
    this.catalog = catalog;
    this.downloads = downloads;
    this.tryAgain = tryAgain;
  }

  /// Returns whether the replica may lead now. It must have no role.
  public boolean tryPrepare(Replica replica, Partition placement) throws IOException {
    PartitionLog log = replica.log();
    ClusterImage image = catalog.committed();
    PartitionArchive archive = image.archive().of(log.topicId(), log.partition().partition());
    if (!archive.isTiered() && archive.restored().end() < 0) {
      return true;
    }
    // With newer metadata, the catalog may have the uploads of a later leader.
    if (image
        .partition(log.partition())
        .filter(now -> now.leaderEpoch() == placement.leaderEpoch())
        .isEmpty()) {
      return false;
    }
    boolean isReady =
        archive.isTiered() ? tryResume(replica, archive, placement) : tryDownload(replica, archive);
    log.reserveOffsets(archive.restored().end(), archive.restored().nextOffset());
    return isReady;
  }

  /// The store has committed records, so in a tiered partition it wins over any replica.
  private boolean tryResume(Replica replica, PartitionArchive archive, Partition placement)
      throws IOException {
    PartitionLog log = replica.log();
    Extent last = archive.extents().isEmpty() ? null : archive.extents().getLast();
    boolean diverges =
        last != null && placement.uncleanEpoch() > last.lastEpoch() && !isIn(log, last);
    if (log.logEndOffset() >= archive.end() && !diverges) {
      return true;
    }
    Optional<Optional<ByteBuffer>> producers =
        tryRead(log, new ArchivedLog(archive, downloads)::producers);
    if (producers.isEmpty()) {
      return false;
    }
    if (log.logEndOffset() > log.logStartOffset()) {
      LOG.warn(
          "{} lacks records that the store has. Its local log restarts at offset {}, where the store ends",
          log.partition(),
          archive.end());
    }
    StoreHoles.keepLocalCopies(log, archive.end());
    replica.resetTo(archive.end(), producers.get());
    return true;
  }

  /// Whether a log has the records that an extent ends with, as far as its leader epochs tell.
  public static boolean isIn(PartitionLog log, Extent extent) {
    long last = extent.endOffset() - 1;
    return last < log.logEndOffset()
        && (last < log.logStartOffset()
            || extent.lastEpoch() < 0
            || log.epochAt(last) == extent.lastEpoch());
  }

  /// Compaction needs all records on disk. They are stored without their producers and
  /// transactions, which ended with the cluster that was backed up.
  private boolean tryDownload(Replica replica, PartitionArchive archive) throws IOException {
    PartitionLog log = replica.log();
    long end = archive.restored().end();
    // An archive also gives up its extents when the backup is turned off. That is no trim.
    boolean hasRestoredExtents =
        !archive.extents().isEmpty() && archive.extents().getFirst().baseOffset() < end;
    if (!hasRestoredExtents && log.logEndOffset() > log.logStartOffset()) {
      return true;
    }
    if (log.logEndOffset() < Math.min(archive.start(), end)) {
      replica.resetTo(archive.start());
    }
    for (long from = log.logEndOffset(); from < end; ) {
      long offset = from;
      ByteBuffer batches =
          tryRead(log, () -> new ArchivedLog(archive, downloads).readCommitted(offset, end))
              .orElse(null);
      if (batches == null) {
        return false;
      } else if (!batches.hasRemaining()) {
        break;
      }
      for (int at = 0; at < batches.limit(); at += (int) BatchHeader.sizeInBytes(batches, at)) {
        BatchHeader.forgetProducer(batches, at);
        from = BatchHeader.lastOffset(batches, at) + 1;
      }
      // The batch that stands for lost records has no leader epoch, and leaves a gap.
      if (BatchHeader.leaderEpoch(batches, 0) >= 0 || BatchHeader.recordCount(batches, 0) > 0) {
        append(log, batches);
      }
    }
    // The first batch may begin with records that were trimmed.
    if (log.logStartOffset() < archive.start()
        && archive.start() <= Math.min(end, log.logEndOffset())) {
      log.followLogStartOffset(archive.start());
    }
    return true;
  }

  /// Batches that the log refuses take their partition offline, and not the whole node.
  private static void append(PartitionLog log, ByteBuffer batches) throws IOException {
    log.home().reserve().admit(DiskReserve.Use.COPIED);
    try {
      log.append(batches, 0, AppendOrigin.REPLICATION);
    } catch (InvalidBatchException e) {
      throw new IOException(
          "the records in the store do not continue the log: " + e.getMessage(), e);
    }
  }

  /// Empty if the download has not ended, or has failed.
  private <T> Optional<T> tryRead(PartitionLog log, Read.Attempt<T> attempt) {
    try {
      Read<T> read = attempt.run();
      if (read instanceof Read.Pending<T> pending && !pending.hasFailed()) {
        pending.whenDone(tryAgain);
        return Optional.empty();
      }
      return Optional.of(read.orThrow());
    } catch (IOException e) {
      warn(log, e);
      return Optional.empty();
    }
  }

  private void warn(PartitionLog log, IOException failure) {
    Clock clock = log.home().host().clock();
    Deadline next = nextWarnings.get(log.partition());
    if (next == null || clock.isPast(next)) {
      nextWarnings.values().removeIf(clock::isPast);
      nextWarnings.put(log.partition(), clock.deadlineIn(WARNING_INTERVAL));
      LOG.warn(
          "{} is offline until the store delivers its records: {}",
          log.partition(),
          failure.getMessage());
    }
  }
}

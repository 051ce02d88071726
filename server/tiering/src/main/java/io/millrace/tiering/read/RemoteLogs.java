package io.millrace.tiering.read;

import io.millrace.host.Deadline;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.Read;
import io.millrace.storage.log.RemoteLog;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.EndedTransaction;
import io.millrace.storage.segment.LogSlice;
import io.millrace.storage.segment.TimestampAndOffset;
import io.millrace.tiering.Catalog;
import io.millrace.tiering.TieringSettings;
import io.millrace.tiering.extent.Holes;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gives each replica the view of its partition in the store, as the newest metadata have it.
///
/// @param topics the effective settings of a topic, by name
public record RemoteLogs(
    Catalog catalog,
    Downloads downloads,
    TieringSettings settings,
    Function<String, Config> topics) {
  /// Lets reads of a log go on in the store whenever its partition is tiered, and keeps its
  /// compaction behind the backup.
  public void attach(PartitionLog log) {
    Source source = new Source(this, log.topicId(), log.partition());
    log.attach(source);
    log.attachFuture(source::ifEnabled);
    log.reshaping().holds().put("backup", new BackupHold(this, log));
  }

  /// Looks the partition up again only when the catalog has changed: every append and fetch asks.
  private static final class Source implements Supplier<@Nullable RemoteLog> {
    private final RemoteLogs logs;
    private final Uuid topicId;
    private final String topic;
    private final int partition;

    /// Weak, or an idle replica would keep an old catalog alive.
    private record Seen(WeakReference<Archive> catalog, @Nullable RemoteLog log) {}

    private volatile @Nullable Seen seen;

    Source(RemoteLogs logs, Uuid topicId, TopicPartition name) {
      this.logs = logs;
      this.topicId = topicId;
      this.topic = name.topic();
      this.partition = name.partition();
    }

    @Override
    public @Nullable RemoteLog get() {
      Archive now = logs.catalog.committed().archive();
      if (now.topics().isEmpty()) {
        return null;
      }
      Seen last = seen;
      if (last == null || !last.catalog.refersTo(now)) {
        PartitionArchive archive = now.of(topicId, partition);
        last =
            new Seen(
                new WeakReference<>(now),
                archive.isTiered()
                    ? new View(this, new ArchivedLog(archive, logs.downloads))
                    : null);
        seen = last;
      }
      return last.log;
    }

    boolean isEnabled() {
      return logs.topics.apply(topic).get(TopicKeys.REMOTE_STORAGE_ENABLE);
    }

    @Nullable RemoteLog ifEnabled() {
      PartitionArchive archive = logs.catalog.committed().archive().of(topicId, partition);
      return isEnabled() ? new View(this, new ArchivedLog(archive, logs.downloads)) : null;
    }
  }

  private record View(Source source, ArchivedLog log) implements RemoteLog {
    @Override
    public List<OffsetRange> holes() {
      return log.archive().extents().stream()
          .flatMap(extent -> extent.holes().stream())
          .map(Holes::rangeOf)
          .toList();
    }

    @Override
    public boolean isEnding() {
      return startOffset() >= log.archive().restored().end() && !source.isEnabled();
    }

    @Override
    public long startOffset() {
      return log.archive().start();
    }

    @Override
    public long endOffset() {
      return log.archive().end();
    }

    @Override
    public long openFrom() {
      return log.archive().openFrom();
    }

    @Override
    public boolean hasSkippedFrom(long offset) {
      return log.archive().extents().stream()
          .anyMatch(each -> each.isSkipped() && each.endOffset() > offset);
    }

    @Override
    public boolean hasUndone(long from, long bound) {
      return log.archive().restored().undone().stream()
          .anyMatch(each -> each.firstOffset() < bound && each.lastOffset() >= from);
    }

    @Override
    public Read<List<EndedTransaction>> lostMarkers(long offset, RemoteLog.LocalProducers local)
        throws IOException {
      return new SkippedMarkers(log, local).around(offset);
    }

    @Override
    public int epochAt(long offset) {
      List<Extent> extents = log.archive().extents();
      int index = log.archive().indexOf(offset);
      if (index == extents.size()) {
        return -1;
      }
      int last = extents.get(index).lastEpoch();
      boolean isKnown =
          last == 0
              || offset == extents.get(index).endOffset() - 1
              || (index > 0 && extents.get(index - 1).lastEpoch() == last);
      return isKnown ? last : -1;
    }

    @Override
    public Read<LogSlice> read(long offset, int maxBytes, long bound) throws IOException {
      return log.read(offset, maxBytes, bound);
    }

    @Override
    public Read<List<AbortedTransaction>> abortedTransactions(long from, long bound)
        throws IOException {
      return log.abortedTransactions(from, bound);
    }

    @Override
    public Read<Optional<TimestampAndOffset>> offsetForTimestamp(long timestamp, long bound)
        throws IOException {
      return log.offsetForTimestamp(timestamp, bound);
    }

    @Override
    public long maxTimestamp() {
      return log.archive().extents().stream().mapToLong(Extent::maxTimestamp).max().orElse(-1);
    }

    @Override
    public long estimateTimestamp(long offset) {
      return log.estimateTimestamp(offset);
    }

    @Override
    public Read<Optional<ByteBuffer>> producers() throws IOException {
      return log.producers();
    }

    @Override
    public RemoteLog forFollower(long leaderStart) {
      PartitionArchive archive = log.archive();
      long restoredEnd = archive.restored().end();
      if (leaderStart > restoredEnd || source.isEnabled()) {
        return this;
      }
      // No producer goes on after a restore, so a follower needs no extent to begin there.
      return emptyAt(restoredEnd);
    }

    @Override
    public RemoteLog upTo(long offset) {
      PartitionArchive archive = log.archive();
      if (offset <= archive.start()) {
        return emptyAt(archive.start());
      }
      // A skipped extent has lost its producers.
      return archive.extents().stream()
          .filter(each -> each.endOffset() >= offset && !each.isSkipped())
          .findFirst()
          .map(last -> PartitionArchiveRecord.builder().keepBelow(last.endOffset()).build())
          .map(cut -> of(archive.after(cut)))
          .orElse(this);
    }

    private View emptyAt(long offset) {
      return of(
          PartitionArchive.NONE.after(
              PartitionArchiveRecord.builder().startOffset(offset).build()));
    }

    private View of(PartitionArchive part) {
      return new View(source, new ArchivedLog(part, log.downloads()));
    }

    @Override
    public boolean skipsLocalRecords() {
      return source
              .logs
              .settings
              .broker()
              .get()
              .get(BrokerKeys.FOLLOWER_FETCH_LAST_TIERED_OFFSET_ENABLE)
          // The replica that this one replaces may have the only copy.
          && !source.logs.catalog.isStoreInDoubt();
    }

    @Override
    public ErrorCode deleteBefore(long offset, int leaderEpoch, Deadline deadline)
        throws InterruptedException {
      MetadataRecord change =
          PartitionArchiveRecord.builder()
              .topicId(source.topicId)
              .partitionId(source.partition)
              .leaderEpoch(leaderEpoch)
              .startOffset(offset)
              .build();
      ErrorCode error =
          offset <= startOffset()
              ? ErrorCode.NONE
              : source.logs.catalog.alter(List.of(change), false, deadline).error();
      return error == ErrorCode.NONE || error == ErrorCode.NOT_LEADER_OR_FOLLOWER
          ? error
          : ErrorCode.REQUEST_TIMED_OUT;
    }
  }
}

package io.millrace.tiering.upload;

import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import io.millrace.replication.LedPartition;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.OffsetOutOfRangeException;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.RemoteLog;
import io.millrace.storage.producer.ProducerState;
import io.millrace.storage.segment.LogSlice;
import io.millrace.tiering.bucket.Damage;
import io.millrace.tiering.bucket.Keys;
import io.millrace.tiering.bucket.ObjectWriter;
import io.millrace.tiering.bucket.Pace;
import io.millrace.tiering.bucket.Parts;
import io.millrace.tiering.bucket.StoreFailure;
import io.millrace.tiering.bucket.Window;
import io.millrace.tiering.extent.ExtentIndex;
import io.millrace.tiering.extent.ExtentWriter;
import io.millrace.tiering.extent.Holes;
import io.millrace.tiering.read.ArchivedLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Extents that are uploaded together, and then committed in one request. Small ones share an
/// object, so the number of requests follows the bytes and not the partitions.
///
/// Used once, by one task.
final class UploadBatch implements AutoCloseable {
  private static final int READ_BYTES = 1 << 20;
  private static final long ALONE_BYTES = 4 << 20;
  private static final long FULL_BYTES = 256 << 20;
  private static final int FULL_EXTENTS = 4_000;

  /// The size of an extent has to fit four bytes.
  private static final int MAX_EXTENT_BYTES = 3 << 29;

  private static final Duration INDEX_WAIT = Duration.ofMinutes(2);
  private static final Logger LOG = LoggerFactory.getLogger(UploadBatch.class);

  private final UploadContext context;
  private final Reports reports;
  private final Predicate<Extent> confirmsDamage;
  private final Parts parts;
  private final Window window;
  private final long commitBytes;
  private final List<Done> done = new ArrayList<>();
  private final IdentityHashMap<ObjectWriter, StoredObject> finished = new IdentityHashMap<>();
  private @Nullable ObjectWriter shared;
  private ByteBuffer buffer = ByteBuffer.allocate(0);
  private long bytes;

  /// @param index null if no later extent continues this one
  private record Done(
      PartitionArchiveRecord.Builder change,
      Extent extent,
      @Nullable ExtentIndex index,
      ObjectWriter object) {}

  /// @param confirmsDamage notes a damaged download, and tells whether the damage is permanent
  UploadBatch(
      UploadContext context,
      Reports reports,
      Pace pace,
      Window window,
      Predicate<Extent> confirmsDamage)
      throws StoreFailure {
    this.context = context;
    this.reports = reports;
    this.confirmsDamage = confirmsDamage;
    this.parts = new Parts(context.host(), context.buckets().own(), pace, window);
    this.window = window;
    this.commitBytes = Math.min(FULL_BYTES, window.commitBytes());
  }

  boolean isFull() {
    return bytes >= commitBytes || done.size() >= FULL_EXTENTS;
  }

  /// Writes an extent. After any exception but a [StoreFailure], the batch can go on without it.
  void add(LedPartition led, Job job, PartitionArchive archive)
      throws IOException, InterruptedException {
    if (job.source() == Job.Source.VERBATIM) {
      addCopy(Leadership.of(led).change(), archive.extents().get(archive.indexOf(job.from())));
      return;
    }
    PartitionLog log = led.log();
    long fullBytes = TopicPolicy.extentBytes(log.config(), archive);
    boolean isAlone = job.bytes() >= Math.min(ALONE_BYTES, fullBytes / 2);
    Optional<ExtentIndex> before = indexBefore(led, job, archive);
    ObjectWriter object = isAlone ? newObject() : sharedObject();
    ExtentWriter writer =
        new ExtentWriter(object, job.from(), before, lostOffsets(log, job, archive));
    long end = job.to();
    if (job.source() == Job.Source.STORE) {
      copyExtents(job, archive, writer);
    } else if (job.source() == Job.Source.FILL) {
      Extent extent = archive.extents().get(archive.indexOf(job.from()));
      HoleBatches local = new HoleBatches(log, HoleFills.localHoles(log, archive, extent));
      context.downloads().reader().readAll(extent, stored -> local.merge(stored, writer));
      local.writeBelow(end, writer);
    } else {
      end =
          copyLog(
              log,
              job,
              job.source() == Job.Source.APPEND
                  ? Math.min(fullBytes, window.commitBytes())
                  : MAX_EXTENT_BYTES,
              writer);
    }
    if (job.source() != Job.Source.APPEND
        && (end < job.to() || (job.source() == Job.Source.COPY && writer.bytes() != job.bytes()))) {
      throw new IOException(
          "the log differs from the store between offsets %d and %d"
              .formatted(job.from(), job.to()));
    }
    int lastEpoch =
        job.source() == Job.Source.APPEND
            ? log.epochAt(end - 1)
            : archive.extents().get(archive.indexOf(end - 1)).lastEpoch();
    ExtentWriter.Written written =
        writer.finish(end, lastEpoch, each -> isKept(each, log, archive));
    if (job.source() == Job.Source.REPAIR) {
      requireSameTransactions(archive.extents().get(archive.indexOf(job.from())), written.extent());
    }
    PartitionArchiveRecord.Builder change = Leadership.of(led).change();
    // While the backup stands still, compaction overtakes it.
    if (job.source() == Job.Source.COMPACTED
        || (job.source() == Job.Source.APPEND && job.from() < log.reshaping().compactedTo())) {
      change.compactedMs(context.clock().wallMs());
    }
    if (job.source() == Job.Source.APPEND && (!archive.isTiered() || archive.extents().isEmpty())) {
      followStart(led, job, archive, change);
    }
    done.add(new Done(change, written.extent(), written.index(), object));
    bytes += writer.bytes();
    if (isAlone) {
      finished.put(object, object.finish());
    }
  }

  /// If retention or a trim has overtaken the upload, the extent lacks its first records. The
  /// earlier extents go in the same change, or a restore would have a hole behind them.
  private void followStart(
      LedPartition led, Job job, PartitionArchive archive, PartitionArchiveRecord.Builder change)
      throws IOException, InterruptedException {
    long start = led.log().logStartOffset();
    if (start > job.from()) {
      new LogLosses(context)
          .beforeChange(
              led,
              TopicPolicy.of(context, led.name().topic()),
              archive,
              change.startOffset(start).build());
    }
  }

  /// A rewrite keeps the holes that another leader has found.
  private static List<OffsetRange> lostOffsets(PartitionLog log, Job job, PartitionArchive archive)
      throws IOException {
    List<OffsetRange> lost = new ArrayList<>(log.damage().lostOffsets());
    for (Extent each :
        archive.extents().subList(archive.indexOf(job.from()), archive.indexOf(job.to()))) {
      each.holes().forEach(hole -> lost.add(Holes.rangeOf(hole)));
    }
    long from = Math.max(job.from(), archive.restored().nextOffset());
    long local = log.logStartOffset();
    if (job.source() == Job.Source.APPEND
        && LogLosses.reportLaterUploads(log, archive, from, local)) {
      lost.add(new OffsetRange(from, local));
    }
    return lost;
  }

  /// The local log may not know where a transaction began, and aborted records would reappear.
  private static void requireSameTransactions(Extent lost, Extent written) throws IOException {
    if (written.baseOffset() == lost.baseOffset()
        && (written.abortedFrom() != lost.abortedFrom() || written.openFrom() != lost.openFrom())) {
      throw new IOException("the log lacks the beginning of a transaction");
    }
  }

  /// Copies an extent as it is. The original is deleted afterwards, so the download is verified.
  void addCopy(PartitionArchiveRecord.Builder change, Extent extent)
      throws IOException, InterruptedException {
    boolean isAlone = extent.bytes() >= ALONE_BYTES;
    ObjectWriter object = isAlone ? newObject() : sharedObject();
    long position = object.position();
    if (extent.isSkipped() || !tryCopyIntact(extent, object)) {
      position = object.position();
      copyRemains(extent, object);
    }
    Extent copy = extent.toBuilder().position(position).build();
    done.add(new Done(change, copy, null, object));
    bytes += (long) extent.bytes() + extent.indexBytes();
    if (isAlone) {
      finished.put(object, object.finish());
    }
  }

  /// A damaged extent has to move too: its object may have the records of a purged topic.
  private boolean tryCopyIntact(Extent extent, ObjectWriter object)
      throws IOException, InterruptedException {
    try {
      context.downloads().reader().copy(extent, object);
      return true;
    } catch (Damage e) {
      if (!confirmsDamage.test(extent)) {
        throw e;
      }
      LOG.warn("An extent is moved as it is: {}", e.getMessage());
      return false;
    }
  }

  /// The checksums of a damaged extent fail anyway, so two downloads have to agree.
  private void copyRemains(Extent extent, ObjectWriter object)
      throws IOException, InterruptedException {
    StoredObject source = extent.stored();
    long end = extent.position() + extent.bytes() + extent.indexBytes();
    for (long at = extent.position(), next; at < end; at = next) {
      next =
          Math.min(
              end, Math.min(at + ALONE_BYTES, at + source.partBytes() - at % source.partBytes()));
      ByteBuffer content = read(extent, at, (int) (next - at));
      if (!content.equals(read(extent, at, content.remaining()))) {
        throw new IOException(
            "two downloads of " + Keys.part(source, at / source.partBytes()) + " differ");
      }
      object.write(content);
    }
  }

  /// Zeros stand for what is lost of a skipped extent, and fail its checksums too.
  private ByteBuffer read(Extent extent, long position, int length)
      throws IOException, InterruptedException {
    try {
      return context.buckets().read(extent.stored(), position, length);
    } catch (IOException e) {
      if (e instanceof StoreFailure || !extent.isSkipped()) {
        throw e;
      }
      return ByteBuffer.allocate(length);
    }
  }

  /// The extent whose producers a job continues, if there is one.
  static Optional<Extent> extentBefore(Job job, PartitionArchive archive) {
    int index = archive.indexOf(job.from()) - 1;
    return index < 0
        ? Optional.empty()
        : Optional.of(archive.extents().get(index)).filter(Extent::hasProducers);
  }

  private Optional<ExtentIndex> indexBefore(LedPartition led, Job job, PartitionArchive archive)
      throws IOException, InterruptedException {
    Optional<Extent> extent = extentBefore(job, archive);
    try {
      return extent.isEmpty()
          ? Optional.empty()
          : Optional.of(
              context
                  .downloads()
                  .await(
                      INDEX_WAIT,
                      // Only a job without local producers takes the stand-in for a lost index.
                      () ->
                          job.hasLocalProducers()
                              ? context.downloads().index(extent.get())
                              : new ArchivedLog(archive, context.downloads()).index(extent.get())));
    } catch (StoreFailure e) {
      throw e;
    } catch (IOException e) {
      if (!job.hasLocalProducers()) {
        throw e;
      }
      // One lost object must not end the uploads of its partition for good.
      LOG.error(
          "Uploads of {} go on with the producer state of its local log: {}",
          led.name(),
          e.getMessage());
      return led.log()
          .reshaping()
          .producersAt(job.from())
          .map(producers -> new ExtentIndex(List.of(), List.of(), producers));
    }
  }

  private static boolean isKept(
      ProducerState producer, PartitionLog log, PartitionArchive archive) {
    long first = producer.currentTransactionFirstOffset();
    boolean isUndone =
        first >= 0
            && archive.restored().undone().stream()
                .anyMatch(
                    each ->
                        each.producerId() == producer.producerId()
                            && each.firstOffset() <= first
                            && first <= each.lastOffset());
    // A trim may have deleted only the beginning of a transaction, whose marker still has to abort
    // the rest. The log of a restored cluster knows none of the producers in the store.
    int batches = producer.batchCount();
    long last = batches == 0 ? first : producer.lastOffsetAt(producer.slot(batches - 1));
    boolean hasOpenRecords = first >= 0 && Math.max(first, last) >= archive.start();
    return !isUndone && (hasOpenRecords || log.hasProducer(producer.producerId()));
  }

  private void copyExtents(Job job, PartitionArchive archive, ExtentWriter writer)
      throws IOException, InterruptedException {
    for (Extent each :
        archive.extents().subList(archive.indexOf(job.from()), archive.indexOf(job.to()))) {
      context.downloads().reader().readAll(each, batches -> writer.add(batches, each.endOffset()));
    }
  }

  /// Returns the offset up to which the log is copied.
  private long copyLog(PartitionLog log, Job job, long maxBytes, ExtentWriter writer)
      throws IOException, InterruptedException {
    while (writer.nextOffset() < job.to()) {
      if (writer.bytes() >= maxBytes) {
        return writer.nextOffset();
      }
      // Records below the local start have outlived their retention, unless the store has them.
      long offset = Math.max(writer.nextOffset(), log.logStartOffset());
      RemoteLog remote = log.remote();
      if (offset > writer.nextOffset()
          && remote != null
          && remote.endOffset() > writer.nextOffset()) {
        throw new IOException(
            "the records from offset %d on have left the disk".formatted(writer.nextOffset()));
      }
      try (LogSlice slice =
          log.readLocal(offset, Math.clamp(maxBytes - writer.bytes(), 1, READ_BYTES), job.to())) {
        if (slice.sizeInBytes() == 0) {
          break;
        }
        buffer =
            buffer.capacity() < slice.sizeInBytes()
                ? ByteBuffer.allocate(Math.max(READ_BYTES, slice.sizeInBytes()))
                : buffer;
        slice.file().read(buffer.clear().limit(slice.sizeInBytes()), slice.position());
        int before = writer.bytes();
        if (!buffer.hasRemaining()) {
          writer.add(buffer.flip(), job.to());
        }
        if (writer.bytes() == before) {
          throw new IOException("the batch at offset " + offset + " cannot be read");
        }
      } catch (OffsetOutOfRangeException e) {
        throw new IOException("the log has changed during the upload", e);
      }
    }
    return Math.max(job.to(), writer.nextOffset());
  }

  private ObjectWriter newObject() {
    return new ObjectWriter(parts, reports.newObject(window.partBytes()));
  }

  private ObjectWriter sharedObject() {
    if (shared == null) {
      shared = newObject();
    }
    return shared;
  }

  /// Waits for the uploads, and returns the changes that make them count.
  List<MetadataRecord> finish() throws IOException, InterruptedException {
    if (shared != null) {
      finished.put(shared, shared.finish());
    }
    parts.await();
    List<MetadataRecord> changes = new ArrayList<>();
    for (Done each : done) {
      Extent extent =
          each.extent.toBuilder().stored(Objects.requireNonNull(finished.get(each.object))).build();
      if (each.index != null) {
        context.downloads().remember(extent, each.index);
      }
      changes.add(each.change.extents(List.of(extent)).build());
    }
    return changes;
  }

  @Override
  public void close() {
    parts.close();
  }
}

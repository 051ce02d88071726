package io.millrace.tiering.read;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.storage.log.Read;
import io.millrace.tiering.TieringSettings;
import io.millrace.tiering.bucket.Buckets;
import io.millrace.tiering.bucket.Pace;
import io.millrace.tiering.bucket.StoreFailure;
import io.millrace.tiering.extent.ExtentIndex;
import io.millrace.tiering.extent.ExtentReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/// The indexes and blocks of extents, from a node's caches. A read is pending until its download
/// has ended.
public final class Downloads implements Closeable {
  /// How far a reader that goes from block to block is read ahead.
  private static final int AHEAD_BYTES = 32 << 20;

  private static final int AHEAD_EXTENTS = 8;

  private final Clock clock;
  private final Tasks tasks;
  private final ExtentReader reader;
  private final Pace pace;
  private final int blocksPerRequest;
  private final DownloadCache<ExtentIndex> indexes;
  private final DownloadCache<ByteBuffer> blocks;

  public Downloads(Host host, Buckets buckets, TieringSettings settings) {
    Supplier<Config> config = settings.broker();
    IntSupplier workers = () -> config.get().get(BrokerKeys.REMOTE_LOG_READER_THREADS);
    int queued = config.get().get(BrokerKeys.REMOTE_LOG_READER_MAX_PENDING_TASKS);
    long indexBytes =
        Math.min(
            settings.cacheBytes() / 4,
            config.get().get(BrokerKeys.REMOTE_LOG_INDEX_FILE_CACHE_TOTAL_SIZE_BYTES));
    clock = host.clock();
    tasks = host.tasks();
    reader = new ExtentReader(buckets);
    // Each request costs both sides CPU, but several readers have to fit into the cache.
    blocksPerRequest =
        ExtentReader.BLOCKS_PER_REQUEST * (settings.cacheBytes() >= 8L * AHEAD_BYTES ? 2 : 1);
    pace =
        new Pace(
            host.clock(),
            () -> config.get().get(BrokerKeys.REMOTE_LOG_MANAGER_FETCH_MAX_BYTES_PER_SECOND));
    indexes = new DownloadCache<>(host, new DownloadCache.Limits(indexBytes, workers, queued));
    blocks =
        new DownloadCache<>(
            host, new DownloadCache.Limits(settings.cacheBytes() - indexBytes, workers, queued));
  }

  /// For work that waits for the store, and bypasses the caches.
  public ExtentReader reader() {
    return reader;
  }

  /// The heap that the caches take.
  public long cachedBytes() {
    return indexes.usedBytes() + blocks.usedBytes();
  }

  public Read<ExtentIndex> index(Extent extent) throws IOException {
    Read<ExtentIndex> index = indexes.get(indexOf(extent), () -> List.of(reader.index(extent)));
    if (index instanceof Read.Ready) {
      indexes.release(indexOf(extent));
    }
    return index;
  }

  /// Repeats a read until its downloads have ended. Throws a [StoreFailure] as soon as the store
  /// has failed one of them, or after `limit`.
  public <T> T await(Duration limit, Read.Attempt<T> attempt)
      throws IOException, InterruptedException {
    Deadline deadline = clock.deadlineIn(limit);
    while (true) {
      switch (attempt.run()) {
        case Read.Ready<T>(T value) -> {
          return value;
        }
        case Read.Pending<T> pending -> {
          if (pending.hasFailed() || clock.isPast(deadline)) {
            throw new StoreFailure(pending.reason(), null);
          }
          pending.await(clock, deadline);
        }
      }
    }
  }

  /// Starts to download an index that will be needed soon.
  public void prefetchIndex(Extent extent) {
    var _ = indexes.prefetch(List.of(indexOf(extent)), () -> List.of(reader.index(extent)));
  }

  /// Keeps the index of an extent that was just written, since the next one continues it.
  public void remember(Extent extent, ExtentIndex index) {
    indexes.put(indexOf(extent), index);
  }

  /// The batches of a block, which others share.
  public Read<ByteBuffer> block(Extent extent, ExtentIndex.Block block) throws IOException {
    return blocks
        .get(itemOf(extent, block), download(extent, List.of(block)))
        .map(ByteBuffer::duplicate);
  }

  /// Lets a block be evicted before those that nobody has read yet.
  public void release(Extent extent, ExtentIndex.Block block) {
    blocks.release(itemOf(extent, block));
  }

  /// Starts to download what follows a block that was read to its end.
  ///
  /// @param extents that of the block, and those after it
  /// @param bound no block from this offset on is needed
  void readAhead(List<Extent> extents, ExtentIndex index, int block, long bound) {
    boolean isSequential =
        block == 0 || blocks.has(itemOf(extents.getFirst(), index.blocks().get(block - 1)));
    long left = isSequential ? AHEAD_BYTES : 1;
    for (int i = 0;
        i < Math.min(extents.size(), AHEAD_EXTENTS)
            && left > 0
            && extents.get(i).baseOffset() < bound;
        i++) {
      Extent extent = extents.get(i);
      ExtentIndex known = i == 0 ? index : indexes.find(indexOf(extent));
      if (known == null) {
        prefetchIndex(extent);
        left -= extent.bytes();
      } else {
        left =
            readAhead(
                extent, known, i == 0 ? block + 1 : 0, Math.min(bound, extent.endOffset()), left);
      }
    }
  }

  /// Returns how much is left to read ahead. Requests are aligned, so that they stay large while
  /// the reader advances by single blocks.
  private long readAhead(Extent extent, ExtentIndex index, int from, long bound, long bytes) {
    int end = Math.min(index.blocks().size(), index.blockOf(bound - 1) + 1);
    long left = bytes;
    for (int first = from, next; first < end && left > 0; first = next) {
      next = Math.min(end, first + blocksPerRequest - first % blocksPerRequest);
      List<ExtentIndex.Block> group = index.blocks().subList(first, next);
      if (!blocks.prefetch(
          group.stream().map(each -> itemOf(extent, each)).toList(), download(extent, group))) {
        return 0;
      }
      left -= group.stream().mapToLong(ExtentIndex.Block::bytes).sum();
    }
    return left;
  }

  private DownloadCache.Download<ByteBuffer> download(
      Extent extent, List<ExtentIndex.Block> wanted) {
    return () -> {
      pace.await(wanted.stream().mapToLong(ExtentIndex.Block::bytes).sum());
      return reader.blocks(extent, wanted);
    };
  }

  private static DownloadCache.Item indexOf(Extent extent) {
    // Decoded, an index takes about twice its size.
    return new DownloadCache.Item(
        extent.stored(), extent.position() + extent.bytes(), 2 * extent.indexBytes());
  }

  private static DownloadCache.Item itemOf(Extent extent, ExtentIndex.Block block) {
    return new DownloadCache.Item(
        extent.stored(), extent.position() + block.position(), block.bytes());
  }

  @Override
  public void close() {
    indexes.close();
    blocks.close();
  }

  Tasks tasks() {
    return tasks;
  }
}

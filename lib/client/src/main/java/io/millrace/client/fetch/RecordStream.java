package io.millrace.client.fetch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.protocol.TopicPartition;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Merges the records of several partitions into one stream, ordered within each partition.
public final class RecordStream implements AutoCloseable {
  private final Fetcher fetcher;
  private final Clock clock;

  /// The end offsets. Partitions without an entry are followed indefinitely.
  private final Map<TopicPartition, Long> ends;

  private final Map<TopicPartition, PartitionFeed> open = new ConcurrentSkipListMap<>();
  private final Inbox inbox = new Inbox();

  /// Held while adding partitions and while closing.
  private final ReentrantLock growing = new ReentrantLock();

  /// The partition counts of the topics whose new partitions are read too.
  @GuardedBy("growing")
  private final Map<String, Integer> followed = new TreeMap<>();

  @GuardedBy("growing")
  private boolean isClosed;

  private final Runnable onMetadata = this::addNewPartitions;
  private final ReentrantLock lock = new ReentrantLock();

  /// Partitions whose position has jumped to or past their end offset.
  @GuardedBy("lock")
  private final Set<TopicPartition> trimmed = new HashSet<>();

  private final Condition changed = lock.newCondition();
  private final ArrayDeque<Chunk> chunks = new ArrayDeque<>();
  private @Nullable ClientException failure;
  private @Nullable Chunk current;

  /// Held while the reader is used. It may have native memory, which [#close] frees.
  private final ReentrantLock decoding = new ReentrantLock();

  @GuardedBy("decoding")
  private @Nullable ChunkReader reader;

  @GuardedBy("decoding")
  private boolean isReaderClosed;

  /// @param positions the offset to start at in each partition
  /// @param ends the offset to stop before
  public RecordStream(
      Fetcher fetcher,
      Clock clock,
      Map<TopicPartition, Long> positions,
      Map<TopicPartition, Long> ends) {
    this.fetcher = fetcher;
    this.clock = clock;
    this.ends = Map.copyOf(ends);
    Map<TopicPartition, Long> wanted = new TreeMap<>();
    positions.forEach(
        (partition, position) -> {
          if (position < end(partition)) {
            wanted.put(partition, position);
          }
        });
    start(wanted);
  }

  private void start(Map<TopicPartition, Long> positions) {
    // Hold the lock, because chunks are dropped until their partition is in `open`.
    lock.lock();
    try {
      for (PartitionFeed feed : fetcher.start(positions, partition -> inbox)) {
        open.put(feed.partition(), feed);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Also reads partitions that are later added to a topic, each from its beginning.
  ///
  /// @param topic the metadata from which the start positions were chosen
  public void followNewPartitions(TopicView topic) {
    growing.lock();
    try {
      if (isClosed) {
        return;
      }
      if (followed.isEmpty()) {
        fetcher.cluster().metadata().watch();
        fetcher.cluster().metadata().onChange(onMetadata);
      }
      followed.put(topic.name(), topic.partitions().size());
    } finally {
      growing.unlock();
    }
    addNewPartitions();
  }

  private void addNewPartitions() {
    growing.lock();
    try {
      Map<TopicPartition, Long> added = new TreeMap<>();
      for (Map.Entry<String, Integer> known : followed.entrySet()) {
        TopicView now = fetcher.cluster().metadata().view().topic(known.getKey());
        int count = Math.max(known.getValue(), now == null ? 0 : now.partitions().size());
        for (int index = known.getValue(); index < count; index++) {
          added.put(new TopicPartition(known.getKey(), index), 0L);
        }
        known.setValue(count);
      }
      if (!added.isEmpty()) {
        start(added);
      }
    } finally {
      growing.unlock();
    }
  }

  private long end(TopicPartition partition) {
    return ends.getOrDefault(partition, Long.MAX_VALUE);
  }

  private final class Inbox implements Sink {
    @Override
    public void take(Chunk chunk) {
      lock.lock();
      try {
        chunks.addLast(chunk);
        changed.signal();
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void moved(PartitionFeed feed, long from, long to) {
      if (to >= end(feed.partition())) {
        trim(feed.partition());
      }
    }

    @Override
    public boolean isReadAlone() {
      return false;
    }

    @Override
    public void renewed(PartitionFeed feed) {
      gone(feed);
    }

    /// Ends a bounded partition, because its remaining records no longer exist.
    @Override
    public void gone(PartitionFeed feed) {
      if (ends.containsKey(feed.partition())) {
        fetcher.stop(feed);
        trim(feed.partition());
      }
    }

    private void trim(TopicPartition partition) {
      lock.lock();
      try {
        trimmed.add(partition);
        changed.signal();
      } finally {
        lock.unlock();
      }
    }

    @Override
    public void fail(ClientException reason) {
      lock.lock();
      try {
        failure = reason;
        changed.signal();
      } finally {
        lock.unlock();
      }
    }
  }

  /// Waits for the next record. Returns null at the end of the stream or at the deadline.
  public @Nullable StoredRecord<byte[], byte[]> next(Deadline deadline) {
    while (true) {
      Chunk chunk = current != null ? current : awaitChunk(deadline);
      if (chunk == null) {
        return null;
      }
      current = chunk;
      StoredRecord<byte[], byte[]> record = decodeNext(chunk);
      if (record == null) {
        finishChunk();
      } else if (record.offset() < end(new TopicPartition(record.topic(), record.partition()))) {
        return record;
      }
    }
  }

  /// Returns null at the end of the chunk, and once the stream is closed.
  private @Nullable StoredRecord<byte[], byte[]> decodeNext(Chunk chunk) {
    decoding.lock();
    try {
      if (isReaderClosed) {
        return null;
      }
      if (reader == null) {
        reader = chunk.records();
      }
      StoredRecord<byte[], byte[]> record = reader.next();
      if (record == null) {
        reader = null;
      }
      return record;
    } finally {
      decoding.unlock();
    }
  }

  private void closeReader() {
    decoding.lock();
    try {
      isReaderClosed = true;
      if (reader != null) {
        reader.close();
      }
    } finally {
      decoding.unlock();
    }
  }

  private void finishChunk() {
    Chunk done = current;
    current = null;
    if (done == null) {
      return;
    }
    TopicPartition partition = done.feed().partition();
    if (done.next() >= end(partition)) {
      PartitionFeed feed = open.remove(partition);
      if (feed != null) {
        fetcher.stop(feed);
      }
    }
    done.release();
  }

  private @Nullable Chunk awaitChunk(Deadline deadline) {
    lock.lock();
    try {
      while (chunks.isEmpty()) {
        if (failure != null) {
          throw failure;
        }
        endTrimmed();
        if (open.isEmpty() || clock.isPast(deadline)) {
          return null;
        }
        clock.await(lock, changed, deadline);
      }
      Chunk next = chunks.removeFirst();
      return open.containsKey(next.feed().partition()) ? next : awaitChunk(deadline);
    } catch (InterruptedException e) {
      throw new ClientException.Interrupted("reading records");
    } finally {
      lock.unlock();
    }
  }

  /// Ends the partitions whose last records were deleted before they were read.
  @GuardedBy("lock")
  private void endTrimmed() {
    for (TopicPartition partition : trimmed) {
      PartitionFeed feed = open.remove(partition);
      if (feed != null) {
        fetcher.stop(feed);
      }
    }
    trimmed.clear();
  }

  /// Returns whether all partitions have been read to their end offsets.
  public boolean isAtEnd() {
    return open.isEmpty();
  }

  /// Returns the partitions that are still being read.
  public List<TopicPartition> partitions() {
    return List.copyOf(open.keySet());
  }

  /// Stops fetching. Another thread may call this to end a wait for records.
  @Override
  public void close() {
    growing.lock();
    try {
      if (!followed.isEmpty()) {
        fetcher.cluster().metadata().ignore(onMetadata);
        fetcher.cluster().metadata().unwatch();
        followed.clear();
      }
      isClosed = true;
    } finally {
      growing.unlock();
    }
    lock.lock();
    try {
      open.values().forEach(fetcher::stop);
      open.clear();
      chunks.clear();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    closeReader();
    fetcher.close();
  }
}

package io.millrace.storage.checkpoint;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
/// The file `compaction-times` of a log: when its recent compactions have ended. A consumer may
/// have read an old value here until then, and needs its tombstone from whichever replica leads
/// next.
///
/// Each compaction has two lines in the form of an [OffsetFile]: the first dirty offset, and the
/// time. Only the compactor writes the file. Without it, all compactions count as long past.
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

public final class CompactionTimes {
  private static final Logger LOG = LoggerFactory.getLogger(CompactionTimes.class);
  private static final String FILE = "compaction-times";

  /// Bounds the file: compactions within this fraction of `delete.retention.ms` are merged.
  private static final int INTERVALS = 16;

  private final Disk disk;
  private final Path file;
  private final List<Pass> passes = new ArrayList<>();
  private final AtomicInteger restarts = new AtomicInteger();
  private volatile Settled settled = new Settled(0, 0);
  private boolean isLoaded;

  private record Pass(long from, long endMs) {}

  private record Settled(long offset, int restarts) {}

  public CompactionTimes(Disk disk, Path log) {
    this.disk = disk;
    this.file = log.resolve(FILE);
  }

  /// The offset up to which the log has been compacted for `delete.retention.ms` or longer, as of
  /// the last [#update]. Does not block.
  public long settledOffset() {
    Settled last = settled;
    return last.restarts == restarts.get() ? last.offset : 0;
  }

  /// Counts the whole log as compacted only now. Does not block.
  public void restart() {
    restarts.incrementAndGet();
  }

  /// Notes a compaction of the offsets from `from` on. The caller then calls [#write].
  public void add(long from, long nowMs, long retentionMs) {
    load();
    long intervalMs = Math.max(1, retentionMs / INTERVALS);
    long first = from;
    while (!passes.isEmpty() && passes.getLast().endMs / intervalMs >= nowMs / intervalMs) {
      first = Math.min(first, passes.removeLast().from);
    }
    passes.add(new Pass(first, nowMs));
  }

  /// Computes the [#settledOffset]. Returns whether the caller has to call [#write].
  public boolean update(long compactedTo, long nowMs, long retentionMs) {
    load();
    int wanted = restarts.get();
    boolean isRestarted = wanted != settled.restarts;
    if (isRestarted) {
      add(0, nowMs, retentionMs);
    }
    // A clock that was ahead must not hold tombstones until its time has come.
    passes.replaceAll(each -> each.endMs > nowMs ? new Pass(each.from, nowMs) : each);
    passes.removeIf(each -> nowMs - each.endMs >= retentionMs);
    settled =
        new Settled(passes.stream().mapToLong(Pass::from).reduce(compactedTo, Math::min), wanted);
    return isRestarted;
  }

  public void write() throws IOException {
    try {
      OffsetFile.writeAll(
          disk, file, passes.stream().flatMap(each -> Stream.of(each.from, each.endMs)).toList());
    } catch (DiskFullException e) {
      LOG.debug("no space for {}: the next compaction writes it", file, e);
    }
  }

  private void load() {
    if (isLoaded) {
      return;
    }
    isLoaded = true;
    try {
      List<Long> numbers = OffsetFile.readAll(disk, file);
      if (numbers.size() % 2 != 0) {
        throw new IOException(file + " is incomplete");
      }
      for (int i = 0; i < numbers.size(); i += 2) {
        passes.add(new Pass(numbers.get(i), numbers.get(i + 1)));
      }
    } catch (IOException e) {
      LOG.info("tombstones stay for another delete.retention.ms: {}", e.toString());
      restart();
    }
  }
}

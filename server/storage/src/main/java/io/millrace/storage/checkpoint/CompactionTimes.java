package io.millrace.storage.checkpoint;

import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file `compaction-times` of a log: when its recent compactions have ended. A consumer may
/// have read an old value here until then, and needs its tombstone from whichever replica leads
/// next.
///
/// Each line has a number in the form of an [OffsetFile]: the offset up to which compactions are
/// noted, the number of replicas, their ids, the number of compactions, and the first dirty offset
/// and the time of each. What the file lacks counts as compacted now, so it need not be durable.
/// Only the compactor updates it.
public final class CompactionTimes {
  private static final Logger LOG = LoggerFactory.getLogger(CompactionTimes.class);
  private static final String FILE = "compaction-times";

  /// Bounds the file: compactions within this fraction of `delete.retention.ms` are merged.
  private static final int INTERVALS = 16;

  private final Disk disk;
  private final Path file;
  private final List<Pass> passes = new ArrayList<>();
  private volatile Supplier<List<Integer>> replicas = List::of;
  private volatile Settled settled = new Settled(0, List.of());
  private long notedTo;
  private boolean isLoaded;

  private record Pass(long from, long endMs) {}

  private record Settled(long offset, List<Integer> replicas) {}

  public CompactionTimes(Disk disk, Path log) {
    this.disk = disk;
    this.file = log.resolve(FILE);
  }

  /// Restarts the expiry of all tombstones whenever `current` loses an id. That replica may have
  /// served old values until it left, and cannot be asked any more.
  public void watchReplicas(Supplier<List<Integer>> current) {
    replicas = current;
  }

  /// The offset up to which the log has been compacted for `delete.retention.ms` or longer, as of
  /// the last [#update]. Does not block.
  public long settledOffset() {
    Settled last = settled;
    return replicas.get().containsAll(last.replicas) ? last.offset : 0;
  }

  /// Call it before each compaction, and periodically. Returns whether there is news to [#write].
  public boolean update(long compactedTo, long nowMs, long retentionMs) {
    if (!isLoaded) {
      isLoaded = true;
      load();
    }
    List<Integer> current = replicas.get();
    boolean hasNews =
        compactedTo != notedTo || (compactedTo > 0 && !current.equals(settled.replicas));
    long from = current.containsAll(settled.replicas) ? notedTo : 0;
    if (from < compactedTo) {
      add(from, nowMs, Math.max(1, retentionMs / INTERVALS));
    }
    notedTo = compactedTo;
    // A clock that was ahead must not hold tombstones until its time has come.
    passes.replaceAll(each -> each.endMs > nowMs ? new Pass(each.from, nowMs) : each);
    passes.removeIf(each -> nowMs - each.endMs >= retentionMs);
    settled =
        new Settled(passes.stream().mapToLong(Pass::from).reduce(compactedTo, Math::min), current);
    return hasNews;
  }

  private void add(long from, long nowMs, long intervalMs) {
    long first = from;
    while (!passes.isEmpty() && passes.getLast().endMs / intervalMs >= nowMs / intervalMs) {
      first = Math.min(first, passes.removeLast().from);
    }
    passes.add(new Pass(first, nowMs));
  }

  public void write() throws IOException {
    List<Long> numbers = new ArrayList<>(List.of(notedTo, (long) settled.replicas.size()));
    settled.replicas.forEach(id -> numbers.add(id.longValue()));
    numbers.add((long) passes.size());
    passes.forEach(each -> numbers.addAll(List.of(each.from, each.endMs)));
    try {
      OffsetFile.writeAll(disk, file, numbers);
    } catch (DiskFullException e) {
      LOG.debug("no space for {}: after a restart, tombstones stay longer", file, e);
    }
  }

  private void load() {
    try {
      Iterator<Long> numbers = OffsetFile.readAll(disk, file).iterator();
      if (numbers.hasNext()) {
        long offset = numbers.next();
        List<Integer> ids = new ArrayList<>();
        for (long left = numbers.next(); left > 0; left--) {
          ids.add(numbers.next().intValue());
        }
        for (long left = numbers.next(); left > 0; left--) {
          passes.add(new Pass(numbers.next(), numbers.next()));
        }
        settled = new Settled(0, ids);
        notedTo = offset;
      }
    } catch (IOException | NoSuchElementException e) {
      LOG.info(
          "cannot read {}, so tombstones stay for another delete.retention.ms: {}",
          file,
          e.toString());
    }
  }
}

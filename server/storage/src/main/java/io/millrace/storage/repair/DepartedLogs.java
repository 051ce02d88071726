package io.millrace.storage.repair;

import io.millrace.host.Backoff;
import io.millrace.host.Disk;
import io.millrace.protocol.TopicPartition;
import io.millrace.storage.checkpoint.LostOffsets;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.log.LogHome;
import io.millrace.storage.producer.LogFiles;
import io.millrace.storage.segment.SegmentSalvage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directories of replicas that have moved to other brokers. Each is deleted only once its
/// leader has said which offsets it has lost, because it may hold the last copy of these.
final class DepartedLogs {
  private static final Logger LOG = LoggerFactory.getLogger(DepartedLogs.class);

  /// The file that keeps a start from deleting such a directory. It has the partition's name, which
  /// that of the directory may shorten.
  private static final String MARK = "departed";

  private final LogHome home;
  private final Disk disk;
  private final Backoff retries;
  private final Queue<Departed> waiting = new ConcurrentLinkedQueue<>();

  private record Departed(TopicPartition partition, Path directory, long deleteDelayMs) {}

  DepartedLogs(LogHome home) {
    this.home = home;
    this.disk = home.host().disk();
    this.retries =
        new Backoff(
            home.host().clock(),
            new Backoff.Log(LOG::debug, LOG::info, LOG::warn),
            "delete the replicas that have moved away",
            new Backoff.Pauses(LossReviews.INTERVAL, LossReviews.INTERVAL));
  }

  void add(TopicPartition partition, Path directory, long deleteDelayMs) {
    // Not forced: metadata changes wait for this, and the leader usually responds at once.
    try (Disk.File mark = disk.open(directory.resolve(MARK), Disk.OpenMode.CREATE_IF_MISSING)) {
      mark.write(StandardCharsets.UTF_8.encode(partition.toString()), 0);
    } catch (IOException e) {
      LOG.warn("A restart would delete {} without asking its leader: {}", directory, e.toString());
    }
    waiting.add(new Departed(partition, directory, deleteDelayMs));
  }

  /// Takes a directory that an earlier process had renamed for deletion.
  void addLeftOver(Path directory) {
    partitionOf(directory)
        .ifPresentOrElse(
            each -> waiting.add(new Departed(each, directory, 0)),
            () -> home.deletions().addDirectory(directory, 0));
  }

  /// Empty without a mark. If the mark is torn or unreadable, the directory's name has to do.
  private Optional<TopicPartition> partitionOf(Path directory) {
    String name = String.valueOf(directory.getFileName());
    Optional<TopicPartition> named = LogNames.departed(name, LogNames.DELETED_DIRECTORY);
    try {
      return SmallFile.readText(disk, directory.resolve(MARK))
          .flatMap(text -> LogNames.partition(text).or(() -> named));
    } catch (IOException e) {
      LOG.warn("Cannot read {}: {}", directory.resolve(MARK), e.toString());
      return named;
    }
  }

  void review(OtherReplicas others) throws InterruptedException {
    List<Departed> due = List.copyOf(waiting);
    if (due.isEmpty()) {
      return;
    }
    Map<TopicPartition, List<OffsetRange>> lost =
        others.lostAtLeaders(due.stream().map(Departed::partition).distinct().toList());
    String problem = null;
    for (Departed each : due) {
      List<OffsetRange> ranges = lost.get(each.partition);
      try {
        if (ranges == null) {
          problem = "no leader has confirmed that it has the records of " + each.partition;
        } else {
          keepLastCopies(each, ranges);
          if (!ranges.isEmpty()) {
            home.truncated().keepQuarantined(each.partition, each.directory);
          }
          disk.delete(each.directory.resolve(MARK));
          waiting.remove(each);
          home.deletions().addDirectory(each.directory, each.deleteDelayMs);
        }
      } catch (IOException e) {
        problem = each.directory + ": " + e.getMessage();
      }
    }
    if (problem == null) {
      retries.succeed();
    } else {
      var _ = retries.fail(problem);
    }
  }

  private void keepLastCopies(Departed log, List<OffsetRange> lostThere) throws IOException {
    if (lostThere.isEmpty()) {
      return;
    }
    List<OffsetRange> lostHere = LostOffsets.read(disk, log.directory).orElse(List.of());
    List<OffsetRange> wanted = LostOffsets.without(lostThere, lostHere);
    List<String> files = segmentsWith(wanted, log.directory);
    if (files.isEmpty()) {
      return;
    }
    // On a full disk, only this makes room for the new directory.
    for (String name : disk.list(log.directory)) {
      if (name.endsWith(LogNames.LOG)
          && !files.contains(name)
          && home.reserve().missingBytes() > 0) {
        disk.delete(log.directory.resolve(name));
      }
    }
    Path kept = home.truncated().keepFiles(log.partition, log.directory, files);
    LOG.error(
        "{} has moved away, but its leader has lost the offsets {}. This broker's segments with them are kept in {}. To restore them, see docs/durability.md#damaged-data",
        log.partition,
        LossReport.text(wanted),
        kept);
  }

  private List<String> segmentsWith(List<OffsetRange> wanted, Path directory) throws IOException {
    List<String> files = new ArrayList<>();
    List<Long> bases = List.copyOf(LogFiles.listed(disk, directory).segments());
    for (int i = 0; i < bases.size(); i++) {
      long base = bases.get(i);
      String name = LogNames.file(base, LogNames.LOG);
      if (overlaps(wanted, base, i + 1 < bases.size() ? bases.get(i + 1) : Long.MAX_VALUE)
          && overlaps(
              wanted, base, SegmentSalvage.of(disk, directory.resolve(name), base).endOffset())) {
        files.add(name);
      }
    }
    return files;
  }

  private static boolean overlaps(List<OffsetRange> ranges, long from, long to) {
    return ranges.stream().anyMatch(each -> !each.within(from, to).isEmpty());
  }
}

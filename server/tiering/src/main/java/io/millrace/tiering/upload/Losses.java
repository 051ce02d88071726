package io.millrace.tiering.upload;

import io.millrace.host.Deadline;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import io.millrace.protocol.Uuid;
import io.millrace.tiering.bucket.Damage;
import io.millrace.tiering.bucket.Inventory;
import io.millrace.tiering.bucket.StoreFailure;
import io.millrace.tiering.extent.ExtentReader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the extents of a broker's partitions that the store has lost: by listing the store from
/// time to time, by reading a few, and from the downloads that have failed. [RewritePlanner] writes
/// them again if it can. An operator may have the rest skipped.
public final class Losses {
  private static final Logger LOG = LoggerFactory.getLogger(Losses.class);

  /// The rounds between two checks, for each page that was listed.
  private static final int ROUNDS = 30;

  private static final int READS_PER_CHECK = 10;
  private static final int SKIPS_PER_COMMIT = 1_000;
  private static final Duration LONGEST_PAUSE = Duration.ofHours(6);

  private final UploadContext context;
  private volatile Map<Extent, String> missing = Map.of();
  private volatile Deadline next;
  private volatile int count;

  /// A partition of this broker by the metadata, even if its log is not open yet.
  private record Own(Topic topic, int index, int leaderEpoch, PartitionArchive archive) {
    String name() {
      return topic.name() + "-" + index;
    }
  }

  Losses(UploadContext context) {
    this.context = context;
    this.next = context.clock().deadlineIn(context.settings().interval().multipliedBy(ROUNDS));
  }

  /// The number of lost extents at the end of the last round.
  public int count() {
    return count;
  }

  /// Lists the store at once. Extents in a borrowed bucket that cannot be listed count as lost:
  /// that keeps their copies on disk, and lets the uploads go on.
  void checkNow() throws IOException, InterruptedException {
    Archive archive = context.archive();
    var _ = findMissing(archive::isBorrowed);
  }

  private List<Own> ownPartitions() {
    return partitions(partition -> partition.leader() == context.brokerId());
  }

  private List<Own> partitions(Predicate<Partition> isWanted) {
    ClusterImage image = context.catalog().committed();
    List<Own> own = new ArrayList<>();
    for (Topic topic : image.topics().all()) {
      image
          .archive()
          .of(topic.id())
          .forEach(
              (index, archive) -> {
                Partition partition = topic.partition(index);
                if (partition != null && isWanted.test(partition)) {
                  own.add(new Own(topic, index, partition.leaderEpoch(), archive));
                }
              });
    }
    return own;
  }

  private static List<Extent> extentsOf(List<Own> partitions) {
    return partitions.stream().flatMap(each -> each.archive.extents().stream()).toList();
  }

  /// Lists the store if that is due, which may take minutes. Returns when to look again.
  public Deadline check() throws InterruptedException {
    Duration interval = context.settings().interval();
    try {
      if (context.clock().isPast(next)) {
        next = context.clock().deadlineIn(interval.multipliedBy(ROUNDS));
        int pages = findMissing(_ -> false);
        Duration pause = interval.multipliedBy((long) pages * (missing.isEmpty() ? ROUNDS : 1));
        next = context.clock().deadlineIn(pause).earlier(context.clock().deadlineIn(LONGEST_PAUSE));
        readSome();
      }
      readFailuresAgain();
    } catch (IOException e) {
      LOG.info("The store is checked for lost objects later: {}", e.getMessage());
    }
    return context.clock().deadlineIn(interval);
  }

  /// Returns the number of pages. The catalog is read first, so all its objects were stored before
  /// the listing. An object that was swept meanwhile has left the catalog, so no extent reports it.
  ///
  /// @param mayBeGone the objects that count as missing if their listing fails
  private int findMissing(Predicate<StoredObject> mayBeGone)
      throws IOException, InterruptedException {
    Inventory inventory = new Inventory(context.buckets());
    Map<Extent, String> found = new HashMap<>();
    Map<Uuid, String> failures = new HashMap<>();
    // A follower keeps its copy of what is lost, since it may have to upload it as the next leader.
    for (Extent each : extentsOf(partitions(partition -> partition.isOn(context.brokerId())))) {
      String failure = failures.get(each.stored().archive());
      try {
        if (failure == null && !each.isSkipped()) {
          inventory.check(each).ifPresent(problem -> found.put(each, problem.message()));
        }
      } catch (IOException e) {
        if (!mayBeGone.test(each.stored())) {
          throw e;
        }
        failure = "its bucket cannot be listed: " + e.getMessage();
        failures.put(each.stored().archive(), failure);
      }
      if (failure != null && !each.isSkipped()) {
        found.put(each, failure);
      }
    }
    missing = found;
    return Math.max(1, inventory.pages());
  }

  /// A listed object may still be unreadable, as when its key was disabled.
  private void readSome() throws StoreFailure, InterruptedException {
    List<Extent> extents = extentsOf(ownPartitions());
    if (!extents.isEmpty()) {
      Extent extent = extents.get(context.host().entropy().nextInt(extents.size()));
      var _ = problemOf(() -> context.downloads().reader().index(extent));
    }
  }

  /// An operator may have put an object back that no client asks for.
  private void readFailuresAgain() throws StoreFailure, InterruptedException {
    ExtentReader reader = context.downloads().reader();
    if (reader.hasFaults()) {
      for (Extent each :
          context
              .archive()
              .allExtents()
              .filter(extent -> !extent.isSkipped() && reader.faultOf(extent).isPresent())
              .limit(READS_PER_CHECK)
              .toList()) {
        var _ = problemOf(() -> reader.readFaultAgain(each));
      }
    }
    Optional<Extent> refused = reader.refusal().map(ExtentReader.Refusal::extent);
    if (refused.isPresent()) {
      var _ = problemOf(() -> reader.index(refused.get()));
    }
  }

  private static Optional<String> problemOf(Damage.Download<?> download)
      throws StoreFailure, InterruptedException {
    try {
      download.run();
      return Optional.empty();
    } catch (StoreFailure e) {
      throw e;
    } catch (IOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /// Why an extent cannot be read; empty if nothing of that is known.
  Optional<String> of(Extent extent) {
    return Optional.ofNullable(missing.get(extent))
        .or(() -> context.downloads().reader().faultOf(extent));
  }

  /// The first offset of a partition, from `from` on, whose extent cannot be read.
  long firstLost(PartitionArchive archive, long from) {
    return (areKnown() ? archive.extents() : List.<Extent>of())
        .stream()
            .filter(each -> each.endOffset() > from && !each.isSkipped() && of(each).isPresent())
            .mapToLong(Extent::baseOffset)
            .findFirst()
            .orElse(Long.MAX_VALUE);
  }

  boolean areKnown() {
    return !missing.isEmpty() || context.downloads().reader().hasFaults();
  }

  /// Lets readers skip what is lost of this broker's partitions. Each extent is read once more
  /// first. Returns a line for each.
  ///
  /// @param topics empty for all
  public List<String> skip(Set<String> topics, boolean isDryRun)
      throws IOException, InterruptedException {
    if (!context.ownership().isInForce()) {
      throw new IOException("lost records can be skipped once all nodes are upgraded");
    }
    var _ = findMissing(_ -> false);
    List<String> lines = new ArrayList<>();
    for (Own own : ownPartitions()) {
      List<Long> lost = new ArrayList<>();
      for (Extent each :
          topics.isEmpty() || topics.contains(own.topic.name())
              ? own.archive.extents()
              : List.<Extent>of()) {
        Optional<String> problem =
            each.isSkipped() || of(each).isEmpty()
                ? Optional.empty()
                : problemOf(() -> readAll(each));
        if (problem.isPresent()) {
          lost.add(each.baseOffset());
          lines.add("%s, %s: %s".formatted(own.name(), own.archive.describe(each), problem.get()));
        }
      }
      for (int i = 0; i < lost.size() && !isDryRun; i += SKIPS_PER_COMMIT) {
        commitSkip(own, lost.subList(i, Math.min(lost.size(), i + SKIPS_PER_COMMIT)));
      }
    }
    lines.addAll(new LogLosses(context).giveUp(topics, isDryRun));
    if (!isDryRun) {
      lines.forEach(
          line ->
              LOG.warn("An operator has given up lost records, which readers now skip: {}", line));
    }
    return lines;
  }

  private boolean readAll(Extent extent) throws IOException, InterruptedException {
    context.downloads().reader().readAll(extent, _ -> {});
    return true;
  }

  private void commitSkip(Own own, List<Long> baseOffsets)
      throws IOException, InterruptedException {
    MetadataRecord change =
        PartitionArchiveRecord.builder()
            .topicId(own.topic.id())
            .partitionId(own.index)
            .leaderEpoch(own.leaderEpoch)
            .skipped(baseOffsets)
            .build();
    context.catalog().commit(context.clock(), List.of(change), false);
  }

  /// Returns a line for the operator about the extents that cannot be read; empty if there are
  /// none. Called by the task of the rounds.
  String describe() {
    String first = "";
    int all = 0;
    for (Own own : areKnown() ? ownPartitions() : List.<Own>of()) {
      for (Extent each : own.archive.extents()) {
        Optional<String> reason = of(each).filter(_ -> !each.isSkipped());
        if (reason.isPresent() && all++ == 0) {
          first =
              "the store has lost %s of %s: %s"
                  .formatted(own.archive.describe(each), own.name(), reason.get());
        }
      }
    }
    String line =
        first
            + (all > 1
                ? ". 'millrace backup verify --data' names %d more ranges".formatted(all - 1)
                : "")
            + ". What is still on disk is uploaded again. Put the other objects back, or give their records up with 'millrace backup skip-lost'";
    if (all > 0 && count == 0) {
      LOG.error("Records are missing: {}", line);
    }
    count = all;
    return all > 0
        ? line
        : context
            .downloads()
            .reader()
            .refusal()
            .map(each -> "records in the store cannot be read: " + each.message())
            .orElse("");
  }
}

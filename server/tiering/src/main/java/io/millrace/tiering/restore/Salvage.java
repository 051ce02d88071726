package io.millrace.tiering.restore;

import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.metadata.record.PartitionArchiveRecord.Hole;
import io.millrace.tiering.bucket.Inventory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The archive of one partition in a backup, with the extents that the store has lost. Those are
/// skipped, so that a small loss does not keep the rest from being restored.
final class Salvage {
  private final Backup backup;
  private final PartitionArchive original;
  private final Map<Long, String> problems = new TreeMap<>();
  private PartitionArchive archive;

  /// Work that reads an archive.
  interface Reading<T> {
    T run(PartitionArchive archive) throws IOException, InterruptedException;
  }

  /// Compares an archive with the listing of the store.
  Salvage(Backup backup, PartitionArchive original) throws IOException, InterruptedException {
    this.backup = backup;
    this.original = original;
    List<Extent> lost = new ArrayList<>();
    for (Extent extent : original.extents()) {
      Optional<Inventory.Problem> problem = backup.inventory().check(extent);
      problem.ifPresent(each -> problems.put(extent.baseOffset(), each.message()));
      // An archived object can be had again, so readers wait for it.
      problem.filter(each -> !each.isArchived()).ifPresent(_ -> lost.add(extent));
    }
    this.archive = original.skipping(lost);
  }

  PartitionArchive archive() {
    return archive;
  }

  /// Reads the archive, again and again while that finds another damaged extent.
  <T> T read(Reading<T> reading) throws IOException, InterruptedException {
    while (true) {
      try {
        return reading.run(archive);
      } catch (IOException e) {
        List<Extent> damaged = new ArrayList<>();
        for (Extent extent : archive.extents()) {

          Optional<String> fault = backup.downloads().reader().faultOf(extent);
          if (fault.isPresent()
              && !extent.isSkipped()
              && problems.putIfAbsent(extent.baseOffset(), fault.get()) == null) {
            damaged.add(extent);
          }
        }
        if (damaged.isEmpty()) {
          throw e;
        }
        archive = archive.skipping(damaged);
      }
    }
  }

  /// Reports what is missing of the records up to an offset.
  void report(String partition, long end, String consequence) {
    for (Extent extent : original.extents()) {
      extent.holes().stream()
          .filter(hole -> hole.fromOffset() < end && hole.toOffset() > original.start())
          .forEach(hole -> backup.findings().gap(describe(partition, hole)));
      String problem = problems.get(extent.baseOffset());
      String range = partition + ", " + original.describe(extent) + ": ";
      if (extent.baseOffset() <= end && extent.isSkipped()) {
        backup.findings().gap(range + "the cluster that was backed up had lost records there");
      } else if (extent.baseOffset() <= end && problem != null) {
        backup.findings().loss(range + problem + consequence);
      }
    }
  }

  private static String describe(String partition, Hole hole) {
    String text =
        "%s had lost records between offsets %d and %d before their upload"
            .formatted(partition, hole.fromOffset(), hole.toOffset() - 1);
    return hole.transactions().isEmpty()
        ? text
        : text
            + ". The transactions that begin at offsets %s were open there: they may lack records, or have another outcome than in other partitions"
                .formatted(hole.transactions());
  }
}

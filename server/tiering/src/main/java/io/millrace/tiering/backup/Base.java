package io.millrace.tiering.backup;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.archive.Archive;
import io.millrace.metadata.archive.PartitionArchive;
import io.millrace.metadata.record.ArchiveRecord;
import io.millrace.metadata.record.ArchiveWriterRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionArchiveRecord;
import io.millrace.metadata.record.PartitionArchiveRecord.Extent;
import io.millrace.protocol.Uuid;
import io.millrace.tiering.backup.ManifestFormat.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A whole manifest, from which later ones are described by their changes. So the size of a
/// manifest follows what has happened, and not the size of the catalog.
final class Base {
  private final Archive catalog;
  private final int size;

  /// The index of each record that is not the catalog's. Those of the catalog come last.
  private final Map<MetadataRecord, Integer> indexes = new HashMap<>();

  private final int catalogFrom;

  Base(Archive catalog, List<MetadataRecord> records) {
    this.catalog = catalog;
    this.size = records.size();
    int index = 0;
    for (; index < size && !isOfCatalog(records.get(index)); index++) {
      indexes.put(records.get(index), index);
    }
    this.catalogFrom = index;
  }

  private static boolean isOfCatalog(MetadataRecord record) {
    return record instanceof ArchiveRecord
        || record instanceof ArchiveWriterRecord
        || record instanceof PartitionArchiveRecord;
  }

  Archive catalog() {
    return catalog;
  }

  /// The steps whose records build an image.
  List<Step> stepsTo(ClusterImage image) {
    List<Step> steps = new ArrayList<>();
    for (MetadataRecord record :
        ManifestFormat.Content.of(image.withArchive(Archive.NONE)).records()) {
      Integer index = indexes.get(record);
      if (index == null) {
        steps.add(new Step.Own(record));
      } else if (!steps.isEmpty()
          && steps.getLast() instanceof Step.OfBase(int first, int count)
          && first + count == index) {
        steps.set(steps.size() - 1, new Step.OfBase(first, count + 1));
      } else {
        steps.add(new Step.OfBase(index, 1));
      }
    }
    steps.add(new Step.OfBase(catalogFrom, size - catalogFrom));
    changesTo(image.archive()).forEach(record -> steps.add(new Step.Own(record)));
    return steps;
  }

  private List<MetadataRecord> changesTo(Archive now) {
    List<MetadataRecord> changes = new ArrayList<>(now.writers().values());
    changes.add(now.state());
    catalog.topics().keySet().stream()
        .filter(id -> !now.topics().containsKey(id))
        .forEach(id -> changes.add(Archive.recordToDrop(id)));
    now.topics().forEach((id, partitions) -> addChanges(id, partitions, changes));
    return changes;
  }

  private void addChanges(
      Uuid topicId, Map<Integer, PartitionArchive> partitions, List<MetadataRecord> changes) {
    List<MetadataRecord> own = new ArrayList<>();
    boolean isReached = partitions.keySet().containsAll(catalog.of(topicId).keySet());
    for (Map.Entry<Integer, PartitionArchive> each : partitions.entrySet()) {
      PartitionArchive reached = catalog.of(topicId).get(each.getKey());
      if (!each.getValue().equals(reached)) {
        reached = catalog.of(topicId, each.getKey());
        for (PartitionArchiveRecord change :
            changes(topicId, each.getKey(), reached, each.getValue())) {
          own.add(change);
          reached = reached.after(change);
        }
        isReached &= reached.equals(each.getValue());
      }
    }
    // A partition that has gone back, as after an unclean election, is no sum of changes.
    if (!isReached) {
      own.clear();
      own.add(Archive.recordToDrop(topicId));
      partitions.forEach((index, each) -> own.addAll(each.toRecords(topicId, index)));
    }
    changes.addAll(own);
  }

  /// The new state without extents, and then each run of new extents.
  private static List<PartitionArchiveRecord> changes(
      Uuid topicId, int index, PartitionArchive before, PartitionArchive after) {
    List<PartitionArchiveRecord> changes = new ArrayList<>();
    changes.add(
        after.toRecords(topicId, index).getFirst().toBuilder()
            .extents(List.of())
            .completeMs(after.completeMs())
            .build());
    List<Extent> extents = after.extents();
    for (int from = 0, to; from < extents.size(); from = to + 1) {
      to = from;
      while (to < extents.size() && !has(before, extents.get(to))) {
        to++;
      }
      if (to > from) {
        changes.add(
            PartitionArchiveRecord.builder()
                .topicId(topicId)
                .partitionId(index)
                .extents(extents.subList(from, to))
                .build());
      }
    }
    return changes;
  }

  private static boolean has(PartitionArchive archive, Extent extent) {
    int index = archive.indexOf(extent.baseOffset());
    return index < archive.extents().size() && archive.extents().get(index).equals(extent);
  }
}

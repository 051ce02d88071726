package io.millrace.tiering.upload;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.record.ArchiveWriterRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionArchiveRecord.StoredObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Numbers the objects of a broker, and commits its changes. Each commit settles all earlier
/// numbers: such an object is in the catalog, or an orphan for good. So orphans are swept without a
/// clock. Used by one task.
final class Reports {
  private static final int CHANGES_PER_COMMIT = 5_000;

  private final UploadContext context;

  /// Follows the clock, so that metadata that were put back do not lead to the same names again.
  private long nextNumber;

  /// Whether the last commit may still take effect.
  private boolean isInDoubt;

  Reports(UploadContext context) {
    this.context = context;
    this.nextNumber = context.clock().wallMs() * 1_000;
  }

  /// Returns when the catalog shows all commits of this broker that will ever take effect. A plan
  /// from an older catalog would take records that local retention has deleted for expired, and
  /// replace the extents that have them.
  void settle() throws IOException, InterruptedException {
    if (isInDoubt) {
      report(_ -> {});
    }
  }

  /// The next object, without its size.
  StoredObject newObject(int partBytes) {
    ClusterImage image = context.catalog().committed();
    return StoredObject.builder()
        .archive(image.archive().state().id())
        .writer(context.catalog().brokerEpoch())
        .number(nextNumber++)
        .seenOffset(image.offset())
        .partBytes(partBytes)
        .createdMs(context.clock().wallMs())
        .build();
  }

  /// Commits the extents of a batch, which have to go together.
  void commit(List<MetadataRecord> changes) throws IOException, InterruptedException {
    if (!changes.isEmpty()) {
      send(changes, _ -> {});
    }
  }

  /// Commits any number of changes without objects.
  void commitAll(List<MetadataRecord> changes) throws IOException, InterruptedException {
    for (int i = 0; i < changes.size(); i += CHANGES_PER_COMMIT) {
      commit(changes.subList(i, Math.min(changes.size(), i + CHANGES_PER_COMMIT)));
    }
  }

  /// Changes what the cluster knows of this broker's rounds.
  void report(Consumer<ArchiveWriterRecord.Builder> news) throws IOException, InterruptedException {
    send(List.of(), news);
  }

  private void send(List<MetadataRecord> changes, Consumer<ArchiveWriterRecord.Builder> news)
      throws IOException, InterruptedException {
    ArchiveWriterRecord.Builder writer =
        context
            .archive()
            .writers()
            .getOrDefault(
                context.brokerId(),
                ArchiveWriterRecord.builder().brokerId(context.brokerId()).build())
            .toBuilder()
            .brokerEpoch(context.catalog().brokerEpoch())
            .nextNumber(++nextNumber);
    news.accept(writer);
    List<MetadataRecord> all = new ArrayList<>(changes);
    all.add(writer.build());
    isInDoubt = true;
    context.catalog().commit(context.clock(), all, false);
    isInDoubt = false;
  }
}

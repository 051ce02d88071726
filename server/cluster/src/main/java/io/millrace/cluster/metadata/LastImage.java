package io.millrace.cluster.metadata;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.log.MetadataLog;
import io.millrace.metadata.record.MetadataRecord;
import java.io.IOException;
import java.util.List;

/// Reads a metadata log to its end, to continue its content in another log.
final class LastImage implements MetadataLog.Follower {
  private ClusterImage image = ClusterImage.EMPTY;

  private LastImage() {}

  /// The final image of a log. Closes the log.
  static MetadataLog.Snapshot of(MetadataLog log) throws IOException {
    LastImage reader = new LastImage();
    try (log) {
      log.follow(reader);
    }
    return reader.snapshot();
  }

  @Override
  public void onSnapshot(long offset, int epoch, List<MetadataRecord> records) {
    image = ClusterImage.of(offset, epoch, records);
  }

  @Override
  public void onCommitted(long baseOffset, int epoch, List<MetadataRecord> records) {
    for (int i = 0; i < records.size(); i++) {
      image = image.apply(baseOffset + i, epoch, records.get(i));
    }
  }

  @Override
  public void onLeading(int epoch) {}

  @Override
  public void onNotLeading() {}

  @Override
  public MetadataLog.Snapshot snapshot() {
    return new MetadataLog.Snapshot(image.offset(), image.epoch(), image.toRecords());
  }
}

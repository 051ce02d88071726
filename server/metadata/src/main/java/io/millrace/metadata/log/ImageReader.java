package io.millrace.metadata.log;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.record.MetadataRecord;
import java.util.List;

/// Builds the image of a metadata log that is only read.
public final class ImageReader implements MetadataLog.Follower {
  private ClusterImage image = ClusterImage.EMPTY;

  /// The image after the records so far.
  public ClusterImage image() {
    return image;
  }

  @Override
  public void onSnapshot(long offset, int epoch, List<MetadataRecord> records) {
    image = ClusterImage.of(offset, epoch, records);
  }

  @Override
  public void onCommitted(long baseOffset, int epoch, List<MetadataRecord> records) {
    image = image.applyAll(epoch, records);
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

package io.millrace.broker;

import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.host.jdk.JdkHost;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.PartitionRecord;
import io.millrace.metadata.record.TopicRecord;
import io.millrace.protocol.Uuid;
import java.util.List;

/// Images of clusters for tests.
public final class ClusterImages {
  private ClusterImages() {}

  /// An image with a topic whose partitions are led by the brokers named, -1 for none.
  public static ClusterImage withTopic(ClusterImage image, String name, Integer... leaders) {
    Uuid id = new Uuid(7, image.offset() + 1);
    ClusterImage next = applied(image, TopicRecord.builder().name(name).topicId(id).build());
    for (int index = 0; index < leaders.length; index++) {
      next =
          applied(
              next,
              PartitionRecord.builder()
                  .topicId(id)
                  .partitionId(index)
                  .replicas(List.of(1, 2, 3))
                  .isr(List.of(1, 2, 3))
                  .leader(leaders[index])
                  .directories(List.of(Uuid.ZERO, Uuid.ZERO, Uuid.ZERO))
                  .build());
    }
    return next;
  }

  /// The metadata of a node that has received an image but not applied any.
  public static ClusterMetadata committed(CommittedMetadata source) {
    return new ClusterMetadata(source, new JdkHost((_, _) -> {}).clock());
  }

  private static ClusterImage applied(ClusterImage image, MetadataRecord record) {
    return image.apply(image.offset() + 1, 1, record);
  }
}

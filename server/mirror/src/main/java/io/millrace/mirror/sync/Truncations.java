package io.millrace.mirror.sync;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.mirror.MirrorState;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.metadata.record.MirroredTopicRecord.MirroredPartition;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.mirror.state.MirrorStore;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ProbeMirrorResponse.ProbedPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Ends the state [MirrorState#TRUNCATING]. Until all in-sync replicas have truncated, one that
/// becomes leader must still find the order to do so.
public record Truncations(MirrorServices services, String mirror) {
  /// Returns the record that begins the truncation of a topic, if it needs one, and leads to
  /// `next`.
  public static MirroredTopicRecord leadingTo(
      MirrorState next, MirroredTopicRecord topic, List<MirroredPartition> partitions) {
    boolean truncates = partitions.stream().anyMatch(each -> each.truncateTo() >= 0);
    return MirrorStore.in(
        truncates ? MirrorState.TRUNCATING : next,
        topic.toBuilder().partitions(partitions).nextState(next.code()).build());
  }

  /// Moves the topics on whose truncation is done. Throws if one is left.
  ///
  /// A log that is copied again has the same epochs as before, so a replica that is away would not
  /// notice the truncation. Therefore mirroring continues only when all are in sync.
  ///
  /// @param isFailover whether a failover follows, which does not wait for that
  public void finish(List<MirroredTopicRecord> topics, boolean isFailover)
      throws IOException, InterruptedException {
    if (topics.isEmpty()) {
      return;
    }
    ClusterImage image = services.image();
    Probe probe = Probe.of(services, mirror);
    List<MirroredTopicRecord> done = new ArrayList<>();
    List<TopicPartition> waiting = new ArrayList<>();
    for (MirroredTopicRecord topic : topics) {
      boolean resumes = topic.nextState() == MirrorState.MIRRORING.code();
      boolean needsAll = resumes && !isFailover;
      List<TopicPartition> own =
          MirrorStore.partitions(List.of(topic)).stream()
              .filter(name -> topic.partitions().get(name.partition()).truncateTo() >= 0)
              .filter(
                  name ->
                      !isAgreed(probe.partitions().get(name))
                          || (needsAll
                              && image.partition(name).filter(Partition::isFullyInSync).isEmpty()))
              .toList();
      waiting.addAll(own);
      if (own.isEmpty()) {
        done.add(
            topic.toBuilder()
                .state(resumes && isFailover ? MirrorState.FAILING_OVER.code() : topic.nextState())
                .partitions(
                    topic.partitions().stream()
                        .map(each -> each.toBuilder().truncateTo(-1).build())
                        .toList())
                .build());
      }
    }
    services.store().write(done);
    if (!waiting.isEmpty()) {
      throw new IOException(
          "the replicas of "
              + waiting.getFirst()
              + " have not truncated their logs yet. The cluster continues when all are in sync");
    }
  }

  private static boolean isAgreed(@Nullable ProbedPartition probed) {
    return probed != null && probed.isAgreed();
  }
}

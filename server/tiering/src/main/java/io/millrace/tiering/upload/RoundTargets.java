package io.millrace.tiering.upload;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.replication.LedPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The partitions that a broker leads at the start of a round.
///
/// @param includesAll whether they include all that the catalog holds this broker responsible for
record RoundTargets(List<Led> partitions, boolean includesAll) {
  record Led(LedPartition led, UploadTarget target) {}

  static RoundTargets find(UploadContext context, ClusterImage image, long nowMs) {
    ClusterImage opened = context.catalog().inForce();
    List<Led> partitions = new ArrayList<>();
    boolean includesAll = true;
    for (Topic topic : image.topics().all()) {
      TopicPolicy policy = null;
      for (Map.Entry<Integer, Partition> each : topic.partitions().entrySet()) {
        if (each.getValue().leader() != context.brokerId()) {
          continue;
        }
        policy = policy == null ? TopicPolicy.of(context, topic.name()) : policy;
        int index = each.getKey();
        int epoch = each.getValue().leaderEpoch();
        Optional<LedPartition> led =
            context
                .partitions()
                .find(topic.id(), index)
                .filter(found -> found.leaderEpoch() == epoch);
        boolean isCurrent = false;
        if (led.isPresent()) {
          UploadTarget target = UploadTarget.of(led.get(), policy, nowMs);
          partitions.add(new Led(led.get(), target));
          isCurrent = target.isCurrent();
        }
        boolean isNew =
            led.isEmpty()
                && opened.topic(topic.id()).map(known -> known.partition(index)).isEmpty();
        if (!isNew && !isCurrent && image.archive().of(topic.id(), index).coveredEpoch() == epoch) {
          includesAll = false;
        }
      }
    }
    return new RoundTargets(partitions, includesAll);
  }
}

package io.millrace.broker.shares;

import io.millrace.broker.metrics.Backlog;
import io.millrace.broker.metrics.Backlogs;
import io.millrace.broker.peer.PeerConnections;
import io.millrace.broker.replicas.PartitionLocator;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.StateResult;
import io.millrace.host.Clock;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.protocol.TopicPartition;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// The lag of share partitions: the offsets that are not finished (KIP-1226).
///
/// @param peers reaches the leaders of other partitions
public record ShareLag(
    PartitionLocator partitions, CommittedMetadata metadata, PeerConnections peers, Clock clock) {
  /// Returns the lag for each state with a start offset whose partition leader responds.
  public Map<SharePartitionKey, Long> of(Map<SharePartitionKey, StateResult> summaries)
      throws InterruptedException {
    ClusterImage image = metadata.committed();
    Map<SharePartitionKey, Backlogs.Position> positions = new TreeMap<>();
    summaries.forEach(
        (key, summary) ->
            image
                .topic(key.topicId())
                .filter(_ -> summary.startOffset() >= 0)
                .ifPresent(
                    topic ->
                        positions.put(
                            key,
                            new Backlogs.Position(
                                new TopicPartition(topic.name(), key.partition()),
                                Long.MAX_VALUE))));
    // Only leaders are asked, because a follower's high watermark may be behind the start offset.
    Map<Backlogs.Position, Backlog> ends =
        new Backlogs(key -> partitions.find(key).map(led -> led), metadata, peers, clock)
            .of(new LinkedHashSet<>(positions.values()));
    Map<SharePartitionKey, Long> lags = new TreeMap<>();
    positions.forEach(
        (key, position) -> {
          Backlog backlog = ends.get(position);
          StateResult summary = Objects.requireNonNull(summaries.get(key));
          if (backlog != null) {
            lags.put(
                key,
                Math.max(
                    0,
                    backlog.end()
                        - backlog.skipped()
                        - summary.startOffset()
                        - summary.finishedCount()));
          }
        });
    return lags;
  }
}

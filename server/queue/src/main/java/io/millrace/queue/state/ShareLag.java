package io.millrace.queue.state;

import io.millrace.broker.metrics.Backlog;
import io.millrace.broker.metrics.Backlogs;
import io.millrace.broker.replicas.PartitionLocator;
import io.millrace.cluster.peer.PeerConnections;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.StateResult;
import io.millrace.host.Clock;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.protocol.TopicPartition;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/// The lag of share partitions: the offsets that are not finished (KIP-1226).
///
/// @param peers reaches the leaders of other partitions
public record ShareLag(
    PartitionLocator partitions, CommittedMetadata metadata, PeerConnections peers, Clock clock) {
  /// Returns the lag for each state with a start offset whose partition leader responds.
  public Map<SharePartitionKey, Long> of(Map<SharePartitionKey, StateResult> summaries)
      throws InterruptedException {
    Map<SharePartitionKey, Long> lags = new TreeMap<>();
    backlogs(summaries, StateResult::startOffset)
        .forEach(
            (key, backlog) ->
                lags.put(key, lag(Objects.requireNonNull(summaries.get(key)), backlog)));
    return lags;
  }

  private static long lag(StateResult summary, Backlog backlog) {
    // The offsets that a restore has skipped are finished together, and outnumber all others.
    long withoutRecords = summary.finishedCount() < backlog.skipped() ? backlog.skipped() : 0;
    return Math.max(
        0, backlog.end() - summary.startOffset() - summary.finishedCount() - withoutRecords);
  }

  /// Returns the share partitions whose log no longer has their oldest unfinished record.
  List<SharePartitionKey> overtaken(Map<SharePartitionKey, StateResult> summaries)
      throws InterruptedException {
    // A position past the end reads no records.
    return backlogs(summaries, _ -> Long.MAX_VALUE).entrySet().stream()
        .filter(
            each ->
                Objects.requireNonNull(summaries.get(each.getKey())).startOffset()
                    < each.getValue().first())
        .map(Map.Entry::getKey)
        .toList();
  }

  private Map<SharePartitionKey, Backlog> backlogs(
      Map<SharePartitionKey, StateResult> summaries, ToLongFunction<StateResult> offset)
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
                                offset.applyAsLong(summary)))));
    // Only leaders are asked, because a follower's high watermark may be behind the start offset.
    Map<Backlogs.Position, Backlog> ends =
        new Backlogs(key -> partitions.find(key).map(led -> led), metadata, peers, clock)
            .of(new LinkedHashSet<>(positions.values()));
    Map<SharePartitionKey, Backlog> found = new TreeMap<>();
    positions.forEach(
        (key, position) ->
            Optional.ofNullable(ends.get(position)).ifPresent(backlog -> found.put(key, backlog)));
    return found;
  }
}

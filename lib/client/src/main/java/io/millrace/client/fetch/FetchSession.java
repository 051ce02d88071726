package io.millrace.client.fetch;

import io.millrace.client.cluster.ClusterView;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.internal.cluster.TopicIdentity;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchRequest.FetchPartition;
import io.millrace.protocol.message.FetchRequest.FetchTopic;
import io.millrace.protocol.message.FetchRequest.ForgottenTopic;
import io.millrace.protocol.message.FetchResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Remembers what a node knows of the partitions that are read from it, so that a request names
/// only what has changed (KIP-227).
final class FetchSession {
  private static final int FIRST_EPOCH = 0;

  private int id;
  private int epoch = FIRST_EPOCH;

  /// What each partition was last asked for.
  private final Map<TopicPartition, Asked> asked = new TreeMap<>();

  /// What the last request has named, because it was new or had changed.
  private List<Asked> named = List.of();

  private final Map<Uuid, String> names = new HashMap<>();

  /// @param leaderEpoch by which the leader notices that the client knows another one
  /// @param maxBytes how much may come with one answer
  private record Asked(
      PartitionFeed feed, PartitionFeed.Place place, int leaderEpoch, int maxBytes) {
    static Asked of(PartitionFeed feed, ClusterView cluster) {
      PartitionFeed.Place place = feed.place();
      TopicView topic = cluster.topic(feed.partition().topic());
      int leaderEpoch =
          topic == null || !topic.id().equals(place.topic()) || feed.preferredNode() >= 0
              ? -1
              : topic.partition(feed.partition().partition()).leaderEpoch();
      return new Asked(feed, place, leaderEpoch, feed.enough());
    }

    /// Whether the node knows all of it from a request before. Another reader of the partition has
    /// to hear of its own that the topic is there.
    boolean isKnownBy(@Nullable Asked before) {
      return before != null
          && before.feed.equals(feed)
          && before.leaderEpoch == leaderEpoch
          && before.maxBytes == maxBytes
          && before.place.equals(place);
    }

    boolean isOfSameTopic(@Nullable Asked other) {
      return other != null && other.place.topic().equals(place.topic());
    }

    TopicIdentity topic() {
      return new TopicIdentity(feed.partition().topic(), place.topic());
    }

    int index() {
      return feed.partition().partition();
    }
  }

  /// Adds to a request what is to be read.
  FetchRequest.Builder add(
      FetchRequest.Builder request, List<PartitionFeed> feeds, ClusterView cluster) {
    List<Asked> wanted = new ArrayList<>();
    Map<TopicPartition, Asked> now = new TreeMap<>();
    for (PartitionFeed feed : feeds) {
      TopicPartition partition = feed.partition();
      Asked each = Asked.of(feed, cluster);
      now.put(partition, each);
      if (epoch == FIRST_EPOCH || !each.isKnownBy(asked.get(partition))) {
        wanted.add(each);
      }
    }
    List<Asked> forgotten = new ArrayList<>();
    if (epoch != FIRST_EPOCH) {
      forgotten.addAll(asked.values());
      forgotten.removeIf(before -> before.isOfSameTopic(now.get(before.feed.partition())));
    }
    asked.clear();
    asked.putAll(now);
    named = wanted;
    return request
        .sessionId(id)
        .sessionEpoch(epoch)
        .topics(topics(wanted))
        .forgottenTopicsData(forgotten(forgotten));
  }

  private static FetchPartition partition(Asked asked) {
    return FetchPartition.builder()
        .partition(asked.index())
        .fetchOffset(asked.place.position())
        .currentLeaderEpoch(asked.leaderEpoch)
        .lastFetchedEpoch(asked.place.epoch())
        .partitionMaxBytes(asked.maxBytes)
        .build();
  }

  /// The partitions that the last request has named, and that still wait for its answer. For the
  /// caller to change.
  List<PartitionFeed> named() {
    List<PartitionFeed> feeds = new ArrayList<>();
    for (Asked each : named) {
      if (each.feed.place().equals(each.place)) {
        feeds.add(each.feed);
      }
    }
    return feeds;
  }

  /// Who asked for a partition; null if the answer is no longer of use, because the reader has gone
  /// on elsewhere or another one has begun.
  @Nullable PartitionFeed feed(TopicPartition partition) {
    Asked last = asked.get(partition);
    return last == null || last.feed.isClosed() || !last.feed.place().equals(last.place)
        ? null
        : last.feed;
  }

  private List<FetchTopic> topics(List<Asked> wanted) {
    wanted.forEach(each -> names.put(each.place.topic(), each.feed.partition().topic()));
    return ByTopic.list(
        wanted,
        Asked::topic,
        FetchSession::partition,
        (topic, partitions) ->
            FetchTopic.builder()
                .topic(topic.name())
                .topicId(topic.id())
                .partitions(partitions)
                .build());
  }

  private static List<ForgottenTopic> forgotten(List<Asked> forgotten) {
    return ByTopic.list(
        forgotten,
        Asked::topic,
        Asked::index,
        (topic, partitions) ->
            ForgottenTopic.builder()
                .topic(topic.name())
                .topicId(topic.id())
                .partitions(partitions)
                .build());
  }

  /// The name of a topic in an answer.
  String name(FetchResponse.FetchableTopicResponse topic) {
    return topic.topic().isEmpty() ? names.getOrDefault(topic.topicId(), "") : topic.topic();
  }

  /// Takes note of an answer. Returns false if the node has lost the session: all is named again
  /// with the next request.
  boolean accept(FetchResponse response) {
    if (response.errorCode() != ErrorCode.NONE.code()) {
      reset();
      return false;
    }
    id = response.sessionId();
    epoch = id == 0 ? FIRST_EPOCH : epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    return true;
  }

  /// Begins a new session.
  void reset() {
    id = 0;
    epoch = FIRST_EPOCH;
  }
}

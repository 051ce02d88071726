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

/// The client's side of an incremental fetch session (KIP-227). Tracks what the broker already
/// knows, so that a request lists only the partitions that have changed.
final class FetchSession {
  private static final int FIRST_EPOCH = 0;

  private int id;
  private int epoch = FIRST_EPOCH;

  /// The last fetch parameters of each partition.
  private final Map<TopicPartition, Requested> asked = new TreeMap<>();

  /// The new or changed partitions that the last request listed.
  private List<Requested> named = List.of();

  private final Map<Uuid, String> names = new HashMap<>();

  /// @param leaderEpoch lets the leader detect that the client's metadata differs from its own
  /// @param maxBytes the partition's size limit for one response
  private record Requested(
      PartitionFeed feed,
      PartitionFeed.FetchPosition fetchPosition,
      int leaderEpoch,
      int maxBytes) {
    static Requested of(PartitionFeed feed, ClusterView cluster) {
      PartitionFeed.FetchPosition fetchPosition = feed.fetchPosition();
      TopicView topic = cluster.topic(feed.partition().topic());
      int leaderEpoch;
      if (topic == null || !topic.id().equals(fetchPosition.topic())) {
        // The id may be back under another name. An undelete raises the epoch, so 0 is fenced.
        leaderEpoch = 0;
      } else {
        leaderEpoch =
            feed.preferredNode() >= 0
                ? -1
                : topic.partition(feed.partition().partition()).leaderEpoch();
      }
      return new Requested(feed, fetchPosition, leaderEpoch, feed.maxFetchBytes());
    }

    /// Whether an earlier request already gave the broker these parameters. A new feed for the same
    /// partition is always listed, because it needs its own confirmation that the topic exists.
    boolean isKnownBy(@Nullable Requested before) {
      return before != null
          && before.feed.equals(feed)
          && before.leaderEpoch == leaderEpoch
          && before.maxBytes == maxBytes
          && before.fetchPosition.equals(fetchPosition);
    }

    boolean isOfSameTopic(@Nullable Requested other) {
      return other != null && other.fetchPosition.topic().equals(fetchPosition.topic());
    }

    TopicIdentity topic() {
      return new TopicIdentity(feed.partition().topic(), fetchPosition.topic());
    }

    int index() {
      return feed.partition().partition();
    }
  }

  /// Adds the session and the partitions to a request.
  FetchRequest.Builder add(
      FetchRequest.Builder request, List<PartitionFeed> feeds, ClusterView cluster) {
    List<Requested> wanted = new ArrayList<>();
    Map<TopicPartition, Requested> now = new TreeMap<>();
    List<Requested> all = feeds.stream().map(feed -> Requested.of(feed, cluster)).toList();
    if (all.stream().anyMatch(this::isRenamed)) {
      // The request would both list and forget the id.
      reset();
    }
    for (Requested each : all) {
      TopicPartition partition = each.feed.partition();
      now.put(partition, each);
      if (epoch == FIRST_EPOCH || !each.isKnownBy(asked.get(partition))) {
        wanted.add(each);
      }
    }
    List<Requested> forgotten = new ArrayList<>();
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

  /// Whether the session has the feed's topic under another name, as after an undelete.
  private boolean isRenamed(Requested requested) {
    Uuid topic = requested.fetchPosition.topic();
    String name = requested.feed.partition().topic();
    return !topic.isZero() && !names.getOrDefault(topic, name).equals(name);
  }

  private static FetchPartition partition(Requested asked) {
    return FetchPartition.builder()
        .partition(asked.index())
        .fetchOffset(asked.fetchPosition.position())
        .currentLeaderEpoch(asked.leaderEpoch)
        .lastFetchedEpoch(asked.fetchPosition.epoch())
        .partitionMaxBytes(asked.maxBytes)
        .build();
  }

  /// Returns a mutable list of the feeds that the last request listed and whose position has not
  /// changed since.
  List<PartitionFeed> named() {
    List<PartitionFeed> feeds = new ArrayList<>();
    for (Requested each : named) {
      if (each.feed.fetchPosition().equals(each.fetchPosition)) {
        feeds.add(each.feed);
      }
    }
    return feeds;
  }

  /// Returns the feed that requested a partition, or null if the response is obsolete because the
  /// feed has moved or was replaced.
  @Nullable PartitionFeed feed(TopicPartition partition) {
    Requested last = asked.get(partition);
    return last == null
            || last.feed.isClosed()
            || !last.feed.fetchPosition().equals(last.fetchPosition)
        ? null
        : last.feed;
  }

  private List<FetchTopic> topics(List<Requested> wanted) {
    wanted.forEach(each -> names.put(each.fetchPosition.topic(), each.feed.partition().topic()));
    return ByTopic.list(
        wanted,
        Requested::topic,
        FetchSession::partition,
        (topic, partitions) ->
            FetchTopic.builder()
                .topic(topic.name())
                .topicId(topic.id())
                .partitions(partitions)
                .build());
  }

  private static List<ForgottenTopic> forgotten(List<Requested> forgotten) {
    return ByTopic.list(
        forgotten,
        Requested::topic,
        Requested::index,
        (topic, partitions) ->
            ForgottenTopic.builder()
                .topic(topic.name())
                .topicId(topic.id())
                .partitions(partitions)
                .build());
  }

  /// Returns the name of a topic in a response.
  String name(FetchResponse.FetchableTopicResponse topic) {
    return topic.topic().isEmpty() ? names.getOrDefault(topic.topicId(), "") : topic.topic();
  }

  /// Updates the session from a response. Returns false if the broker has lost the session; the
  /// next request is then a full fetch.
  boolean accept(FetchResponse response) {
    if (response.errorCode() != ErrorCode.NONE.code()) {
      reset();
      return false;
    }
    id = response.sessionId();
    epoch = id == 0 ? FIRST_EPOCH : epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    return true;
  }

  /// Starts a new session.
  void reset() {
    id = 0;
    epoch = FIRST_EPOCH;
  }
}

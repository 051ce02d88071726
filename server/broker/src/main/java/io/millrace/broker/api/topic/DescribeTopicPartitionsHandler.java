package io.millrace.broker.api.topic;

import io.millrace.broker.api.AuthorizedOperations;
import io.millrace.broker.api.Leaders;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.metadata.TopicNames;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeTopicPartitionsRequest;
import io.millrace.protocol.message.DescribeTopicPartitionsResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Describes the partitions of topics in pages (KIP-966). A page begins with the partition in the
/// cursor, continues in the order of names and indexes, and ends with a cursor for the next page.
/// Its size is limited by the client and by `max.request.partition.size.limit`. A leaderless or
/// under-replicated partition carries the time when it became so.
public final class DescribeTopicPartitionsHandler
    implements ApiHandler<DescribeTopicPartitionsRequest> {
  private final ClusterMetadata metadata;
  private final int maxPartitions;

  /// `maxPartitions`: the limit for one response.
  public DescribeTopicPartitionsHandler(ClusterMetadata metadata, int maxPartitions) {
    this.metadata = metadata;
    this.maxPartitions = maxPartitions;
  }

  @Override
  public ApiKey api() {
    return ApiKey.DESCRIBE_TOPIC_PARTITIONS;
  }

  @Override
  public Reply handle(DescribeTopicPartitionsRequest request, RequestContext context) {
    if (request.cursor() != null && request.cursor().partitionIndex() < 0) {
      return new Reply.Close("its cursor names partition " + request.cursor().partitionIndex());
    }
    int room = Math.clamp(request.responsePartitionLimit(), 1, maxPartitions);
    return new Reply.Now(new Page(metadata.committed(), context, request, room).fill());
  }

  /// A page that is being filled.
  private static final class Page {
    private final ClusterImage image;
    private final String listener;
    private final Predicate<String> sees;
    private final DescribeTopicPartitionsRequest request;
    private final List<DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic>
        topics = new ArrayList<>();
    private int room;

    Page(
        ClusterImage image,
        RequestContext context,
        DescribeTopicPartitionsRequest request,
        int room) {
      this.image = image;
      this.listener = context.listener();
      this.sees = context.sees();
      this.request = request;
      this.room = room;
    }

    DescribeTopicPartitionsResponse fill() {
      String firstTopic = request.cursor() == null ? "" : request.cursor().topicName();
      int firstIndex = request.cursor() == null ? 0 : request.cursor().partitionIndex();
      for (String name : names()) {
        // A hidden topic uses no space in the page and is never the cursor: either would reveal it.
        if (name.compareTo(firstTopic) < 0 || !sees.test(name)) {
          continue;
        }
        if (room == 0) {
          return response(cursor(name, 0));
        }
        int from = name.equals(firstTopic) ? firstIndex : 0;
        Optional<Integer> next = describe(name, from);
        if (next.isPresent()) {
          return response(cursor(name, next.get()));
        }
      }
      return response(null);
    }

    private Collection<String> names() {
      if (request.topics().isEmpty()) {
        return image.topics().names();
      }
      TreeSet<String> names = new TreeSet<>();
      request.topics().forEach(topic -> names.add(topic.name()));
      return names;
    }

    /// Adds a topic, starting at a partition. Returns the index of the first partition that does
    /// not fit, if any.
    private Optional<Integer> describe(String name, int from) {
      Optional<Topic> topic = image.topic(name);
      if (topic.isEmpty()) {
        topics.add(
            DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic.builder()
                .name(name)
                .errorCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code())
                .topicAuthorizedOperations(AuthorizedOperations.onTopic(true))
                .build());
        return Optional.empty();
      }
      Optional<Integer> next = Optional.empty();
      List<DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponsePartition> partitions =
          new ArrayList<>();
      for (Map.Entry<Integer, Partition> entry : topic.get().partitions().entrySet()) {
        if (entry.getKey() < from) {
          continue;
        }
        if (room == 0) {
          next = Optional.of(entry.getKey());
          break;
        }
        partitions.add(describe(entry.getKey(), entry.getValue()));
        room--;
      }
      topics.add(
          DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic.builder()
              .name(name)
              .topicId(topic.get().id())
              .isInternal(TopicNames.isInternal(name))
              .partitions(partitions)
              .topicAuthorizedOperations(AuthorizedOperations.onTopic(true))
              .build());
      return next;
    }

    private DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponsePartition describe(
        int index, Partition partition) {
      ErrorCode error = Leaders.error(image, partition, listener);
      return DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponsePartition.builder()
          .partitionIndex(index)
          .errorCode(error.code())
          .leaderId(Leaders.leaderFor(partition, error))
          .leaderEpoch(partition.leaderEpoch())
          .replicaNodes(partition.replicas())
          .isrNodes(partition.isr())
          .eligibleLeaderReplicas(partition.elr())
          .lastKnownElr(partition.lastKnownElr())
          .offlineReplicas(Leaders.offline(image, partition, listener))
          .sinceMs(partition.impairedSinceMs())
          .build();
    }

    private static DescribeTopicPartitionsResponse.Cursor cursor(String topic, int index) {
      return DescribeTopicPartitionsResponse.Cursor.builder()
          .topicName(topic)
          .partitionIndex(index)
          .build();
    }

    private DescribeTopicPartitionsResponse response(
        DescribeTopicPartitionsResponse.@Nullable Cursor next) {
      return DescribeTopicPartitionsResponse.builder().topics(topics).nextCursor(next).build();
    }
  }
}

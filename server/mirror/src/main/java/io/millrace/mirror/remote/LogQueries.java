package io.millrace.mirror.remote;

import io.millrace.protocol.ByTopic;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchRequest.FetchPartition;
import io.millrace.protocol.message.FetchRequest.FetchTopic;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.FetchResponse.PartitionData;
import io.millrace.protocol.message.ListOffsetsRequest;
import io.millrace.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.millrace.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.millrace.protocol.message.ListOffsetsResponse;
import io.millrace.protocol.message.MetadataResponse.MetadataResponsePartition;
import io.millrace.protocol.message.OffsetForLeaderEpochRequest;
import io.millrace.protocol.message.OffsetForLeaderEpochRequest.OffsetForLeaderPartition;
import io.millrace.protocol.message.OffsetForLeaderEpochRequest.OffsetForLeaderTopic;
import io.millrace.protocol.message.OffsetForLeaderEpochResponse;
import io.millrace.storage.segment.EpochEndOffset;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Asks the leaders of a cluster about their logs.
public record LogQueries(Brokers cluster) {
  private static final long LATEST = -1;
  private static final long EARLIEST = -2;
  private static final int MAX_THROTTLED = 30;
  private static final int FETCH_BYTES = 4 << 20;

  /// The version that has tagged fields, and still names topics.
  private static final int TAGGED_FETCH = 12;

  private record Fetched(ByteBuffer batches, long highWatermark) {}

  /// The high watermarks.
  public SortedMap<TopicPartition, Long> ends(Collection<TopicPartition> partitions)
      throws IOException, InterruptedException {
    return offsets(partitions, LATEST);
  }

  public SortedMap<TopicPartition, Long> starts(Collection<TopicPartition> partitions)
      throws IOException, InterruptedException {
    return offsets(partitions, EARLIEST);
  }

  /// Returns a partition that has a record with this timestamp or a later one.
  public Optional<TopicPartition> anyWrittenSince(
      Collection<TopicPartition> partitions, long timeMs) throws IOException, InterruptedException {
    return offsets(partitions, timeMs).entrySet().stream()
        .filter(each -> each.getValue() >= 0)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  public long end(TopicPartition partition) throws IOException, InterruptedException {
    return ends(List.of(partition)).firstEntry().getValue();
  }

  public long start(TopicPartition partition) throws IOException, InterruptedException {
    return starts(List.of(partition)).firstEntry().getValue();
  }

  private SortedMap<TopicPartition, Long> offsets(
      Collection<TopicPartition> partitions, long timestamp)
      throws IOException, InterruptedException {
    ClusterView view = cluster.view();
    Map<Integer, Map<TopicPartition, ListOffsetsPartition>> byLeader = new TreeMap<>();
    for (TopicPartition name : partitions) {
      MetadataResponsePartition led = view.led(name);
      byLeader
          .computeIfAbsent(led.leaderId(), _ -> new TreeMap<>())
          .put(
              name,
              ListOffsetsPartition.builder()
                  .partitionIndex(name.partition())
                  .currentLeaderEpoch(led.leaderEpoch())
                  .timestamp(timestamp)
                  .build());
    }
    SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
    for (var leader : byLeader.entrySet()) {
      List<ListOffsetsTopic> topics =
          ByTopic.list(
              leader.getValue().entrySet(),
              each -> each.getKey().topic(),
              Map.Entry::getValue,
              (name, asked) -> ListOffsetsTopic.builder().name(name).partitions(asked).build());
      var request = ListOffsetsRequest.builder().replicaId(-1).topics(topics).build();
      for (var topic :
          cluster
              .call(leader.getKey(), ApiKey.LIST_OFFSETS, 7, request, ListOffsetsResponse.class)
              .topics()) {
        for (var partition : topic.partitions()) {
          TopicPartition name = new TopicPartition(topic.name(), partition.partitionIndex());
          cluster.check(partition.errorCode(), name);
          offsets.put(name, partition.offset());
        }
      }
    }
    for (TopicPartition name : partitions) {
      if (timestamp < 0 && offsets.getOrDefault(name, -1L) < 0) {
        throw new IOException(cluster + " reports no offset of " + name);
      }
    }
    return offsets;
  }

  /// The largest epoch at or below `epoch`, and where it ends. Both are -1 if the leader cannot
  /// tell.
  public EpochEndOffset endOfEpoch(TopicPartition name, int epoch)
      throws IOException, InterruptedException {
    MetadataResponsePartition led = cluster.view().led(name);
    if (epoch < 0 || led.leaderEpoch() < 0) {
      return EpochEndOffset.UNKNOWN;
    }
    var partition =
        OffsetForLeaderPartition.builder()
            .partition(name.partition())
            .currentLeaderEpoch(led.leaderEpoch())
            .leaderEpoch(Math.min(epoch, led.leaderEpoch()));
    var topic =
        OffsetForLeaderTopic.builder().topic(name.topic()).partitions(List.of(partition.build()));
    var request =
        OffsetForLeaderEpochRequest.builder().replicaId(-1).topics(List.of(topic.build())).build();
    var end =
        cluster
            .call(
                led.leaderId(),
                ApiKey.OFFSET_FOR_LEADER_EPOCH,
                4,
                request,
                OffsetForLeaderEpochResponse.class)
            .topics()
            .getFirst()
            .partitions()
            .getFirst();
    cluster.check(end.errorCode(), name);
    return new EpochEndOffset(end.leaderEpoch(), end.endOffset());
  }

  /// The leader epoch in which the offset before `end` was assigned; -1 if the leader cannot tell.
  public int epochBefore(TopicPartition name, long end) throws IOException, InterruptedException {
    int epoch = cluster.view().led(name).leaderEpoch();
    while (true) {
      EpochEndOffset earlier = endOfEpoch(name, epoch - 1);
      if (earlier.endOffset() < end) {
        return epoch;
      }
      epoch = Math.min(epoch - 1, earlier.leaderEpoch());
    }
  }

  /// Returns the high watermark if no batch is left from `offset` to there, otherwise -1. It asks
  /// for this partition alone and waits, because a response may also be empty for lack of room or
  /// time.
  public long endWithoutBatches(TopicPartition name, long offset)
      throws IOException, InterruptedException {
    // Millrace keeps its last batch, and sends nothing only while it waits for its object store.
    if (cluster.version(cluster.view().led(name).leaderId(), ApiKey.DESCRIBE_MIRRORS, 0) >= 0) {
      return -1;
    }
    Fetched fetched = tryRead(name, offset, FETCH_BYTES);
    return fetched == null || fetched.batches.hasRemaining() ? -1 : fetched.highWatermark;
  }

  /// Reads some batches from `offset` on. The last one may be incomplete.
  public ByteBuffer read(TopicPartition name, long offset)
      throws IOException, InterruptedException {
    // A broker that throttles delays the next request, and a smaller one fits the quota sooner.
    for (int attempt = 0; attempt < MAX_THROTTLED; attempt++) {
      Fetched fetched = tryRead(name, offset, Math.max(1, FETCH_BYTES >> attempt));
      if (fetched != null) {
        return fetched.batches;
      }
    }
    throw new IOException(
        "a quota of %s holds back %s. Raise it, or try again later".formatted(cluster, name));
  }

  /// Returns null if the response is throttled.
  private @Nullable Fetched tryRead(TopicPartition name, long offset, int maxBytes)
      throws IOException, InterruptedException {
    var partition =
        FetchPartition.builder()
            .partition(name.partition())
            .fetchOffset(offset)
            .partitionMaxBytes(maxBytes);
    var topic = FetchTopic.builder().topic(name.topic()).partitions(List.of(partition.build()));
    int leader = cluster.view().led(name).leaderId();
    var request =
        FetchRequest.builder()
            .emptyBatches(
                cluster.version(leader, ApiKey.FETCH, TAGGED_FETCH) == TAGGED_FETCH ? 1 : -1)
            .maxWaitMs((int) Brokers.TIMEOUT.toMillis() / 2)
            .minBytes(1)
            .topics(List.of(topic.build()))
            .build();
    try (FetchResponse response =
        cluster.call(leader, ApiKey.FETCH, TAGGED_FETCH, request, FetchResponse.class)) {
      cluster.check(response.errorCode(), name);
      // A response that a quota has throttled has no topics.
      if (response.responses().isEmpty()) {
        return null;
      }
      PartitionData data = response.responses().getFirst().partitions().getFirst();
      cluster.check(data.errorCode(), name);
      ByteBuffer batches = bytes(data.records());
      return response.throttleTimeMs() > 0 && !batches.hasRemaining()
          ? null
          : new Fetched(batches, data.highWatermark());
    }
  }

  /// The bytes of records. Those of this broker are still in their file.
  public static ByteBuffer bytes(@Nullable RecordData records) throws IOException {
    if (records instanceof LogSlice slice && slice.sizeInBytes() > 0) {
      ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
      for (LogSlice.Range range : slice.ranges()) {
        slice.file().read(bytes.limit(bytes.position() + range.sizeInBytes()), range.position());
      }
      return bytes.flip();
    }
    return records instanceof RecordData.Buffer(ByteBuffer bytes) ? bytes : ByteBuffer.allocate(0);
  }
}

package io.millrace.broker.api.record;

import io.millrace.broker.replicas.PartitionLocator;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ListOffsetsRequest;
import io.millrace.protocol.message.ListOffsetsResponse;
import io.millrace.replication.HostedPartition;
import io.millrace.replication.IsolationLevel;
import io.millrace.replication.LedPartition;
import io.millrace.replication.PartitionKey;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.Read;
import io.millrace.storage.log.RemoteLog;
import io.millrace.storage.segment.TimestampAndOffset;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks up offsets by timestamp. Negative timestamps select special offsets, such as the earliest
/// or the latest.
///
/// Versions: 1 is the oldest; 2 adds isolation levels; 4 leader epochs; 5 OFFSET_NOT_AVAILABLE
/// (KIP-207); 7 the offset of the largest timestamp (KIP-734); 8 the earliest local offset
/// (KIP-405); 9 the latest tiered one (KIP-1005); 10 a timeout; 11 the earliest offset still to be
/// tiered (KIP-1023).
public final class ListOffsetsHandler implements ApiHandler<ListOffsetsRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(ListOffsetsHandler.class);

  private static final long LATEST = -1;
  private static final long EARLIEST = -2;
  private static final long MAX_TIMESTAMP = -3;
  private static final long EARLIEST_LOCAL = -4;
  private static final long LATEST_TIERED = -5;
  private static final long EARLIEST_PENDING_UPLOAD = -6;

  private static final short FIRST_VERSION_WITH_NOT_AVAILABLE = 5;

  /// The result if no offset matches.
  private static final TimestampAndOffset NONE = new TimestampAndOffset(-1, -1, -1);

  private static final int CONSUMER = -1;

  /// The replica id of a tool that looks at the log of one replica, leader or follower.
  private static final int DEBUGGING_CONSUMER = -2;

  private final PartitionLocator partitions;

  private final Clock clock;
  private final Duration defaultTimeout;

  /// @param defaultTimeout how long a request without a timeout waits for the object store
  public ListOffsetsHandler(PartitionLocator partitions, Clock clock, Duration defaultTimeout) {
    this.partitions = partitions;
    this.clock = clock;
    this.defaultTimeout = defaultTimeout;
  }

  @Override
  public ApiKey api() {
    return ApiKey.LIST_OFFSETS;
  }

  @Override
  public Reply handle(ListOffsetsRequest request, RequestContext context)
      throws InterruptedException {
    List<Read.Pending<?>> pending = new ArrayList<>();
    ListOffsetsResponse response = answer(request, context.version(), pending);
    if (pending.isEmpty()) {
      return new Reply.Now(response);
    }
    Deadline deadline =
        clock.deadlineIn(
            request.timeoutMs() > 0 ? Duration.ofMillis(request.timeoutMs()) : defaultTimeout);
    return new Reply.Later(() -> await(request, context.version(), deadline));
  }

  /// Repeats the look-ups while their downloads go on, all at the same time.
  private ListOffsetsResponse await(ListOffsetsRequest request, short version, Deadline deadline)
      throws InterruptedException {
    while (true) {
      List<Read.Pending<?>> pending = new ArrayList<>();
      ListOffsetsResponse response = answer(request, version, pending);
      if (pending.isEmpty() || clock.isPast(deadline)) {
        return response;
      }
      pending.getLast().await(clock, deadline);
    }
  }

  /// @param pending receives the reasons of the partitions that are answered with a timeout
  private ListOffsetsResponse answer(
      ListOffsetsRequest request, short version, List<Read.Pending<?>> pending)
      throws InterruptedException {
    Set<PartitionKey> duplicates = duplicates(request);
    List<ListOffsetsResponse.ListOffsetsTopicResponse> topics = new ArrayList<>();
    for (ListOffsetsRequest.ListOffsetsTopic topic : request.topics()) {
      List<ListOffsetsResponse.ListOffsetsPartitionResponse> found = new ArrayList<>();
      for (ListOffsetsRequest.ListOffsetsPartition partition : topic.partitions()) {
        PartitionKey key = PartitionKey.byName(topic.name(), partition.partitionIndex());
        found.add(
            duplicates.contains(key)
                ? failed(partition, ErrorCode.INVALID_REQUEST)
                : find(key, partition, request, version, pending));
      }
      topics.add(
          ListOffsetsResponse.ListOffsetsTopicResponse.builder()
              .name(topic.name())
              .partitions(found)
              .build());
    }
    return ListOffsetsResponse.builder().topics(topics).build();
  }

  private static Set<PartitionKey> duplicates(ListOffsetsRequest request) {
    Set<PartitionKey> seen = new HashSet<>();
    Set<PartitionKey> duplicates = new HashSet<>();
    for (ListOffsetsRequest.ListOffsetsTopic topic : request.topics()) {
      for (ListOffsetsRequest.ListOffsetsPartition partition : topic.partitions()) {
        PartitionKey key = PartitionKey.byName(topic.name(), partition.partitionIndex());
        if (!seen.add(key)) {
          duplicates.add(key);
        }
      }
    }
    return duplicates;
  }

  private ListOffsetsResponse.ListOffsetsPartitionResponse find(
      PartitionKey key,
      ListOffsetsRequest.ListOffsetsPartition wanted,
      ListOffsetsRequest request,
      short version,
      List<Read.Pending<?>> pending)
      throws InterruptedException {
    Optional<? extends HostedPartition> found =
        request.replicaId() == DEBUGGING_CONSUMER
            ? partitions.findHosted(key)
            : partitions.find(key);
    if (found.isEmpty()) {
      return failed(wanted, partitions.whyMissing(key));
    }
    HostedPartition partition = found.get();
    ErrorCode epochError = partition.checkLeaderEpoch(wanted.currentLeaderEpoch());
    if (epochError != ErrorCode.NONE) {
      return failed(wanted, epochError);
    }
    if (!isKnown(wanted.timestamp(), version)) {
      return failed(wanted, ErrorCode.UNSUPPORTED_VERSION);
    }
    boolean isConsumer = request.replicaId() == CONSUMER;
    boolean isCertain =
        !isConsumer || !(partition instanceof LedPartition led) || led.confirmHighWatermark();
    if (wanted.timestamp() == LATEST && !isCertain) {
      return failed(wanted, notAvailable(version));
    }
    long end =
        isConsumer
            ? partition.readableEnd(IsolationLevel.forId(request.isolationLevel()))
            : partition.log().logEndOffset();
    return find(partition, wanted, end, isCertain, version, pending);
  }

  private static ListOffsetsResponse.ListOffsetsPartitionResponse find(
      HostedPartition partition,
      ListOffsetsRequest.ListOffsetsPartition wanted,
      long end,
      boolean isCertain,
      short version,
      List<Read.Pending<?>> pending) {
    try {
      return switch (find(partition.log(), wanted.timestamp(), end)) {
        case Read.Pending<TimestampAndOffset> download -> {
          pending.add(download);
          yield failed(wanted, ErrorCode.REQUEST_TIMED_OUT);
        }
        case Read.Ready(TimestampAndOffset found) ->
            found.equals(NONE) && wanted.timestamp() > LATEST && !isCertain
                ? failed(wanted, notAvailable(version))
                : ListOffsetsResponse.ListOffsetsPartitionResponse.builder()
                    .partitionIndex(wanted.partitionIndex())
                    .timestamp(found.timestamp())
                    .offset(found.offset())
                    .leaderEpoch(version >= 4 ? found.leaderEpoch() : -1)
                    .build();
      };
    } catch (IOException e) {
      LOG.error("Cannot look for an offset in {}", partition.name(), e);
      return failed(wanted, ErrorCode.KAFKA_STORAGE_ERROR);
    }
  }

  /// The error of a new leader that does not yet know its predecessor's high watermark (KIP-207).
  private static ErrorCode notAvailable(short version) {
    return version >= FIRST_VERSION_WITH_NOT_AVAILABLE
        ? ErrorCode.OFFSET_NOT_AVAILABLE
        : ErrorCode.LEADER_NOT_AVAILABLE;
  }

  /// Whether the version of the request allows this timestamp.
  private static boolean isKnown(long timestamp, short version) {
    if (timestamp >= EARLIEST) {
      return true;
    }
    return timestamp >= EARLIEST_PENDING_UPLOAD && version >= firstVersion(timestamp);
  }

  private static int firstVersion(long timestamp) {
    if (timestamp == MAX_TIMESTAMP) {
      return 7;
    }
    if (timestamp == EARLIEST_LOCAL) {
      return 8;
    }
    return timestamp == LATEST_TIERED ? 9 : 11;
  }

  private static Read<TimestampAndOffset> find(PartitionLog log, long timestamp, long end)
      throws IOException {
    if (timestamp == LATEST) {
      return Read.ready(new TimestampAndOffset(-1, end, log.latestEpoch()));
    }
    RemoteLog remote = log.remote();
    if (timestamp == EARLIEST) {
      return Read.ready(at(log, log.firstOffset()));
    } else if (timestamp == EARLIEST_LOCAL) {
      return Read.ready(at(log, Math.max(log.firstOffset(), log.logStartOffset())));
    } else if (timestamp == LATEST_TIERED || timestamp == EARLIEST_PENDING_UPLOAD) {
      return Read.ready(
          remote == null || remote.endOffset() == remote.startOffset()
              ? NONE
              : at(log, remote.endOffset() - (timestamp == LATEST_TIERED ? 1 : 0)));
    }
    Read<Optional<TimestampAndOffset>> read =
        timestamp == MAX_TIMESTAMP
            ? log.offsetOfMaxTimestamp()
            : log.offsetForTimestamp(timestamp, end);
    return read.map(found -> found.filter(record -> record.offset() < end).orElse(NONE));
  }

  private static TimestampAndOffset at(PartitionLog log, long offset) {
    RemoteLog remote = log.remote();
    return new TimestampAndOffset(
        -1,
        offset,
        remote == null || offset >= log.logStartOffset()
            ? log.epochAt(offset)
            : remote.epochAt(offset));
  }

  private static ListOffsetsResponse.ListOffsetsPartitionResponse failed(
      ListOffsetsRequest.ListOffsetsPartition wanted, ErrorCode error) {
    return ListOffsetsResponse.ListOffsetsPartitionResponse.builder()
        .partitionIndex(wanted.partitionIndex())
        .errorCode(error.code())
        .build();
  }
}

package io.millrace.broker.replicas;

import io.millrace.cluster.peer.PeerConnections;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.alias.TopicAliases;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.ListOffsetsRequest;
import io.millrace.protocol.message.ListOffsetsResponse;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.repair.OtherReplicas;
import io.millrace.storage.repair.OtherReplicas.Answer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Broker `id`'s replica of a log. It is read as a consumer does, so that a leader does not mistake
/// this broker for a lagging follower.
///
/// @param aliases are needed because the peer takes these fetches for a consumer's
record PeerLog(Clock clock, PeerConnections peers, int id, PartitionLog log, TopicAliases aliases)
    implements OtherReplicas.Peer {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLog.class);

  /// The version with topic ids.
  private static final short FETCH_VERSION = 13;

  private static final short LIST_OFFSETS_VERSION = 8;
  private static final int FETCH_BYTES = 1 << 20;
  private static final int DOWNLOAD_WAIT_MS = 1_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Duration QUOTA_CHECK = Duration.ofMillis(100);

  /// After this many throttled responses without records, other repairs get their turn.
  private static final int MAX_THROTTLED = 20;

  /// The replica id with which a follower tells its log end offset.
  private static final int DEBUGGING_CONSUMER = -2;

  private static final long LATEST = -1;

  private static final long EARLIEST = -2;
  private static final long EARLIEST_LOCAL = -4;

  @Override
  public Answer read(OffsetRange missing) throws InterruptedException {
    Answer answer = ask(missing);
    return answer instanceof Answer.DamagedToo
        ? new Answer.DamagedToo(firstReadableAfter(missing.from()))
        : answer;
  }

  /// Searches with growing steps, and then by halves.
  private OptionalLong firstReadableAfter(long offset) throws InterruptedException {
    long end = log.view().committedOffset();
    long damaged = offset;
    long readable = end;
    for (long step = 1; damaged + 1 < readable; step = Math.min(2 * step, end)) {
      long probe = damaged + Math.min(step, (readable - damaged) / 2);
      Answer answer = ask(new OffsetRange(probe, end));
      if (answer instanceof Answer.Batches) {
        readable = probe;
      } else if (answer instanceof Answer.DamagedToo) {
        damaged = probe;
      } else {
        return OptionalLong.empty();
      }
    }
    return readable < end ? OptionalLong.of(readable) : OptionalLong.empty();
  }

  /// Reads all committed records. Returns false at damage, and throws if the broker stops
  /// responding.
  boolean verify() throws IOException, InterruptedException {
    long end = log.view().committedOffset();
    for (long next = log.logStartOffset(); next < end; ) {
      Answer answer = isClosed() ? new Answer.Unknown() : ask(new OffsetRange(next, end));
      if (answer instanceof Answer.None || answer instanceof Answer.DamagedToo) {
        return answer instanceof Answer.None;
      }
      long before = next;
      if (answer instanceof Answer.Batches(ByteBuffer bytes)) {
        for (BatchCursor batch = RecordBatches.over(bytes); batch.next(); ) {
          next = batch.nextOffset();
        }
      }
      if (next <= before) {
        throw new IOException("broker " + id + " has not returned offset " + before);
      }
    }
    return true;
  }

  /// Whether a replica has no records from `offset` on. A follower's response to a fetch does not
  /// show that.
  boolean endsBy(long offset) throws InterruptedException {
    return listOffset(LATEST).orElse(Long.MAX_VALUE) <= offset;
  }

  /// Closing the log or its directory waits for this repair, so the repair stops early.
  private boolean isClosed() {
    return log.isOffline() || log.home().damages().isClosed();
  }

  /// The replica's log start offset; -1 if it does not respond.
  long start() throws InterruptedException {
    return listOffset(EARLIEST).orElse(-1);
  }

  private OptionalLong listOffset(long timestamp) throws InterruptedException {
    var partition =
        ListOffsetsRequest.ListOffsetsPartition.builder()
            .partitionIndex(log.partition().partition())
            .timestamp(timestamp);
    var topic =
        ListOffsetsRequest.ListOffsetsTopic.builder()
            .name(log.partition().topic())
            .partitions(List.of(partition.build()));
    var request =
        ListOffsetsRequest.builder().replicaId(DEBUGGING_CONSUMER).topics(List.of(topic.build()));
    try {
      var response =
          (ListOffsetsResponse)
              peers.send(
                  id,
                  ApiKey.LIST_OFFSETS,
                  LIST_OFFSETS_VERSION,
                  request.build(),
                  clock.deadlineIn(TIMEOUT));
      return response.topics().stream()
          .flatMap(each -> each.partitions().stream())
          .filter(each -> each.errorCode() == ErrorCode.NONE.code())
          .mapToLong(each -> each.offset())
          .findAny();
    } catch (IOException e) {
      LOG.debug("Broker {} did not return an offset of {}", id, log.partition(), e);
      return OptionalLong.empty();
    }
  }

  private Answer ask(OffsetRange missing) throws InterruptedException {
    boolean isTiered = log.remote() != null;
    FetchRequest request =
        FetchRequest.builder()
            .minBytes(1)
            .maxWaitMs(isTiered ? DOWNLOAD_WAIT_MS : 0)
            .maxBytes(FETCH_BYTES)
            .sessionEpoch(-1)
            .topics(
                List.of(
                    FetchRequest.FetchTopic.builder()
                        .topicId(aliases.swap(log.topicId()))
                        .partitions(
                            List.of(
                                FetchRequest.FetchPartition.builder()
                                    .partition(log.partition().partition())
                                    .fetchOffset(missing.from())
                                    .partitionMaxBytes(FETCH_BYTES)
                                    .build()))
                        .build()))
            .build();
    try {
      for (int i = 0; i < MAX_THROTTLED && !isClosed(); i++) {
        FetchResponse response =
            (FetchResponse)
                peers.send(id, ApiKey.FETCH, FETCH_VERSION, request, clock.deadlineIn(TIMEOUT));
        List<FetchResponse.PartitionData> partitions = new ArrayList<>();
        response.responses().forEach(topic -> partitions.addAll(topic.partitions()));
        Answer answer =
            partitions.isEmpty() ? new Answer.Unknown() : answer(partitions.getFirst(), missing);
        awaitQuota(response.throttleTimeMs());
        if (response.throttleTimeMs() <= 0 || !(answer instanceof Answer.Unknown)) {
          return answer;
        }
      }
      return new Answer.Unknown();
    } catch (IOException e) {
      LOG.debug("Broker {} did not return records of {}", id, log.partition(), e);
      return new Answer.Unknown();
    }
  }

  /// Without authentication between nodes, the quotas of clients apply to these fetches.
  private void awaitQuota(int throttleMs) throws InterruptedException {
    if (throttleMs > 0) {
      LOG.info(
          "A quota of broker {} delays the repair of {} by {} ms", id, log.partition(), throttleMs);
      Deadline end = clock.deadlineIn(Duration.ofMillis(throttleMs));
      while (!clock.isPast(end) && !isClosed()) {
        clock.sleep(QUOTA_CHECK);
      }
    }
  }

  private Answer answer(FetchResponse.PartitionData data, OffsetRange missing)
      throws InterruptedException {
    ErrorCode error = ErrorCode.forCode(data.errorCode());
    if (error == ErrorCode.OFFSET_OUT_OF_RANGE) {
      // It has deleted the first of the records, but perhaps not all.
      long start = start();
      if (start >= missing.to()) {
        return new Answer.None();
      }
      return start > missing.from()
          ? ask(new OffsetRange(start, missing.to()))
          : new Answer.Unknown();
    }
    // An offline directory and a failed download have that error too.
    if (error == ErrorCode.KAFKA_STORAGE_ERROR
        && listOffset(EARLIEST_LOCAL).orElse(Long.MAX_VALUE) <= missing.from()) {
      return new Answer.DamagedToo(OptionalLong.empty());
    }
    if (error != ErrorCode.NONE || data.preferredReadReplica() >= 0) {
      return new Answer.Unknown();
    }
    if (data.records() instanceof RecordData.Buffer buffer && buffer.sizeInBytes() > 0) {
      return new Answer.Batches(buffer.bytes());
    }
    // A replica without records at these offsets sends its next batch. An empty response comes
    // from a quota or a download, and proves nothing.
    return new Answer.Unknown();
  }
}

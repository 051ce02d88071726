package io.millrace.replication;

import io.millrace.host.Clock;
import io.millrace.host.Tasks;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Answers the fetches of followers as a broker does, with records in memory.
final class FetchServer {
  private final FetchSessions sessions;
  private final Clock clock;

  FetchServer(FetchSessions sessions, Clock clock) {
    this.sessions = sessions;
    this.clock = clock;
  }

  /// Takes the responses of a connection.
  interface Sink {
    void send(FetchResponse response) throws InterruptedException;
  }

  /// Applies a request, and returns the task that sends its responses; null if it has none.
  ///
  /// @param streams false to act as an earlier version
  Tasks.@Nullable Body serve(
      FetchRequest request, boolean streams, BooleanSupplier abandoned, Sink sink) {
    FetchReader reader =
        FetchReader.replica(
                request.replicaState().replicaId(), request.replicaState().replicaEpoch())
            .withStream(streams && request.stream() > 0);
    boolean isIncremental = request.sessionEpoch() > 0;
    FetchSession session;
    if (isIncremental) {
      switch (sessions.resume(request.sessionId(), request.sessionEpoch(), true, reader)) {
        case FetchSessions.Found.Failed(ErrorCode error) -> {
          return () -> sink.send(FetchResponse.builder().errorCode(error.code()).build());
        }
        case FetchSessions.Found.Session(FetchSession found) -> session = found;
      }
    } else {
      sessions.close(request.sessionId());
      session = sessions.create(true, reader);
    }
    update(session, request);
    boolean isStream = session.reader().isStream();
    if (isStream && isIncremental) {
      return null;
    }
    FetchLimits limits =
        new FetchLimits(
            IsolationLevel.READ_UNCOMMITTED,
            request.minBytes(),
            request.maxBytes(),
            isIncremental || isStream);
    Duration maxWait = Duration.ofMillis(request.maxWaitMs());
    return () -> {
      do {
        List<FetchedPartition> fetched =
            session.await(limits, clock.deadlineIn(maxWait), abandoned);
        sink.send(
            response(session, fetched).appliedEpoch(isStream ? session.resultEpoch() : -1).build());
      } while (isStream && !session.isClosed() && !abandoned.getAsBoolean());
      if (isStream) {
        sessions.close(session.id());
      }
    };
  }

  private static FetchResponse.Builder response(
      FetchSession session, List<FetchedPartition> fetched) throws IOException {
    List<FetchResponse.FetchableTopicResponse> topics = new ArrayList<>();
    for (FetchedPartition each : fetched) {
      topics.add(
          FetchResponse.FetchableTopicResponse.builder()
              .topicId(each.key().topicId())
              .partitions(List.of(partition(each)))
              .build());
    }
    return FetchResponse.builder().sessionId(session.id()).responses(topics);
  }

  private static void update(FetchSession session, FetchRequest request) {
    Map<PartitionKey, FetchPosition> positions = new LinkedHashMap<>();
    for (FetchRequest.FetchTopic topic : request.topics()) {
      for (FetchRequest.FetchPartition each : topic.partitions()) {
        positions.put(
            PartitionKey.byId(topic.topicId(), each.partition()),
            new FetchPosition(
                each.fetchOffset(),
                each.partitionMaxBytes(),
                each.currentLeaderEpoch(),
                each.lastFetchedEpoch(),
                each.logStartOffset(),
                each.windowBytes()));
      }
    }
    List<PartitionKey> forgotten = new ArrayList<>();
    for (FetchRequest.ForgottenTopic topic : request.forgottenTopicsData()) {
      topic.partitions().forEach(index -> forgotten.add(PartitionKey.byId(topic.topicId(), index)));
    }
    session.update(positions, forgotten, request.sessionEpoch());
  }

  private static FetchResponse.PartitionData partition(FetchedPartition fetched)
      throws IOException {
    FetchResponse.PartitionData.Builder data =
        FetchResponse.PartitionData.builder()
            .partitionIndex(fetched.key().partition())
            .errorCode(fetched.error().code())
            .highWatermark(fetched.offsets().highWatermark())
            .lastStableOffset(fetched.offsets().lastStable())
            .logStartOffset(fetched.offsets().logStart())
            .purgedOffset(fetched.offsets().purged())
            .needsFlush(fetched.offsets().needsFlush() ? 1 : -1)
            .records(copy(fetched.records()));
    fetched
        .divergingEpoch()
        .ifPresent(
            end ->
                data.divergingEpoch(
                    FetchResponse.EpochEndOffset.builder()
                        .epoch(end.leaderEpoch())
                        .endOffset(end.endOffset())
                        .build()));
    return data.build();
  }

  private static RecordData copy(RecordData records) throws IOException {
    if (!(records instanceof LogSlice slice) || slice.sizeInBytes() == 0) {
      return RecordData.EMPTY;
    }
    try (slice) {
      ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
      slice.file().read(bytes, slice.position());
      return new RecordData.Buffer(bytes.flip());
    }
  }
}

package io.millrace.broker.api.record;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.StopSignal;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Followers;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.listeners.request.Usage;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.replication.FetchLimits;
import io.millrace.replication.FetchPosition;
import io.millrace.replication.FetchReader;
import io.millrace.replication.FetchSession;
import io.millrace.replication.FetchSessions;
import io.millrace.replication.FetchedPartition;
import io.millrace.replication.IsolationLevel;
import io.millrace.replication.PartitionKey;
import io.millrace.storage.checkpoint.LostOffsets;
import io.millrace.storage.segment.AbortedTransaction;
import io.millrace.storage.segment.EpochEndOffset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Reads committed records. Waits for `minBytes` of them, for up to `maxWaitMs`. At isolation level
/// READ_COMMITTED, the client gets the records below the last stable offset and a list of the
/// aborted transactions among them.
///
/// Versions: 4 is the oldest, with isolation levels; 6 adds KAFKA_STORAGE_ERROR; 7 adds fetch
/// sessions (KIP-227); 9 the leader epoch that the client knows (KIP-320); 10 allows zstd; 11 sends
/// consumers to a replica in their rack (KIP-392); 12 detects divergence by the last fetched epoch
/// (KIP-595); 13 names topics by id; 15 moves the replica id into a tag (KIP-903); 18 lets
/// followers report their high watermark (KIP-1166).
///
/// Millrace's followers ask for a [FetchStream].
public final class FetchHandler implements ApiHandler<FetchRequest> {
  /// The session epoch of a fetch that names all its partitions and asks for a new session. Higher
  /// epochs belong to incremental fetches, lower ones to fetches without a session.
  private static final int INITIAL_EPOCH = 0;

  private static final short FIRST_VERSION_WITH_STORAGE_ERROR = 6;
  private static final short FIRST_VERSION_WITH_RACK = 11;

  /// Some clients of earlier versions fail on a response with a batch that has no records
  /// (kafka-python 2.0), or rewind to the start of the log (kafka-go).
  private static final short FIRST_VERSION_WITH_EMPTY_BATCH = 11;

  /// The approximate size of a partition's entry in a response, without its records.
  private static final int PARTITION_OVERHEAD_BYTES = 40;

  /// The maximum wait, whatever the client asks for.
  private static final int MAX_WAIT_MS = 10 * 60 * 1000;

  /// The maximum wait of a fetch that does not notice new records.
  private static final int MAX_PAUSE_MS = 5000;

  private final FetchSessions sessions;
  private final Clock clock;
  private final int maxBytes;

  /// `maxBytes`: the records that one response may hold, in bytes (`fetch.max.bytes`).
  public FetchHandler(FetchSessions sessions, Clock clock, int maxBytes) {
    this.sessions = sessions;
    this.clock = clock;
    this.maxBytes = maxBytes;
  }

  @Override
  public ApiKey api() {
    return ApiKey.FETCH;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return version >= 7
        ? Optional.of(FetchResponse.builder().errorCode(error.code()).build())
        : Optional.empty();
  }

  @Override
  public Reply handle(FetchRequest request, RequestContext context) throws InterruptedException {
    // Followers are few, and must not wait for consumers.
    int partitions = Followers.idOf(request) >= 0 ? 0 : partitionCount(request);
    if (!sessions.mayQueue(partitions)) {
      // An empty response would confirm the changes of a session, so its client has to begin again.
      return request.sessionEpoch() > INITIAL_EPOCH
          ? new Reply.Now(
              FetchResponse.builder()
                  .errorCode(ErrorCode.FETCH_SESSION_ID_NOT_FOUND.code())
                  .build())
          : new Reply.Later(
              new PausedFetch(
                  clock, Duration.ofMillis(Math.clamp(request.maxWaitMs(), 0, MAX_PAUSE_MS))));
    }
    Runnable release = sessions.awaitRoom(partitions);
    try {
      return handleAdmitted(request, context);
    } finally {
      release.run();
    }
  }

  private static int partitionCount(FetchRequest request) {
    int count = 0;
    for (FetchRequest.FetchTopic topic : request.topics()) {
      count += topic.partitions().size();
    }
    return count;
  }

  private Reply handleAdmitted(FetchRequest request, RequestContext context) {
    boolean byTopicId = context.version() >= 13;
    Map<PartitionKey, FetchPosition> positions = positions(request, byTopicId);
    FetchReader reader = reader(request, context.version());
    if (Followers.idOf(request) >= 0) {
      context.caller().connection().reserveForNode();
    }
    boolean incremental = request.sessionEpoch() > INITIAL_EPOCH;
    FetchSession session;
    if (incremental) {
      switch (sessions.resume(request.sessionId(), request.sessionEpoch(), byTopicId, reader)) {
        case FetchSessions.Found.Failed(ErrorCode error) -> {
          return new Reply.Now(FetchResponse.builder().errorCode(error.code()).build());
        }
        case FetchSessions.Found.Session(FetchSession found) -> session = found;
      }
    } else {
      if (request.sessionId() != FetchSession.NO_SESSION) {
        sessions.close(request.sessionId());
      }
      boolean wanted = request.sessionEpoch() == INITIAL_EPOCH && context.version() >= 7;
      session =
          wanted
              ? sessions.create(byTopicId, reader, positions.keySet())
              : sessions.temporary(byTopicId, reader);
    }
    session.update(positions, forgotten(request, byTopicId), request.sessionEpoch());
    if (incremental && !sessions.admit(session)) {
      // The client starts over with a full fetch, which needs no session.
      return new Reply.Now(
          FetchResponse.builder().errorCode(ErrorCode.FETCH_SESSION_ID_NOT_FOUND.code()).build());
    }
    if (session.reader().isStream()) {
      return incremental
          ? new Reply.Silent()
          : new Reply.Later(
              new FetchStream(
                  sessions,
                  session,
                  limits(request, context, true, 1),
                  Duration.ofMillis(Math.clamp(request.maxWaitMs(), 1, MAX_WAIT_MS)),
                  clock));
    }
    Reply reply = fetch(session, request, context, incremental);
    return context.version() >= FIRST_VERSION_WITH_STORAGE_ERROR
        ? reply
        : reply.map(FetchHandler::withoutStorageErrors);
  }

  /// Clients that do not know KAFKA_STORAGE_ERROR would not look for another leader after it.
  private static ApiMessage withoutStorageErrors(ApiMessage response) {
    FetchResponse fetched = (FetchResponse) response;
    List<FetchResponse.FetchableTopicResponse> topics = new ArrayList<>();
    for (FetchResponse.FetchableTopicResponse topic : fetched.responses()) {
      topics.add(
          topic.toBuilder()
              .partitions(topic.partitions().stream().map(FetchHandler::withKnownError).toList())
              .build());
    }
    return fetched.toBuilder().responses(topics).build();
  }

  private static FetchResponse.PartitionData withKnownError(FetchResponse.PartitionData data) {
    return data.errorCode() == ErrorCode.KAFKA_STORAGE_ERROR.code()
        ? data.toBuilder().errorCode(ErrorCode.NOT_LEADER_OR_FOLLOWER.code()).build()
        : data;
  }

  private FetchLimits limits(
      FetchRequest request, RequestContext context, boolean onlyChanged, int leastMinBytes) {
    int mayHold =
        Math.clamp(request.maxBytes(), 0, Math.min(maxBytes, context.usage().maxFetchBytes()));
    return new FetchLimits(
        IsolationLevel.forId(request.isolationLevel()),
        Math.clamp(request.minBytes(), leastMinBytes, Math.max(1, mayHold)),
        mayHold,
        onlyChanged,
        context.version() >= FIRST_VERSION_WITH_EMPTY_BATCH);
  }

  private Reply fetch(
      FetchSession session, FetchRequest request, RequestContext context, boolean incremental) {
    Usage usage = context.usage();
    FetchLimits limits = limits(request, context, incremental, 0);
    int waitMs = Math.clamp(request.maxWaitMs(), 0, MAX_WAIT_MS);
    boolean hasNothingToWaitFor = session.size() == 0;
    Optional<List<FetchedPartition>> answer = session.poll(limits);
    if (answer.isPresent()) {
      return new Reply.Now(finish(session, answer.get(), usage));
    }
    Optional<Runnable> release =
        session.id() == FetchSession.NO_SESSION ? sessions.tryHold(session) : Optional.of(() -> {});
    if (release.isEmpty()) {
      session.close();
      return new Reply.Later(
          new PausedFetch(clock, Duration.ofMillis(Math.min(waitMs, MAX_PAUSE_MS))));
    }
    Deadline deadline = clock.deadlineIn(Duration.ofMillis(hasNothingToWaitFor ? 0 : waitMs));
    return new Reply.Later(new WaitingFetch(session, limits, deadline, usage, release.get()));
  }

  private static FetchReader reader(FetchRequest request, short version) {
    int replicaId = Followers.idOf(request);
    if (replicaId >= 0) {
      return FetchReader.replica(
              replicaId, request.replicaState().replicaEpoch(), request.incarnation())
          .withStream(request.stream() > 0);
    }
    if (request.emptyBatches() > 0) {
      return FetchReader.MIRROR;
    }
    return version >= FIRST_VERSION_WITH_RACK
        ? FetchReader.consumerIn(request.rackId())
        : FetchReader.CONSUMER;
  }

  private static Map<PartitionKey, FetchPosition> positions(
      FetchRequest request, boolean byTopicId) {
    Map<PartitionKey, FetchPosition> positions =
        LinkedHashMap.newLinkedHashMap(partitionCount(request));
    for (FetchRequest.FetchTopic topic : request.topics()) {
      for (FetchRequest.FetchPartition partition : topic.partitions()) {
        PartitionKey key =
            byTopicId
                ? PartitionKey.byId(topic.topicId(), partition.partition())
                : PartitionKey.byName(topic.topic(), partition.partition());
        positions.put(
            key,
            new FetchPosition(
                partition.fetchOffset(),
                partition.partitionMaxBytes(),
                partition.currentLeaderEpoch(),
                partition.lastFetchedEpoch(),
                partition.logStartOffset(),
                partition.windowBytes()));
      }
    }
    return positions;
  }

  private static List<PartitionKey> forgotten(FetchRequest request, boolean byTopicId) {
    List<PartitionKey> forgotten = new ArrayList<>();
    for (FetchRequest.ForgottenTopic topic : request.forgottenTopicsData()) {
      for (int partition : topic.partitions()) {
        forgotten.add(
            byTopicId
                ? PartitionKey.byId(topic.topicId(), partition)
                : PartitionKey.byName(topic.topic(), partition));
      }
    }
    return forgotten;
  }

  /// A temporary session ends with its only response.
  private static FetchResponse finish(
      FetchSession session, List<FetchedPartition> fetched, Usage usage) {
    if (session.id() == FetchSession.NO_SESSION) {
      session.close();
    }
    long bytes = 0;
    for (FetchedPartition each : fetched) {
      bytes += PARTITION_OVERHEAD_BYTES + each.records().sizeInBytes();
    }
    // The session keeps the partitions in its queue, so the next fetch gets the same records.
    return response(
            session.id(),
            usage.takeFetched(bytes)
                ? fetched
                : fetched.stream().map(FetchHandler::withoutRecords).toList())
        .build();
  }

  private static FetchedPartition withoutRecords(FetchedPartition fetched) {
    fetched.records().close();
    return new FetchedPartition(
        fetched.key(),
        fetched.error(),
        fetched.offsets(),
        fetched.divergingEpoch(),
        RecordData.EMPTY,
        true,
        List.of(),
        fetched.preferredReadReplica());
  }

  static FetchResponse.Builder response(int sessionId, List<FetchedPartition> fetched) {
    List<FetchResponse.FetchableTopicResponse> topics = new ArrayList<>();
    for (int i = 0; i < fetched.size(); ) {
      PartitionKey first = fetched.get(i).key();
      int end = i + 1;
      while (end < fetched.size() && isSameTopic(first, fetched.get(end).key())) {
        end++;
      }
      List<FetchResponse.PartitionData> partitions = new ArrayList<>(end - i);
      for (; i < end; i++) {
        partitions.add(partition(fetched.get(i)));
      }
      topics.add(
          FetchResponse.FetchableTopicResponse.builder()
              .topic(first.topic())
              .topicId(first.topicId())
              .partitions(partitions)
              .build());
    }
    return FetchResponse.builder().sessionId(sessionId).responses(topics);
  }

  private static boolean isSameTopic(PartitionKey a, PartitionKey b) {
    return a.topicId().equals(b.topicId()) && a.topic().equals(b.topic());
  }

  private static FetchResponse.PartitionData partition(FetchedPartition fetched) {
    FetchResponse.PartitionData.Builder data =
        FetchResponse.PartitionData.builder()
            .partitionIndex(fetched.key().partition())
            .errorCode(fetched.error().code())
            .highWatermark(fetched.offsets().highWatermark())
            .lastStableOffset(fetched.offsets().lastStable())
            .logStartOffset(fetched.offsets().logStart())
            .lostOffset(fetched.offsets().lost())
            .purgedOffset(fetched.offsets().purged())
            .earlierProducers(fetched.offsets().producers())
            .needsFlush(fetched.offsets().needsFlush() ? 1 : -1)
            .preferredReadReplica(fetched.preferredReadReplica())
            .records(fetched.records());
    if (!fetched.offsets().gaps().isEmpty()) {
      data.lostRanges(LostOffsets.format(fetched.offsets().gaps()));
    }
    if (!fetched.aborted().isEmpty()) {
      data.abortedTransactions(aborted(fetched.aborted()));
    }
    Optional<EpochEndOffset> diverging = fetched.divergingEpoch();
    if (diverging.isPresent()) {
      data.divergingEpoch(
          FetchResponse.EpochEndOffset.builder()
              .epoch(diverging.get().leaderEpoch())
              .endOffset(diverging.get().endOffset())
              .build());
    }
    return data.build();
  }

  private static List<FetchResponse.AbortedTransaction> aborted(List<AbortedTransaction> all) {
    List<FetchResponse.AbortedTransaction> aborted = new ArrayList<>(all.size());
    for (AbortedTransaction transaction : all) {
      aborted.add(
          FetchResponse.AbortedTransaction.builder()
              .producerId(transaction.producerId())
              .firstOffset(transaction.firstOffset())
              .build());
    }
    return aborted;
  }

  /// A fetch for whose partitions there is no memory. It gets the empty response of a throttled
  /// client, and finds its records at the next attempt.
  private static final class PausedFetch implements Reply.Answer {
    private final StopSignal abandoned;
    private final Deadline deadline;

    PausedFetch(Clock clock, Duration pause) {
      this.abandoned = new StopSignal(clock);
      this.deadline = clock.deadlineIn(pause);
    }

    @Override
    public ApiMessage await() throws InterruptedException {
      abandoned.await(deadline);
      return FetchResponse.builder().throttleTimeMs(1).build();
    }

    @Override
    public void abandon() {
      abandoned.give();
    }
  }

  /// A fetch that waits for records.
  private static final class WaitingFetch implements Reply.Answer {
    private final FetchSession session;
    private final FetchLimits limits;
    private final Deadline deadline;
    private final Usage usage;
    private final Runnable release;
    private volatile boolean abandoned;

    WaitingFetch(
        FetchSession session,
        FetchLimits limits,
        Deadline deadline,
        Usage usage,
        Runnable release) {
      this.release = release;
      this.usage = usage;
      this.session = session;
      this.limits = limits;
      this.deadline = deadline;
    }

    @Override
    public ApiMessage await() throws InterruptedException {
      try {
        return finish(session, session.await(limits, deadline, () -> abandoned), usage);
      } finally {
        release.run();
      }
    }

    @Override
    public void abandon() {
      abandoned = true;
      release.run();
      if (session.id() == FetchSession.NO_SESSION) {
        session.close();
      } else {
        session.wake();
      }
    }
  }
}

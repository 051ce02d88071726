package io.millrace.registry.node;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.cluster.peer.PeerConnections;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.listeners.request.Notices;
import io.millrace.metadata.Topic;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchSchemasRequest;
import io.millrace.protocol.message.FetchSchemasResponse;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.DecompressionLimit;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.protocol.record.RecordCursor;
import io.millrace.registry.state.RegistryState;
import io.millrace.registry.state.StoreRecord;
import io.millrace.schema.model.SchemaException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This broker's copy of the registry's state. It asks the topic's leader for new records when a
/// caller needs them, so an unused registry costs no memory and no requests.
final class SchemaReplica {
  private static final Logger LOG = LoggerFactory.getLogger(SchemaReplica.class);

  /// How old the state may be for [#recent], and how long that waits for a newer one.
  private static final Duration FRESHNESS = Duration.ofSeconds(1);

  private static final Duration BRIEF_WAIT = Duration.ofMillis(250);

  /// For how long [#recent] does not ask again after a failure.
  private static final Duration REST = Duration.ofSeconds(5);

  /// A leader that is silent for longer may have been replaced.
  static final Duration FETCH_LIMIT = Duration.ofSeconds(3);

  private static final DecompressionLimit LIMIT = DecompressionLimit.ofBytes(64 << 20);

  /// The state after the records below `offset`.
  ///
  /// @param epoch the leader epoch of the last batch
  record Position(Uuid topicId, long offset, int epoch, RegistryState state) {
    static Position start(Uuid topicId) {
      return new Position(topicId, 0, -1, RegistryState.EMPTY);
    }
  }

  private final Clock clock;
  private final PeerConnections brokers;
  private final Notices notices;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();
  private volatile Position position = Position.start(Uuid.ZERO);
  private volatile Deadline freshUntil;

  /// Rounds of fetching are numbered, and run one at a time.
  @GuardedBy("lock")
  private long begun;

  @GuardedBy("lock")
  private long succeeded;

  @GuardedBy("lock")
  private boolean isFetching;

  /// @param brokers reaches all brokers, this one too
  SchemaReplica(Clock clock, PeerConnections brokers) {
    this.clock = clock;
    this.brokers = brokers;
    this.notices = new Notices(clock, LOG);
    this.freshUntil = clock.deadlineIn(Duration.ZERO);
  }

  /// Returns a state that is at most a second old while the leader can be reached, and otherwise
  /// the last one. It is empty if none was read yet.
  RegistryState recent(Topic topic) throws InterruptedException {
    if (position.topicId.equals(topic.id()) && clock.isPast(freshUntil)) {
      freshUntil = clock.deadlineIn(REST); // other callers do not wait meanwhile
      try {
        current(topic, clock.deadlineIn(BRIEF_WAIT));
      } catch (IOException e) {
        notices.log("stale", "Using schemas that may be out of date: " + e.getMessage());
      }
    }
    Position last = position;
    return last.topicId.equals(topic.id()) ? last.state : RegistryState.EMPTY;
  }

  /// Whether a state of this topic was read before.
  boolean hasRead(Topic topic) {
    return position.topicId.equals(topic.id());
  }

  /// Makes the next call of [#recent] ask the leader.
  void expire() {
    freshUntil = clock.deadlineIn(Duration.ZERO);
  }

  /// Returns a position that has every change which was acknowledged before this call. Callers that
  /// arrive together share a round.
  @CanIgnoreReturnValue
  Position current(Topic topic, Deadline deadline) throws IOException, InterruptedException {
    long round;
    lock.lock();
    try {
      long needed = begun + 1;
      while (isFetching && succeeded < needed) {
        if (!clock.await(lock, ended, deadline)) {
          throw new IOException("the records of " + topic.name() + " are still being read");
        }
      }
      if (succeeded >= needed && position.topicId.equals(topic.id())) {
        return position;
      }
      isFetching = true;
      round = ++begun;
    } finally {
      lock.unlock();
    }
    boolean hasSucceeded = false;
    try {
      Position next = catchUp(topic, deadline);
      position = next;
      freshUntil = clock.deadlineIn(FRESHNESS);
      hasSucceeded = true;
      return next;
    } finally {
      lock.lock();
      try {
        isFetching = false;
        succeeded = hasSucceeded ? round : succeeded;
        ended.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  /// The deadline limits the first response only, so that a long log is read to its end.
  private Position catchUp(Topic topic, Deadline deadline)
      throws IOException, InterruptedException {
    Position at = position.topicId.equals(topic.id()) ? position : Position.start(topic.id());
    boolean isFromStart = at.offset == 0;
    for (Deadline limit = deadline; ; limit = Deadline.NEVER) {
      FetchSchemasResponse response =
          fetch(topic, at, limit.earlier(clock.deadlineIn(FETCH_LIMIT)));
      Position next = response.isDiverged() ? null : apply(at, response.batches(), isFromStart);
      if (next == null && !isFromStart) {
        isFromStart = true;
        at = Position.start(topic.id());
      } else if (next != null && next.offset >= response.endOffset()) {
        return next;
      } else if (next == null || next.offset == at.offset) {
        throw new IOException(
            "the log of " + topic.name() + " cannot be read at offset " + at.offset);
      } else {
        at = next;
      }
    }
  }

  private FetchSchemasResponse fetch(Topic topic, Position at, Deadline deadline)
      throws IOException, InterruptedException {
    int leader = RegistryTopic.leader(topic);
    if (leader < 0) {
      throw new IOException("the topic " + topic.name() + " has no leader");
    }
    var request =
        FetchSchemasRequest.builder()
            .topicId(topic.id())
            .offset(at.offset)
            .lastEpoch(at.epoch)
            .build();
    var response =
        (FetchSchemasResponse)
            brokers.send(leader, ApiKey.FETCH_SCHEMAS, (short) 0, request, deadline);
    if (response.errorCode() != ErrorCode.NONE.code()) {
      throw new IOException(
          "broker %d cannot serve %s: %s"
              .formatted(leader, topic.name(), ErrorCode.forCode(response.errorCode())));
    }
    return response;
  }

  /// Returns null if the state has to be read from the start: compaction has removed records after
  /// it, and a tombstone may have been among them.
  private @Nullable Position apply(Position from, ByteBuffer batches, boolean isFromStart)
      throws IOException {
    RegistryState state = from.state;
    long offset = from.offset;
    int epoch = from.epoch;
    for (BatchCursor batch = RecordBatches.over(batches); batch.next(); ) {
      if (!batch.isCrcValid()) {
        throw new IOException(
            "the registry's batch at offset " + batch.baseOffset() + " is damaged");
      } else if (!isFromStart && batch.recordCount() != batch.nextOffset() - offset) {
        return null;
      }
      state = batch.isControl() ? state : apply(state, batch);
      offset = batch.nextOffset();
      epoch = batch.partitionLeaderEpoch();
    }
    return new Position(from.topicId, offset, epoch, state);
  }

  private RegistryState apply(RegistryState before, BatchCursor batch) throws IOException {
    RegistryState state = before;
    try (RecordCursor record = batch.records(LIMIT)) {
      while (record.next()) {
        try {
          state =
              new StoreRecord(
                      Objects.requireNonNullElse(text(record.key()), ""), text(record.value()))
                  .applyTo(state);
        } catch (SchemaException e) {
          LOG.warn(
              "Skipping the record at offset {} of the registry's topic: {}",
              record.offset(),
              e.getMessage());
        }
      }
    } catch (InvalidBatchException e) {
      throw new IOException(
          "the registry's batch at offset "
              + batch.baseOffset()
              + " is unreadable: "
              + e.getMessage(),
          e);
    }
    return state;
  }

  private static @Nullable String text(@Nullable ByteBuffer bytes) {
    return bytes == null ? null : StandardCharsets.UTF_8.decode(bytes).toString();
  }
}

package io.millrace.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Backoff;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.StopSignal;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.storage.file.Durability;
import io.millrace.storage.flush.Wakeups;
import io.millrace.storage.log.DeferredFlushes;
import io.millrace.storage.log.LogListener;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replicates all partitions that this broker follows from one leader, with one connection and one
/// [FollowerSession].
///
/// One task receives and appends ([#run]). It does not wait for flushes, so network and disk work
/// at the same time. If nothing else has arrived and the flusher is idle, it runs the round itself
/// and reports it, which saves two thread switches. Otherwise a second task reports ([#report]).
final class LeaderFetcher {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderFetcher.class);

  /// The backoff after the first failure. Each further failure doubles it.
  private static final Duration FIRST_BACKOFF = Duration.ofMillis(20);

  /// How much longer than the requested wait a leader may take to respond.
  private static final Duration GRACE = Duration.ofSeconds(10);

  /// How long the receiving task leaves flushes to the flusher after records that need none.
  private static final Duration NO_WAIT_TIME = Duration.ofMinutes(1);

  private final int leader;
  private final Clock clock;
  private final LeaderConnections connections;
  private final FetcherOptions options;
  private final FollowerThrottles throttles;
  private final StopSignal stop;
  private final StartCheckpoints checkpoints;
  private final DeferredFlushes flushes = new DeferredFlushes();
  private final Runnable wake = this::wake;

  /// Never held during IO, nor while the lock of a partition or a log is taken.
  private final ReentrantLock lock = new ReentrantLock();

  /// Signalled for the receiving task while there is no stream, and for the reporting one in a
  /// stream.
  private final Condition requestDue = lock.newCondition();

  private final Condition reportDue = lock.newCondition();

  @GuardedBy("lock")
  private final FollowerSession session;

  @GuardedBy("lock")
  private boolean isReporting;

  /// Until when the reporting task sleeps.
  @GuardedBy("lock")
  private Deadline reporterDeadline = Deadline.NEVER;

  /// Whether the receiving task is flushing, and is going to report.
  private volatile boolean isFlushing;

  /// Opened by the receiving task. Any task may close it.
  private volatile @Nullable LeaderConnection connection;

  /// Used by the receiving task only.
  private int failures;

  private Deadline mayFlushFrom;
  private Deadline idleFrom;

  LeaderFetcher(
      int leader,
      Clock clock,
      LeaderConnections connections,
      FetcherOptions options,
      FollowerThrottles throttles) {
    this.leader = leader;
    this.clock = clock;
    this.connections = connections;
    this.options = options;
    this.throttles = throttles;
    this.session = new FollowerSession(options, throttles);
    this.stop = new StopSignal(clock);
    this.checkpoints =
        new StartCheckpoints(
            stop,
            options.maxBackoff(),
            slot -> {
              markDue(slot);
              wake();
            });
    this.mayFlushFrom = clock.deadlineIn(Duration.ZERO);
    this.idleFrom = mayFlushFrom;
  }

  void add(FollowedPartition partition) {
    FollowerSlot slot = new FollowerSlot(partition, clock.deadlineIn(Duration.ZERO));
    lock.lock();
    try {
      session.add(slot);
      partition
          .log()
          .setListener(
              new LogListener() {
                @Override
                public void onFlushed(Wakeups wakeups) {
                  markDue(slot);
                  wakeups.add(wake);
                }

                @Override
                public void onNewStart() {
                  checkpoints.request(slot);
                  onFlushed(Wakeups.NOW);
                }
              });
    } finally {
      lock.unlock();
    }
    checkpoints.request(slot); // An earlier role may have ended before its checkpoint.
    wake();
  }

  /// Removes a partition. Does nothing if it is not there, or if another object has replaced it.
  void remove(FollowedPartition partition) {
    lock.lock();
    try {
      session.remove(partition);
    } finally {
      lock.unlock();
    }
    wake();
  }

  private void markDue(FollowerSlot slot) {
    lock.lock();
    try {
      session.markDue(slot);
    } finally {
      lock.unlock();
    }
  }

  /// Closes the connection, so that the receiving task opens another.
  void reconnect() {
    close(connection);
  }

  void stop() {
    stop.give();
    lock.lock();
    try {
      requestDue.signal();
      reportDue.signal();
    } finally {
      lock.unlock();
    }
    // An interrupt would close the file of a log in the middle of an append.
    close(connection);
  }

  private void wake() {
    if (isFlushing) {
      return;
    }
    lock.lock();
    try {
      (session.isStream() ? reportDue : requestDue).signal();
    } finally {
      lock.unlock();
    }
  }

  /// The body of the receiving task.
  void run() throws InterruptedException {
    try {
      for (FetchRequest request = awaitRequest(); request != null; request = awaitRequest()) {
        try {
          fetch(request);
        } catch (IOException e) {
          logFailure(e);
          disconnect();
          stop.await(new Backoff.Pauses(FIRST_BACKOFF, options.maxBackoff()).after(++failures));
        }
      }
    } finally {
      disconnect();
    }
  }

  private void logFailure(IOException e) {
    boolean isNeeded;
    lock.lock();
    try {
      isNeeded = !stop.isGiven() && !session.isEmpty();
    } finally {
      lock.unlock();
    }
    if (isNeeded && failures == 0) {
      LOG.warn("Cannot fetch from broker {}: {}", leader, e.toString());
    } else {
      LOG.debug(
          "Cannot fetch from broker {} for the {}th time: {}", leader, failures + 1, e.toString());
    }
  }

  /// Waits for a request that has a response. Returns null when the task has to end.
  private @Nullable FetchRequest awaitRequest() throws InterruptedException {
    lock.lock();
    try {
      while (!stop.isGiven()) {
        FetchRequest request = session.poll(clock.nanos());
        if (request != null) {
          return request;
        }
        clock.await(lock, requestDue, session.nextDue());
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  /// Sends a request, and handles its response, or the whole stream that it begins.
  private void fetch(FetchRequest request) throws IOException, InterruptedException {
    LeaderConnection open = connection;
    if (open == null) {
      open = connections.connect(leader);
      connection = open;
    }
    if (stop.isGiven()) {
      return;
    }
    open.send(request, clock.deadlineIn(GRACE));
    FetchResponse response;
    do {
      response = open.receive(clock.deadlineIn(options.maxWait().plus(GRACE)));
      ErrorCode error = ErrorCode.forCode(response.errorCode());
      if (error == ErrorCode.FETCH_SESSION_ID_NOT_FOUND
          || error == ErrorCode.INVALID_FETCH_SESSION_EPOCH) {
        LOG.debug("Broker {} ends the fetch session: {}", leader, error);
        disconnect();
        stop.await(FIRST_BACKOFF);
        return;
      } else if (error != ErrorCode.NONE) {
        throw new IOException("it refuses the fetch with " + error);
      }
      failures = 0;
      if (!take(response, open) || open.isExpiring()) {
        disconnect();
        return;
      }
    } while (response.appliedEpoch() >= 0);
    if (response.sessionId() == FetchSession.NO_SESSION) {
      pauseIfIdle(response);
    }
  }

  /// Without a session the leader takes every high watermark for news, and never waits.
  private void pauseIfIdle(FetchResponse response) throws InterruptedException {
    if (!hasOnlyOffsets(response)) {
      idleFrom = clock.deadlineIn(FIRST_BACKOFF);
    } else if (clock.isPast(idleFrom)) {
      stop.await(FIRST_BACKOFF);
    }
  }

  private static boolean hasOnlyOffsets(FetchResponse response) {
    return response.responses().stream()
        .flatMap(topic -> topic.partitions().stream())
        .allMatch(
            each ->
                each.errorCode() == ErrorCode.NONE.code()
                    && (each.records() == null || each.records().sizeInBytes() == 0));
  }

  /// Appends and flushes the records of a response. Returns false if the session has to end.
  private boolean take(FetchResponse response, LeaderConnection from)
      throws IOException, InterruptedException {
    List<FollowerSession.Delivery> deliveries;
    lock.lock();
    try {
      deliveries = session.accept(response);
    } finally {
      lock.unlock();
    }
    append(deliveries);
    // Responses that have arrived together share a flush and a report.
    if (!from.hasResponse()) {
      flush(options.hasOneDirectory() && !from.hasInput() && clock.isPast(mayFlushFrom));
      sendReport(from);
    }
    lock.lock();
    try {
      session.finish();
      return !session.isOutdated();
    } finally {
      lock.unlock();
    }
  }

  /// @param mayWait false if more is arriving, or if a slow fsync would stop the replication into
  ///   other directories or of topics in mode `replicated`
  private void flush(boolean mayWait) {
    try {
      if (mayWait) {
        isFlushing = true;
        flushes.run();
      }
    } finally {
      isFlushing = false;
      flushes.handOver();
    }
  }

  private void append(List<FollowerSession.Delivery> deliveries) {
    FollowedPartition.Progress[] outcomes = new FollowedPartition.Progress[deliveries.size()];
    for (int i = 0; i < outcomes.length; i++) {
      FollowerSession.Delivery each = deliveries.get(i);
      outcomes[i] = throttles.take(each.slot().partition, each.data(), flushes);
      if (each.hasRecords()
          && each.slot().partition.log().config().flushing().durability() != Durability.FSYNC) {
        mayFlushFrom = clock.deadlineIn(NO_WAIT_TIME);
      }
    }
    long now = clock.nanos();
    lock.lock();
    try {
      for (int i = 0; i < outcomes.length; i++) {
        session.settle(deliveries.get(i), outcomes[i], now);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Sends what a stream has to report now, unless the other task is sending.
  private void sendReport(LeaderConnection to) throws IOException, InterruptedException {
    FetchRequest request;
    lock.lock();
    try {
      if (!session.isStream() || isReporting || !to.equals(connection)) {
        return;
      }
      request = session.poll(clock.nanos());
      isReporting = request != null;
      wakeReporterIfNeeded();
    } finally {
      lock.unlock();
    }
    if (request == null) {
      return;
    }
    try {
      to.send(request, clock.deadlineIn(GRACE));
    } finally {
      lock.lock();
      try {
        isReporting = false;
        wakeReporterIfNeeded();
      } finally {
        lock.unlock();
      }
    }
  }

  @GuardedBy("lock")
  private void wakeReporterIfNeeded() {
    if (!isReporting
        && (session.hasChanges()
            || !reporterDeadline.earlier(session.nextDue()).equals(reporterDeadline))) {
      reportDue.signal();
    }
  }

  /// The body of the reporting task.
  void report() throws InterruptedException {
    for (LeaderConnection to = awaitReport(); to != null; to = awaitReport()) {
      try {
        sendReport(to);
      } catch (IOException e) {
        LOG.debug("Cannot report to broker {}: {}", leader, e.toString());
        close(to); // The receiving task fails, too, and connects again.
      }
    }
  }

  /// Returns null when the task has to end.
  private @Nullable LeaderConnection awaitReport() throws InterruptedException {
    lock.lock();
    try {
      while (!stop.isGiven()) {
        boolean maySend = session.isStream() && !isReporting;
        reporterDeadline = maySend ? session.nextDue() : Deadline.NEVER;
        if (maySend && (session.hasChanges() || clock.isPast(reporterDeadline))) {
          return connection;
        }
        clock.await(lock, reportDue, reporterDeadline);
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  private void disconnect() {
    flushes.handOver();
    LeaderConnection open = connection;
    lock.lock();
    try {
      session.reset();
      connection = null;
    } finally {
      lock.unlock();
    }
    close(open);
  }

  private void close(@Nullable LeaderConnection open) {
    if (open != null) {
      try {
        open.close();
      } catch (IOException e) {
        LOG.debug("Closing the connection to broker {}: {}", leader, e.toString());
      }
    }
  }
}

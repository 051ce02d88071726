package io.millrace.metadata.controller;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.controller.decision.BrokerEpoch;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.controller.node.BeginControlledShutdown;
import io.millrace.metadata.controller.node.FenceBroker;
import io.millrace.metadata.controller.node.FinishControlledShutdown;
import io.millrace.metadata.controller.node.RegisterBroker;
import io.millrace.metadata.controller.node.ReportDirectories;
import io.millrace.metadata.controller.node.UnfenceBroker;
import io.millrace.metadata.controller.partition.PartitionChanges;
import io.millrace.metadata.log.Quorum;
import io.millrace.protocol.message.ErrorCode;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks broker liveness on the active controller, and fences dead brokers. Sessions are not
/// persisted: a new controller gives every broker a full session timeout.
///
/// A broker is fenced after a session timeout without a heartbeat, but most dead brokers are
/// detected sooner. A broker is probed if its heartbeat is overdue, if its connection was closed,
/// or if a new controller has not heard from it. If its machine refuses the connection, the process
/// is gone, and the broker is fenced at once. Each probe runs in its own task, so that it delays
/// neither heartbeats nor timeouts. A first probe, while the broker is known to run, shows whether
/// its address can be reached from here at all.
///
/// This node's own broker is not probed, because it does not listen while it is starting.
public final class BrokerSessions implements LeadershipListener, Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerSessions.class);

  /// The commit timeout for a change that a heartbeat triggers.
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(5);

  /// The maximum time that a stopping broker waits for others to take over its partitions.
  private static final Duration SHUTDOWN_LIMIT = Duration.ofSeconds(10);

  /// The time between two resignations of this controller, beyond a term for each voter.
  private static final Duration RESIGNATION_PAUSE = Duration.ofMinutes(1);

  private static final int BEATS_UNTIL_WARNING = 16;

  private final Host host;
  private final Clock clock;
  private final ControllerRuntime controller;
  private final Settings settings;
  private final LivenessProbe probe;
  private final BrokerFencing fencing;
  private final DirectoryReports reports;

  private final ReentrantLock lock = new ReentrantLock();

  /// The state while this node leads; null while it does not.
  @GuardedBy("lock")
  private @Nullable Term term;

  @GuardedBy("lock")
  private Deadline nextResignation;

  /// The settings for tracking brokers.
  ///
  /// @param nodeId this node, whose own broker is never probed
  /// @param sessionTimeout the time without a heartbeat after which a broker is fenced
  /// @param heartbeatInterval the interval at which brokers send heartbeats
  /// @param balanceInterval the interval at which partitions go back to their preferred leaders;
  ///   zero for never
  /// @param retryInterval the interval at which partitions without a leader are checked again
  public record Settings(
      int nodeId,
      Duration sessionTimeout,
      Duration heartbeatInterval,
      Duration balanceInterval,
      Duration retryInterval) {}

  /// The response to a heartbeat. If there is an error, the other values are meaningless.
  public record Heartbeat(
      ErrorCode error, boolean caughtUp, boolean fenced, boolean shouldShutDown) {
    private static Heartbeat failed(ErrorCode error) {
      return new Heartbeat(error, false, true, false);
    }
  }

  /// The time during which this node is the active controller.
  private static final class Term {
    final SessionTable sessions;
    final PeriodicElections elections;
    final Condition changed;
    boolean isOver;
    Tasks.@Nullable Task watcher;

    Term(SessionTable sessions, PeriodicElections elections, Condition changed) {
      this.sessions = sessions;
      this.elections = elections;
      this.changed = changed;
    }
  }

  public BrokerSessions(
      Host host, ControllerRuntime controller, Settings settings, LivenessProbe probe) {
    this.host = host;
    this.clock = host.clock();
    this.controller = controller;
    this.settings = settings;
    this.probe = probe;
    this.nextResignation = clock.deadlineIn(Duration.ZERO);
    this.fencing = new BrokerFencing(host, controller);
    this.reports = new DirectoryReports(host, controller);
  }

  /// The time without a heartbeat after which a broker is fenced.
  public Duration sessionTimeout() {
    return settings.sessionTimeout();
  }

  // --- Leading

  @Override
  public void onLeading(int epoch) {
    onNotLeading();
    ClusterImage image = controller.image();
    PeriodicElections elections = new PeriodicElections(host, controller, settings);
    lock.lock();
    try {
      Term begun = new Term(new SessionTable(settings), elections, lock.newCondition());
      for (Broker broker : image.brokers().values()) {
        if (broker.fenced()) {
          fencing.finish(broker.id(), broker.epoch());
        } else {
          begun.sessions.begin(broker.id(), broker.epoch(), image.offset(), clock.nanos());
        }
      }
      term = begun;
      begun.watcher = host.tasks().startDedicated("broker sessions", () -> watch(begun));
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void onNotLeading() {
    endTerm();
  }

  private Optional<Term> endTerm() {
    lock.lock();
    try {
      @Nullable Term ended = term;
      term = null;
      if (ended != null) {
        ended.isOver = true;
        ended.changed.signalAll();
        ended.elections.end();
      }
      return Optional.ofNullable(ended);
    } finally {
      lock.unlock();
    }
  }

  /// Stops watching. Probes in flight finish on their own.
  @Override
  public void close() {
    Optional<Term> ended = endTerm();
    if (ended.isEmpty()) {
      return;
    }
    try {
      ended.get().elections.join();
      Tasks.@Nullable Task watcher = ended.get().watcher;
      if (watcher != null) {
        watcher.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// The brokers that have sent heartbeats, as followers of the metadata log; none while this node
  /// does not lead.
  public List<Quorum.Replica> replicas() {
    lock.lock();
    try {
      return term == null ? List.of() : term.sessions.replicas(clock.nanos(), clock.wallMs());
    } finally {
      lock.unlock();
    }
  }

  // --- Requests from brokers

  /// Registers a broker. Returns `DUPLICATE_BROKER_REGISTRATION` if another incarnation of it is
  /// alive.
  public RegisterBroker.Registration register(RegisterBroker command, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    if (command.removal(controller.image()).isEmpty() && isOtherAlive(command)) {
      return new RegisterBroker.Registration(
          Outcome.failed(
              ErrorCode.DUPLICATE_BROKER_REGISTRATION,
              "Another broker with id %d is running; if it was just restarted, this error is temporary"
                  .formatted(command.brokerId())),
          -1);
    }
    reports.propose();
    // A process that is restarted at once registers before anybody has missed it.
    boolean hasFailed =
        controller
            .image()
            .broker(command.brokerId())
            .filter(
                last -> last.isActive() && !last.incarnationId().equals(command.incarnationId()))
            .isPresent();
    RegisterBroker.Registration answer = controller.submit(command, deadline);
    if (answer.outcome().isDone()) {
      lock.lock();
      try {
        if (term != null) {
          session(term, command.brokerId(), answer.brokerEpoch());
          if (hasFailed) {
            term.elections.noteFailure(command.brokerId());
          }
        }
      } finally {
        lock.unlock();
      }
    }
    return answer;
  }

  private boolean isOtherAlive(RegisterBroker command) {
    Optional<Broker> before = controller.image().broker(command.brokerId());
    if (before.isEmpty()
        || before.get().incarnationId().equals(command.incarnationId())
        || before.get().inControlledShutdown()) {
      return false;
    }
    // A missing heartbeat or connection suggests a restart. That is too little for another machine
    // to take over: a new controller has not received any heartbeat yet. A single node is never
    // fenced.
    boolean isElsewhere =
        Collections.disjoint(before.get().logDirs(), command.logDirs())
            && !before.get().endpoints().equals(command.endpoints());
    if (isElsewhere
        && !before.get().fenced()
        && !settings.sessionTimeout().equals(Config.FOREVER)) {
      return true;
    }
    lock.lock();
    try {
      @Nullable BrokerSession session =
          term == null ? null : term.sessions.find(command.brokerId());
      return session != null
          && session.brokerEpoch == before.get().epoch()
          && session.isAlive(clock.nanos(), settings.sessionTimeout());
    } finally {
      lock.unlock();
    }
  }

  /// Returns the session of a broker, creating it if needed. In a new session, the broker has
  /// caught up once it has applied everything that is committed now.
  @GuardedBy("lock")
  private BrokerSession session(Term current, int brokerId, long brokerEpoch) {
    @Nullable BrokerSession found = current.sessions.find(brokerId);
    if (found != null && found.brokerEpoch == brokerEpoch) {
      return found;
    }
    BrokerSession begun =
        current.sessions.begin(brokerId, brokerEpoch, controller.image().offset(), clock.nanos());
    current.changed.signalAll();
    return begun;
  }

  /// Handles the log directory report in a heartbeat. Call this before [#heartbeat].
  public void report(ReportDirectories.Report report) throws CommandFailedException {
    reports.take(report);
  }

  /// Handles a heartbeat. The broker may ask to be fenced or to shut down. Otherwise it is unfenced
  /// once it has caught up.
  ///
  /// @param metadataOffset the offset up to which the broker has applied the metadata log
  public Heartbeat heartbeat(
      int brokerId,
      long brokerEpoch,
      long metadataOffset,
      boolean wantsFence,
      boolean wantsShutdown)
      throws InterruptedException {
    boolean isCaughtUp;
    lock.lock();
    try {
      if (term == null) {
        return Heartbeat.failed(ErrorCode.NOT_CONTROLLER);
      }
      Outcome outcome = BrokerEpoch.check(controller.image(), brokerId, brokerEpoch);
      if (!outcome.isDone()) {
        return Heartbeat.failed(outcome.error());
      }
      BrokerSession session = session(term, brokerId, brokerEpoch);
      session.beat(
          clock.nanos(), metadataOffset, controller.image().offset(), settings.heartbeatInterval());
      proveAddress(term, session);
      isCaughtUp = metadataOffset >= Math.max(session.catchUpOffset, fencing.endOffset(brokerId));
    } finally {
      lock.unlock();
    }
    if (!controller.quorum().hasLeaderLease()) {
      // Another controller may already be counting down this broker's session.
      return Heartbeat.failed(ErrorCode.NOT_CONTROLLER);
    }
    try {
      return answer(brokerId, brokerEpoch, isCaughtUp, wantsFence, wantsShutdown);
    } catch (CommandFailedException e) {
      return Heartbeat.failed(e.error());
    }
  }

  /// Has a running broker probed, ever less often, until its address accepts a connection.
  @GuardedBy("lock")
  private void proveAddress(Term current, BrokerSession session) {
    if (session.hasAccepted
        || session.brokerId == settings.nodeId()
        || controller.image().broker(session.brokerId).filter(Broker::fenced).isPresent()
        || Long.bitCount(++session.unprovenBeats) != 1) {
      return;
    }
    if (session.unprovenBeats == BEATS_UNTIL_WARNING) {
      LOG.warn(
          "Broker {} runs, but its inter-broker address refuses connections from this controller. If it dies, that is noticed only after {} ms. Check its advertised.listeners",
          session.brokerId,
          settings.sessionTimeout().toMillis());
    }
    session.probeAtNanos = clock.nanos();
    current.changed.signalAll();
  }

  private Heartbeat answer(
      int brokerId, long brokerEpoch, boolean isCaughtUp, boolean wantsFence, boolean wantsShutdown)
      throws CommandFailedException, InterruptedException {
    // Read before the image: if fencing has finished, the image shows the broker as fenced.
    boolean isBeingFenced = fencing.isInProgress(brokerId);
    boolean isFenced = controller.image().broker(brokerId).filter(Broker::fenced).isPresent();
    if (isFenced) {
      if (wantsFence || wantsShutdown || !isCaughtUp || awaitsOthers(brokerId, brokerEpoch)) {
        return new Heartbeat(ErrorCode.NONE, isCaughtUp, true, wantsShutdown);
      }
      long before = controller.image().offset();
      try {
        return done(new UnfenceBroker(brokerId, brokerEpoch), false, false);
      } finally {
        watchOver(brokerId, brokerEpoch);
        electTheRest(before);
      }
    }
    if (isBeingFenced) {
      return new Heartbeat(ErrorCode.NONE, false, true, false);
    }
    if (wantsFence) {
      return done(new FenceBroker(brokerId, brokerEpoch), true, wantsShutdown);
    }
    if (!wantsShutdown) {
      return new Heartbeat(ErrorCode.NONE, true, false, false);
    }
    BeginControlledShutdown.ShutdownProgress progress =
        submit(new BeginControlledShutdown(brokerId, brokerEpoch));
    if (!progress.outcome().isDone()) {
      return Heartbeat.failed(progress.outcome().error());
    }
    return advanceShutdown(brokerId, progress.leaderships())
        ? done(new FinishControlledShutdown(brokerId, brokerEpoch), true, true)
        : new Heartbeat(ErrorCode.NONE, true, false, false);
  }

  /// Whether a broker has to stay fenced until the others have sent a heartbeat or are fenced too.
  /// In a copy of a cluster, the metadata has the addresses of the original's brokers. A broker in
  /// service would send them clients and transaction markers.
  private boolean awaitsOthers(int brokerId, long brokerEpoch) {
    if (settings.sessionTimeout().equals(Config.FOREVER)) {
      return false;
    }
    lock.lock();
    try {
      @Nullable Term current = term;
      if (current == null) {
        return true;
      }
      List<Integer> silent =
          controller.image().brokers().values().stream()
              .filter(each -> each.id() != brokerId)
              .filter(
                  each ->
                      each.fenced()
                          ? fencing.isInProgress(each.id())
                          : !current.sessions.hasHeard(each))
              .map(Broker::id)
              .toList();
      if (silent.isEmpty()) {
        return false;
      }
      BrokerSession session = session(current, brokerId, brokerEpoch);
      if (!session.hasLoggedWait) {
        session.hasLoggedWait = true;
        LOG.info("Broker {} serves once brokers {} have responded or are fenced", brokerId, silent);
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Continues the elections of an unfencing that began at `offset`, if it may have hit its limit.
  private void electTheRest(long offset) {
    lock.lock();
    try {
      if (term != null
          && controller.image().offset() - offset >= PartitionChanges.MAX_IN_ONE_DECISION) {
        term.elections.retrySoon();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Makes sure that an unfenced broker has a session. The watcher may have removed it while the
  /// broker was fenced.
  private void watchOver(int brokerId, long brokerEpoch) {
    lock.lock();
    try {
      if (term != null && BrokerEpoch.check(controller.image(), brokerId, brokerEpoch).isDone()) {
        session(term, brokerId, brokerEpoch);
      }
    } finally {
      lock.unlock();
    }
  }

  private Heartbeat done(Command<Outcome> command, boolean fenced, boolean shouldShutDown)
      throws CommandFailedException, InterruptedException {
    Outcome outcome = submit(command);
    return outcome.isDone()
        ? new Heartbeat(ErrorCode.NONE, true, fenced, shouldShutDown)
        : Heartbeat.failed(outcome.error());
  }

  private <A> A submit(Command<A> command) throws CommandFailedException, InterruptedException {
    return controller.submit(command, clock.deadlineIn(COMMIT_LIMIT));
  }

  /// Whether a broker may stop: it leads no partition that another broker could lead, and all other
  /// brokers know that. If that takes too long, it may stop anyway.
  private boolean advanceShutdown(int brokerId, int leaderships) {
    ClusterImage image = controller.image();
    lock.lock();
    try {
      @Nullable BrokerSession leaving = term == null ? null : term.sessions.find(brokerId);
      if (term == null || leaving == null) {
        return false;
      }
      leaving.leave(clock.nanos(), leaderships, image.offset());
      return clock.nanos() - leaving.leavingSinceNanos >= SHUTDOWN_LIMIT.toNanos()
          || (leaderships == 0
              && term.sessions.isKnownToOthers(image, brokerId, leaving.handedOverOffset));
    } finally {
      lock.unlock();
    }
  }

  /// Records that a broker's heartbeat connection was closed.
  public void onDisconnected(int brokerId) {
    lock.lock();
    try {
      @Nullable BrokerSession session = term == null ? null : term.sessions.find(brokerId);
      if (term != null && session != null) {
        session.isDisconnected = true;
        session.probeAtNanos = clock.nanos();
        term.changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  // --- Watching

  /// The body of the watcher's task.
  private void watch(Term watched) throws InterruptedException {
    for (SessionTable.Due due = awaitDue(watched); !due.isNothing(); due = awaitDue(watched)) {
      for (BrokerSession session : due.ended()) {
        LOG.warn(
            "Broker {} sent no heartbeat for {} ms: it is fenced",
            session.brokerId,
            settings.sessionTimeout().toMillis());
        fence(watched, session);
      }
      for (BrokerSession session : due.suspects()) {
        controller
            .image()
            .broker(session.brokerId)
            .ifPresent(
                broker ->
                    host.tasks()
                        .startDedicated(
                            "probe of broker " + session.brokerId,
                            () -> probe(watched, session, broker)));
      }
    }
  }

  /// Waits until something is due. Returns nothing when the term is over.
  private SessionTable.Due awaitDue(Term watched) throws InterruptedException {
    lock.lock();
    try {
      SessionTable.Due due = collectDue(watched);
      while (!watched.isOver && due.isNothing()) {
        clock.await(lock, watched.changed, watched.sessions.next());
        due = collectDue(watched);
      }
      if (watched.isOver) {
        return SessionTable.Due.NOTHING;
      }
      due.ended().forEach(session -> fencing.announce(session.brokerId));
      return due;
    } finally {
      lock.unlock();
    }
  }

  /// The leader of the quorum opens its connections itself, so this controller keeps leading even
  /// if no broker can connect to it. Before it fences all brokers, it lets another voter try.
  @GuardedBy("lock")
  private SessionTable.Due collectDue(Term watched) {
    if (!watched.isOver
        && clock.isPast(nextResignation)
        && watched.sessions.areAllSilent(controller.image(), clock.nanos())
        && controller.quorum().describe().voters().size() > 1
        && controller.quorum().hasLeaderLease()) {
      LOG.warn(
          "No other broker reaches this controller, so another voter is asked to lead. Check that they can connect to its controller listener");
      // The pause outlasts a term of each voter with its election. So if the brokers are really
      // gone, the first voter that leads a second time fences them.
      Duration round =
          settings
              .sessionTimeout()
              .multipliedBy(2L * controller.quorum().describe().voters().size());
      nextResignation = clock.deadlineIn(RESIGNATION_PAUSE.plus(round));
      watched.sessions.extendAll(clock.nanos());
      host.tasks().startDedicated("resignation", this::resign);
    }
    return watched.sessions.due(controller.image(), clock.nanos());
  }

  private void resign() {
    try {
      controller.resign();
    } catch (IOException e) {
      LOG.warn("This controller cannot let another voter lead: {}", e.getMessage());
    }
  }

  private void probe(Term watched, BrokerSession session, Broker broker)
      throws InterruptedException {
    long beatCount = beatCount(session);
    boolean isGone = probe.probeGone(broker);
    lock.lock();
    try {
      session.isProbed = false;
      boolean isSilent = session.beatCount == beatCount;
      if (isSilent) {
        session.noteProbed(clock.nanos(), settings.heartbeatInterval());
      }
      watched.changed.signalAll();
      session.hasAccepted |= !isGone;
      if (!isGone
          || !isSilent
          || !session.noteRefused(clock.nanos(), settings.heartbeatInterval())
          || watched.isOver) {
        return;
      }
      fencing.announce(session.brokerId);
    } finally {
      lock.unlock();
    }
    LOG.warn("Broker {} is gone: its address refuses connections; it is fenced", session.brokerId);
    fence(watched, session);
  }

  private long beatCount(BrokerSession session) {
    lock.lock();
    try {
      return session.beatCount;
    } finally {
      lock.unlock();
    }
  }

  /// Fences an announced broker asynchronously. If that fails, the broker gets a new session, which
  /// will expire again.
  private void fence(Term watched, BrokerSession session) {
    watched.elections.noteFailure(session.brokerId);
    fencing.fence(
        session.brokerId,
        session.brokerEpoch,
        () -> watchOver(session.brokerId, session.brokerEpoch));
  }
}

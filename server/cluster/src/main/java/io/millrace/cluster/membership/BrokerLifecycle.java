package io.millrace.cluster.membership;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.peer.ControllerChannel;
import io.millrace.cluster.peer.ControllerUnavailableException;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.metadata.Broker;
import io.millrace.metadata.DirectoryStatus;
import io.millrace.metadata.DiskUse;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImageListener;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.controller.node.SeenStamps;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.BrokerHeartbeatRequest;
import io.millrace.protocol.message.BrokerHeartbeatResponse;
import io.millrace.protocol.message.BrokerRegistrationResponse;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Registers this broker with the controller, and then sends heartbeats (KIP-631). The controller
/// fences a broker whose heartbeats it does not receive: a fenced broker leads no partition, and
/// clients are not sent to it.
///
/// [State] goes REGISTERING → FENCED → SERVING → LEAVING → GONE. It goes back to REGISTERING if the
/// controller does not know this broker any more, and from SERVING to FENCED and back as the
/// controller says. One task performs all transitions except those of [#leave].
public final class BrokerLifecycle implements ImageListener {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerLifecycle.class);

  private static final short REGISTRATION_VERSION = 4;
  private static final short HEARTBEAT_VERSION = 1;

  /// The backoff before a rejected registration is retried.
  private static final Duration REGISTRATION_RETRY = Duration.ofMillis(200);

  /// For how long beyond a session another process may have this broker's id.
  private static final Duration DUPLICATE_LIMIT = Duration.ofMinutes(1);

  /// After this many rejections, which take three seconds, the other broker with this id cannot be
  /// one that has just died. Other registration failures are logged at the same rate.
  private static final int TELLING_REFUSALS = 15;

  /// The pause before the next attempt while another controller is being elected.
  private static final Duration QUICK_RETRY = Duration.ofMillis(20);

  private enum State {
    REGISTERING,
    FENCED,
    SERVING,
    LEAVING,
    GONE
  }

  private final Host host;
  private final Clock clock;
  private final ControllerChannel controller;
  private final ClusterMetadata metadata;
  private final int brokerId;
  private final BrokerRegistration registration;
  private final Supplier<List<Uuid>> failedDirectories;

  private final MetadataStall stall;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  @GuardedBy("lock")
  private State state = State.REGISTERING;

  @GuardedBy("lock")
  private @Nullable IOException refusal;

  /// Whether the next heartbeat must be sent at once.
  @GuardedBy("lock")
  private boolean isInHurry;

  private volatile long brokerEpoch = -1;

  /// The session timeout that the controller last reported; initially the one in this broker's
  /// settings. Used only by the task.
  private HeartbeatTiming timing;

  /// The number of unexpected errors since the last registration. Used only by the task.
  private int refusals;

  /// The number of refusals as a duplicate since the last registration. Used only by the task.
  private int duplicateRefusals;

  /// When the session that the last heartbeat renewed expires.
  private volatile Deadline sessionEnd;

  private Tasks.@Nullable Task task;

  /// @param failedDirectories ids of log directories that have failed since the start
  public BrokerLifecycle(
      Host host,
      ControllerChannel controller,
      ClusterMetadata metadata,
      BrokerRegistration registration,
      Supplier<List<Uuid>> failedDirectories,
      HeartbeatTiming timing) {
    this.host = host;
    this.clock = host.clock();
    this.controller = controller;
    this.metadata = metadata;
    this.brokerId = registration.config().node().id();
    this.registration = registration;
    this.failedDirectories = failedDirectories;
    this.timing = timing;
    this.stall = new MetadataStall(clock);
    this.sessionEnd = clock.deadlineIn(Duration.ZERO);
  }

  /// Starts registering. [#awaitServing] returns once the broker may serve.
  public void start() {
    task = host.tasks().startDedicated("broker lifecycle", this::run);
  }

  /// Distinguishes this process from its predecessor in the metadata.
  public Uuid incarnation() {
    return registration.incarnation();
  }

  /// The epoch of this broker's registration (KIP-380), -1 before the first.
  public long brokerEpoch() {
    return brokerEpoch;
  }

  /// The epoch of the last registration of this process, -1 if there was none. Its response may not
  /// have arrived.
  public long lastEpoch() {
    return metadata
        .committed()
        .broker(brokerId)
        .filter(broker -> broker.incarnationId().equals(incarnation()))
        .map(broker -> Math.max(broker.epoch(), brokerEpoch))
        .orElse(brokerEpoch);
  }

  /// Whether this broker's session is certainly still alive. The controller counts the session from
  /// when it received the last heartbeat, this broker from when it sent it.
  public boolean isInTouch() {
    return !clock.isPast(sessionEnd);
  }

  /// Sends a heartbeat now, because the state of a log directory has changed: other brokers may
  /// have to lead its partitions.
  public void hurry() {
    lock.lock();
    try {
      isInHurry = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Waits until this broker is registered and unfenced, also in the metadata in effect on this
  /// node.
  ///
  /// Throws `IOException` with a one-line message for the operator if the controller rejects the
  /// registration.
  public void awaitServing() throws IOException, InterruptedException {
    lock.lock();
    try {
      while (state != State.SERVING || !isServingInImage()) {
        if (refusal != null) {
          throw refusal;
        }
        changed.await();
      }
    } finally {
      lock.unlock();
    }
  }

  private boolean isServingInImage() {
    return metadata
        .inForce()
        .broker(brokerId)
        .filter(broker -> broker.epoch() == brokerEpoch)
        .filter(Broker::isActive)
        .isPresent();
  }

  /// Ends the node if a snapshot has brought metadata from a backup. To be called before the
  /// replicas see the image, because they would delete the logs that it lacks.
  public void checkNotOlder(ImageDelta delta) {
    if (SeenStamps.in(delta.before(), brokerId, brokerEpoch).areMissingIn(delta.after())) {
      throw new UncheckedIOException(
          registration.disks().refuseOlderMetadata(delta.before().offset()));
    }
  }

  /// To be called once an image is in effect.
  @Override
  public void onImage(ImageDelta delta) {
    registration.disks().noteImage(delta);
    lock.lock();
    try {
      // This broker may have caught up with the metadata. The controller unfences it when it knows.
      isInHurry |= state == State.FENCED;
      if (isInHurry || delta.changedBrokers().contains(brokerId)) {
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Asks the controller to move this broker's leaderships to other brokers (controlled shutdown).
  /// Waits until they have moved, or until `deadline`; after that they move when the session
  /// expires.
  public void leave(Deadline deadline) throws InterruptedException {
    lock.lock();
    try {
      if (state == State.FENCED || state == State.SERVING) {
        state = State.LEAVING;
        changed.signalAll();
        while (state != State.GONE && !clock.isPast(deadline)) {
          clock.await(lock, changed, deadline);
        }
      }
      state = State.GONE;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Ends the task.
  public void stop() throws InterruptedException {
    lock.lock();
    try {
      state = State.GONE;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    Tasks.Task running = task;
    if (running != null) {
      running.cancel();
      running.join();
    }
  }

  private void run() throws IOException, InterruptedException {
    tellPace();
    for (State now = state(); now != State.GONE; now = state()) {
      switch (now) {
        case REGISTERING -> register();
        case FENCED, SERVING, LEAVING -> heartbeat(now == State.LEAVING);
        case GONE -> {}
      }
    }
  }

  private State state() {
    lock.lock();
    try {
      return state;
    } finally {
      lock.unlock();
    }
  }

  /// A process that kept trying would take over at the next restart of the broker that has its id.
  private void noteDuplicate() throws InterruptedException {
    String problem =
        "Another broker with id %d is running. Give this one a node.id of its own"
            .formatted(brokerId);
    if (++duplicateRefusals == TELLING_REFUSALS) {
      LOG.warn("{}", problem);
    }
    Duration refusedFor = REGISTRATION_RETRY.multipliedBy(duplicateRefusals);
    if (refusedFor.minus(DUPLICATE_LIMIT).compareTo(timing.sessionTimeout()) > 0) {
      refuse(problem);
    }
  }

  private void register() throws InterruptedException {
    try {
      BrokerRegistrationResponse response =
          (BrokerRegistrationResponse)
              controller.send(
                  ApiKey.BROKER_REGISTRATION,
                  REGISTRATION_VERSION,
                  registration.request(),
                  clock.deadlineIn(timing.sessionTimeout()));
      ErrorCode error = ErrorCode.forCode(response.errorCode());
      switch (error) {
        case NONE -> {
          registration.disks().noteRegistered(response.brokerEpoch(), response.wentBack());
          brokerEpoch = response.brokerEpoch();
          refusals = 0;
          duplicateRefusals = 0;
          moveTo(State.REGISTERING, State.FENCED);
        }
        // The previous process's session has not expired yet, or another controller is taking over.
        case DUPLICATE_BROKER_REGISTRATION -> {
          noteDuplicate();
          pause(REGISTRATION_RETRY);
        }
        case NOT_CONTROLLER, REQUEST_TIMED_OUT -> pause(REGISTRATION_RETRY);
        case INVALID_REGISTRATION -> {
          if (!registration.disks().acceptOlderMetadata()) {
            refuse(error + ": " + registration.disks().olderMetadata());
          }
          pause(REGISTRATION_RETRY);
        }
        // These errors persist until an operator intervenes.
        case BROKER_ID_NOT_REGISTERED ->
            refuse(
                error
                    + ": this node was removed from its cluster. Do not start it again, or empty its data directories to add it as a new node. "
                    + Removal.VOTER_ADVICE);
        case INCONSISTENT_CLUSTER_ID, UNSUPPORTED_VERSION, CLUSTER_AUTHORIZATION_FAILED ->
            refuse("the controller does not register broker " + brokerId + ": " + error);
        default -> {
          if (refusals++ % TELLING_REFUSALS == 0) {
            LOG.warn("The controller does not register broker {} yet: {}", brokerId, error);
          }
          pause(REGISTRATION_RETRY);
        }
      }
    } catch (ControllerUnavailableException e) {
      LOG.info("Cannot register yet: {}", e.getMessage());
    }
  }

  private void heartbeat(boolean isLeaving) throws IOException, InterruptedException {
    if (!isLeaving && stall.lastsAt(metadata.committed().offset())) {
      pause(timing.pace()); // The session runs out, here and at the controller.
      return;
    }
    Optional<DiskUse> diskUse = registration.disks().nextUse();
    BrokerHeartbeatRequest request =
        BrokerHeartbeatRequest.builder()
            .brokerId(brokerId)
            .brokerEpoch(brokerEpoch)
            // The controller unfences this broker once the broker has applied the metadata to its
            // partitions.
            .currentMetadataOffset(metadata.inForce().offset())
            .recordedStamps(SeenStamps.in(metadata.inForce(), brokerId, brokerEpoch).stamps())
            .wantFence(false)
            .wantShutDown(isLeaving)
            .offlineLogDirs(failedDirectories.get())
            .directoryStates(DirectoryStatus.toMessages(registration.disks().report()))
            .diskUse(diskUse.map(DiskUse::toMessage).orElse(null))
            .directorySpaces(diskUse.map(DiskUse::spaces).orElse(List.of()))
            .build();
    try {
      long sentAtNanos = clock.nanos();
      Deadline limit = clock.deadlineIn(timing.sessionTimeout());
      BrokerHeartbeatResponse response =
          (BrokerHeartbeatResponse)
              controller.send(ApiKey.BROKER_HEARTBEAT, HEARTBEAT_VERSION, request, limit);
      ErrorCode error = ErrorCode.forCode(response.errorCode());
      switch (error) {
        case NONE -> {
          adapt(response);
          // With a hung disk the broker hands over what it can, and keeps its sole replicas.
          stall.note(
              metadata.committed().offset(),
              registration.disks().hasStaleMetadata() ? -1 : response.committedOffset());
          if (!response.isFenced()) {
            sessionEnd = Deadline.after(sentAtNanos, timing.sessionTimeout());
          }
          heard(response);
        }
        case NOT_CONTROLLER, REQUEST_TIMED_OUT -> pause(QUICK_RETRY);
        // This process cannot roll back the metadata that it has seen.
        case INVALID_REGISTRATION ->
            throw registration.disks().refuseOlderMetadata(request.currentMetadataOffset());
        case STALE_BROKER_EPOCH, BROKER_ID_NOT_REGISTERED -> {
          LOG.warn(
              "The controller does not know this broker any more ({}): registering again", error);
          moveTo(State.FENCED, State.REGISTERING);
          moveTo(State.SERVING, State.REGISTERING);
          moveTo(State.LEAVING, State.GONE);
          // Always back off: the controller may forget this broker every time.
          clock.sleep(REGISTRATION_RETRY);
        }
        default -> {
          LOG.warn("The controller answered a heartbeat with {}", error);
          pause(timing.pace());
        }
      }
    } catch (ControllerUnavailableException e) {
      LOG.warn("No controller accepts this broker's heartbeats: {}", e.getMessage());
      // The quorum may have lost its majority to other nodes that stop at the same time.
      moveTo(State.LEAVING, State.GONE);
    }
  }

  private void heard(BrokerHeartbeatResponse response) throws InterruptedException {
    if (response.shouldShutDown()) {
      moveTo(State.LEAVING, State.GONE);
      return;
    }
    if (response.isFenced()) {
      moveTo(State.SERVING, State.FENCED);
      // The controller unfences this broker as soon as it has caught up with the metadata.
      pause(QUICK_RETRY);
      return;
    }
    moveTo(State.FENCED, State.SERVING);
    pause(state() == State.LEAVING ? QUICK_RETRY : timing.pace());
  }

  /// Adopts the session timeout of the controller, which has its own settings file. Older
  /// controllers do not report it.
  private void adapt(BrokerHeartbeatResponse response) {
    long timeoutMs = response.sessionTimeoutMs();
    boolean isUnlimited = timeoutMs >= Config.FOREVER.toMillis();
    if (timeoutMs == -1 || isUnlimited || timeoutMs == timing.sessionTimeout().toMillis()) {
      return;
    }
    timing = timing.under(Duration.ofMillis(timeoutMs));
    tellPace();
  }

  private void tellPace() {
    if (timing.pace().compareTo(timing.interval()) < 0) {
      LOG.warn(
          "Heartbeats are sent every {} ms, not every {} (broker.heartbeat.interval.ms): the"
              + " controller waits for them no longer than {} ms (its broker.session.timeout.ms)",
          timing.pace().toMillis(),
          timing.interval().toMillis(),
          timing.sessionTimeout().toMillis());
    }
  }

  private void moveTo(State from, State to) {
    lock.lock();
    try {
      if (state == from) {
        LOG.debug("Broker {} goes from {} to {}", brokerId, from, to);
        state = to;
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  private void refuse(String message) throws InterruptedException {
    lock.lock();
    try {
      if (refusal == null || !message.equals(refusal.getMessage())) {
        LOG.error(message);
      }
      refusal = new IOException(message);
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    pause(REGISTRATION_RETRY);
  }

  /// Waits, unless the state changes or a heartbeat is urgent.
  private void pause(Duration duration) throws InterruptedException {
    Deadline end = clock.deadlineIn(duration);
    lock.lock();
    try {
      State before = state;
      while (state == before && !isInHurry && !clock.isPast(end)) {
        clock.await(lock, changed, end);
      }
      isInHurry = false;
    } finally {
      lock.unlock();
    }
  }
}

package io.millrace.metadata.controller;

import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImageListener;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.controller.decision.Command;
import io.millrace.metadata.controller.decision.UrgentCommand;
import io.millrace.metadata.log.MetadataLog;
import io.millrace.metadata.log.Quorum;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.message.ErrorCode;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs [Command]s: decides them, appends their records, and returns their results once the records
/// are committed and applied.
///
/// The task that submits a command decides it ([Proposals]), and the records are queued. One task
/// appends all queued records at once, so that one disk write serves all waiting commands. When the
/// log delivers the records as committed, they are applied to the committed image, and the
/// submitting tasks wake up. Listeners run in a separate task ([ImageAnnouncer]), which may lag.
public final class ControllerRuntime implements Closeable, MetadataLog.Follower {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerRuntime.class);

  /// The pause before retrying an append that failed because the disk was full.
  private static final Duration FULL_DISK_PAUSE = Duration.ofMillis(200);

  private final Clock clock;
  private final Tasks tasks;
  private final MetadataLog log;
  private final Proposals proposals;
  private final ImageAnnouncer announcer = new ImageAnnouncer();
  private final List<CommitListener> commitListeners = new ArrayList<>();
  private final List<LeadershipListener> leadershipListeners = new ArrayList<>();

  private volatile ClusterImage image = ClusterImage.EMPTY;
  private volatile boolean isLoaded;
  private Tasks.@Nullable Task writer;

  /// Held while an image is published, because the log may deliver more records while [#start]
  /// still announces the first image. Taken before the lock of [Proposals], never after it.
  private final ReentrantLock publishing = new ReentrantLock();

  /// Whether the last append failed because the disk was full. Used by the writer only.
  private boolean isDiskFull;

  /// Written by the writer's task only.
  private volatile CommitTimes commits = CommitTimes.NONE;

  /// @param started this node's startup settings
  public ControllerRuntime(Host host, MetadataLog log, Config started) {
    this.clock = host.clock();
    this.tasks = host.tasks();
    this.log = log;
    this.proposals = new Proposals(host, started, log, this::image);
  }

  /// Adds a listener. Only allowed before [#start]. Listeners are called in the order in which they
  /// were added.
  public void addListener(ImageListener listener) {
    announcer.add(listener);
  }

  /// Calls the listeners again with the newest image, so that they can retry what failed.
  public void announceAgain() {
    announcer.announceAgain();
  }

  /// Adds a listener for the committed records. Only allowed before [#start].
  public void addCommitListener(CommitListener listener) {
    checkNotStarted();
    commitListeners.add(listener);
  }

  /// Adds a listener for when this node becomes or stops being the active controller. Only allowed
  /// before [#start].
  public void addLeadershipListener(LeadershipListener listener) {
    checkNotStarted();
    leadershipListeners.add(listener);
  }

  private void checkNotStarted() {
    if (isLoaded) {
      throw new IllegalStateException("listeners are added before the start");
    }
  }

  /// Reads the log, announces the resulting image as one change from the empty one, and starts
  /// accepting commands. Throws [IOException] if the log cannot be read.
  public void start() throws IOException {
    log.follow(this);
    publishing.lock();
    try {
      isLoaded = true;
      publish(ImageDelta.between(ClusterImage.EMPTY, image));
    } finally {
      publishing.unlock();
    }
    announcer.start(tasks);
    writer = tasks.startDedicated("controller", this::write);
  }

  /// The committed image.
  public ClusterImage image() {
    return image;
  }

  /// The nodes that keep the metadata log.
  public Quorum quorum() {
    return log.quorum();
  }

  /// Whether this node is the active controller, which decides commands.
  public boolean isLeading() {
    return proposals.isAccepting();
  }

  /// See [Proposals#tryPropose].
  boolean tryPropose(UrgentCommand<?> command) throws CommandFailedException {
    return proposals.tryPropose(command);
  }

  /// Decides a command, and waits until the decision is committed and applied on this node.
  public <A> A submit(Command<A> command, Deadline deadline)
      throws CommandFailedException, InterruptedException {
    return propose(command).await(deadline);
  }

  /// Decides a command. It takes effect, if at all, before any command that is proposed later.
  public <A> Proposal<A> propose(Command<A> command) throws CommandFailedException {
    return proposals.propose(command);
  }

  /// The body of the writer's task.
  private void write() throws IOException, InterruptedException {
    for (var group = proposals.takeGroup(); !group.isEmpty(); group = proposals.takeGroup()) {
      List<MetadataRecord> records = new ArrayList<>();
      group.forEach(pending -> records.addAll(pending.records));
      try {
        // A result without records still has to wait for the records that were appended before it.
        long offset =
            records.isEmpty() ? proposals.lastAppended() : append(group.getFirst().epoch, records);
        proposals.noteAppended(group, offset);
        isDiskFull = false;
      } catch (DiskFullException e) {
        if (!isDiskFull) {
          LOG.error(
              "The metadata cannot change until there is free disk space: {}", e.getMessage());
          isDiskFull = true;
        }
        if (!proposals.requeue(group)) {
          return;
        }
        clock.sleep(FULL_DISK_PAUSE);
      } catch (MetadataLog.NotLeaderException e) {
        proposals.failEpoch(group);
      } catch (MetadataLog.TooLargeException e) {
        proposals.splitOrRefuse(group, String.valueOf(e.getMessage()));
      } catch (IOException e) {
        proposals.stop(
            group,
            new CommandFailedException(
                ErrorCode.KAFKA_STORAGE_ERROR, "The metadata log cannot be written"));
        throw e;
      } catch (RuntimeException e) {
        proposals.stop(
            group,
            new CommandFailedException(
                ErrorCode.UNKNOWN_SERVER_ERROR, "The controller stopped because of a bug"));
        throw e;
      }
    }
  }

  private long append(int epoch, List<MetadataRecord> records)
      throws MetadataLog.NotLeaderException,
          MetadataLog.TooLargeException,
          IOException,
          InterruptedException {
    long begin = clock.nanos();
    long offset = log.append(epoch, records);
    commits = commits.plus(clock.nanos() - begin);
    return offset;
  }

  /// How long this node's appends took to commit while it was the active controller.
  public CommitTimes commits() {
    return commits;
  }

  @Override
  public void onSnapshot(long offset, int epoch, List<MetadataRecord> records) {
    publish(ImageDelta.between(image, ClusterImage.of(offset, epoch, records)));
    commitListeners.forEach(listener -> listener.onSnapshot(offset, epoch));
  }

  @Override
  public void onCommitted(long baseOffset, int epoch, List<MetadataRecord> records) {
    publish(ImageDelta.of(image, baseOffset, epoch, records));
    proposals.noteCommitted();
    commitListeners.forEach(listener -> listener.onCommitted(baseOffset, epoch, records));
  }

  /// Images are not announced while the log is loading, because they may be long outdated.
  private void publish(ImageDelta delta) {
    publishing.lock();
    try {
      image = delta.after();
      if (isLoaded) {
        announcer.announce(delta);
      }
    } finally {
      publishing.unlock();
    }
  }

  @Override
  public MetadataLog.Snapshot snapshot() {
    ClusterImage now = image;
    return new MetadataLog.Snapshot(now.offset(), now.epoch(), now.toRecords());
  }

  @Override
  public void onLeading(int epoch) {
    proposals.lead(epoch);
    leadershipListeners.forEach(listener -> listener.onLeading(epoch));
  }

  @Override
  public void onNotLeading() {
    proposals.endLeading();
    leadershipListeners.forEach(LeadershipListener::onNotLeading);
  }

  /// See [MetadataLog#resign].
  public void resign() throws IOException {
    log.resign();
  }

  /// Stops accepting commands, and closes the log. Waiting commands fail, but records that were
  /// written stay written.
  @Override
  public void close() throws IOException {
    proposals.stop(
        List.of(),
        new CommandFailedException(ErrorCode.NOT_CONTROLLER, "The controller is shutting down"));
    Tasks.@Nullable Task running = writer;
    if (running != null) {
      try {
        running.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    log.close();
    announcer.close();
  }
}

package io.millrace.broker;

import io.millrace.broker.SimulatedQuorum.Entry;
import io.millrace.host.Deadline;
import io.millrace.host.Tasks;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandFailedException;
import io.millrace.metadata.log.MetadataLog;
import io.millrace.metadata.log.Quorum;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.simulator.SimulatedHost;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// The metadata log as one process of a node sees it: what [SimulatedQuorum] lets it know.
final class SimulatedMetadataLog implements MetadataLog, Quorum {
  private final SimulatedQuorum quorum;
  private final SimulatedHost host;
  private final int incarnation;
  private final int nodeId;
  private final boolean isVoter;
  private final SplittableRandom random;

  private @Nullable Follower follower;
  private Tasks.@Nullable Task delivery;

  /// How many entries were delivered.
  private int position;

  /// The node that this one believes to be the leader.
  private int knownLeader = NOBODY;

  private int knownEpoch;

  /// The epoch that this node was told it leads in, -1 if it does not know of any.
  private int leadingEpoch = -1;

  private boolean isHandingOver;
  private boolean isClosed;

  SimulatedMetadataLog(
      SimulatedQuorum quorum,
      SimulatedHost host,
      int nodeId,
      int position,
      SplittableRandom random) {
    this.quorum = quorum;
    this.host = host;
    this.incarnation = host.incarnation();
    this.nodeId = nodeId;
    this.isVoter = quorum.voters().stream().anyMatch(voter -> voter.nodeId() == nodeId);
    this.position = position;
    this.random = random;
  }

  static Duration micros(int count) {
    return Duration.ofNanos(1_000L * count);
  }

  int nodeId() {
    return nodeId;
  }

  SimulatedHost host() {
    return host;
  }

  /// Whether the process that owns this log is running.
  boolean isAlive() {
    return follower != null
        && !isClosed
        && host.isUp()
        && !host.isPaused()
        && host.incarnation() == incarnation;
  }

  @Override
  public void follow(Follower newFollower) {
    if (follower != null) {
      throw new IllegalStateException("a log is followed once");
    }
    int known = position;
    position = 0;
    handOver(newFollower, known);
    follower = newFollower;
    delivery = host.tasks().start("metadata log", this::deliver);
  }

  /// The task that delivers updates to this node.
  private void deliver() throws InterruptedException {
    while (!isClosed) {
      host.clock().sleep(micros(lagMicros()));
      if (!isClosed && quorum.reachesMajority(this) && !quorum.isDelayed(nodeId)) {
        isHandingOver = true;
        learn(Objects.requireNonNull(follower));
        isHandingOver = false;
      }
    }
  }

  /// How long this node's updates are delayed.
  private int lagMicros() {
    if (leadingEpoch >= 0 || quorum.isCalm() || random.nextInt(200) > 0) {
      return 1_000 + random.nextInt(leadingEpoch >= 0 ? 4_000 : 20_000);
    }
    return random.nextInt(random.nextInt(4) == 0 ? 5_000_000 : 500_000);
  }

  private void learn(Follower to) {
    knownLeader = quorum.leaderId();
    knownEpoch = quorum.epoch();
    stopLeading(to, knownEpoch);
    int end = quorum.committedCount();
    handOver(to, random.nextInt(4) > 0 ? end : position + random.nextInt(end - position + 1));
    if (isVoter
        && leadingEpoch < 0
        && quorum.isLeader(this)
        && position >= quorum.electedAt()
        && random.nextInt(3) > 0) {
      leadingEpoch = quorum.epoch();
      to.onLeading(leadingEpoch);
    }
  }

  private void stopLeading(Follower to, int newestEpoch) {
    if (leadingEpoch >= 0 && (newestEpoch > leadingEpoch || !quorum.isLeader(this, leadingEpoch))) {
      leadingEpoch = -1;
      to.onNotLeading();
    }
  }

  private void handOver(Follower to, int end) {
    while (position < end) {
      boolean bySnapshot =
          leadingEpoch < 0 && end - position > 1 && random.nextInt(position == 0 ? 2 : 6) == 0;
      if (bySnapshot) {
        int count = position + 1 + random.nextInt(end - position);
        ClusterImage image = quorum.imageAfter(count);
        position = count;
        to.onSnapshot(image.offset(), image.epoch(), image.toRecords());
      } else {
        Entry next = quorum.committed(position);
        stopLeading(to, next.epoch());
        position++;
        to.onCommitted(next.baseOffset(), next.epoch(), next.records());
      }
      quorum.learnt(nodeId, position);
      if (random.nextInt(20) == 0) {
        checkSnapshot(to.snapshot());
      }
    }
  }

  /// All nodes have the same state after the same records.
  private void checkSnapshot(Snapshot snapshot) {
    ClusterImage image = quorum.imageAfter(position);
    if (snapshot.offset() != image.offset() || !snapshot.records().equals(image.toRecords())) {
      throw new IllegalStateException(
          "node %d has at offset %d of the metadata log what others have not: %s instead of %s"
              .formatted(nodeId, image.offset(), snapshot, image.toRecords()));
    }
  }

  @Override
  public long append(int epoch, List<MetadataRecord> records)
      throws IOException, NotLeaderException {
    try {
      pause(3_000);
      if (leadingEpoch != epoch) {
        throw notLeader(epoch);
      }
      return quorum.isLeader(this, epoch) ? appendAsLeader(epoch, records) : appendAsZombie(epoch);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("append was interrupted");
    }
  }

  private long appendAsLeader(int epoch, List<MetadataRecord> records)
      throws InterruptedException, NotLeaderException {
    Entry entry = quorum.take(records);
    if (random.nextInt(4) == 0) {
      return entry.lastOffset(); // its outcome is not known yet
    }
    while (!quorum.isCommitted(entry)) {
      if (!quorum.isLeader(this, epoch)) {
        pause(random.nextBoolean() ? 10_000 : 1_500_000);
        if (random.nextInt(3) == 0) {
          return entry.lastOffset(); // others may have put other records there
        }
        throw notLeader(epoch);
      }
      pause(2_000);
    }
    if (random.nextInt(3) == 0) {
      pause(20_000); // the follower gets it before this returns
    }
    return entry.lastOffset();
  }

  /// Appends as a deposed leader: nothing that it appends will be committed.
  private long appendAsZombie(int epoch) throws InterruptedException, NotLeaderException {
    long offset = quorum.endOffset() + 1;
    if (random.nextInt(3) == 0) {
      return offset;
    }
    // A real leader steps down by itself when it reaches no majority.
    for (Deadline end = host.clock().deadlineIn(Duration.ofSeconds(30));
        leadingEpoch == epoch && !host.clock().isPast(end); ) {
      pause(10_000);
    }
    throw notLeader(epoch);
  }

  private void pause(int mostMicros) throws InterruptedException {
    host.clock().sleep(micros(200 + random.nextInt(mostMicros)));
  }

  private NotLeaderException notLeader(int epoch) {
    return new NotLeaderException("node " + nodeId + " does not lead in epoch " + epoch);
  }

  @Override
  public Quorum quorum() {
    return this;
  }

  @Override
  public Description describe() {
    long end = quorum.imageAfter(position).offset() + 1;
    List<Replica> replicas =
        quorum.voters().stream()
            .map(voter -> new Replica(voter.nodeId(), voter.directoryId(), end, -1, -1))
            .toList();
    return new Description(knownLeader, knownEpoch, end, quorum.voters(), replicas, List.of());
  }

  @Override
  public boolean hasLeaderLease() {
    return leadingEpoch >= 0 && quorum.isLeader(this, leadingEpoch);
  }

  @Override
  public void addVoter(Voter voter, Deadline deadline) throws CommandFailedException {
    throw unchangeable();
  }

  @Override
  public void removeVoter(int voterId, Uuid directoryId, Deadline deadline)
      throws CommandFailedException {
    throw unchangeable();
  }

  private static CommandFailedException unchangeable() {
    return new CommandFailedException(
        ErrorCode.UNSUPPORTED_VERSION, "The voters of a simulated quorum do not change");
  }

  @Override
  public void close() throws IOException {
    isClosed = true;
    Tasks.@Nullable Task running = delivery;
    if (running == null || isHandingOver) {
      return;
    }
    running.cancel();
    try {
      running.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

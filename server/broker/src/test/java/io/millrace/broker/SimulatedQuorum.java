package io.millrace.broker;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.log.MetadataLog;
import io.millrace.metadata.log.Quorum;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.simulator.NetworkFaults;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A model of the nodes that keep the metadata log. It gives each a [MetadataLog], and is more
/// hostile than a real quorum. It has a global view, but tells a node only what a real quorum
/// might, and when:
///
/// - Leaders also change without a cause, and epochs skip numbers. A deposed leader believes that
///   it leads until it learns otherwise, in particular while it is paused or isolated.
/// - A leader's records may be committed at once, later, by the next leader, or never, and neither
///   the result nor the exception of [MetadataLog#append] says which.
/// - Each node learns late, sometimes by seconds, in pieces, and from a snapshot instead of
///   records. After a restart it begins at some position that it had reached before.
/// - A node leads and learns only while it has two-way contact with a majority of the voters.
///   Committed records are never lost.
///
/// Nothing here waits for anything that a node holds, so that a node can go down at any point.
final class SimulatedQuorum {
  private static final int MAX_EPOCH_STEP = 3;

  private final NetworkFaults network;
  private final Simulation simulation;
  private final SimulatedHost world;
  private final List<Quorum.Voter> voters;
  private final SplittableRandom random;
  private final TreeMap<Integer, SimulatedMetadataLog> logs = new TreeMap<>();

  /// Each node's position, which bounds what it knows after a restart.
  private final TreeMap<Integer, Integer> learnt = new TreeMap<>();

  private final List<Entry> committed = new ArrayList<>();

  /// The image after each entry.
  private final List<ClusterImage> images = new ArrayList<>();

  /// The latest leader's uncommitted entries, in order.
  private final ArrayDeque<Entry> tail = new ArrayDeque<>();

  private @Nullable SimulatedMetadataLog leader;
  private int epoch;

  /// How many entries were committed when the leader was elected.
  private int electedAt;

  private boolean isCommitting;
  private boolean isRestless = true;
  private int elections;
  private int delayed = Quorum.NOBODY;

  /// The records of one append.
  record Entry(long baseOffset, int epoch, List<MetadataRecord> records) {
    long lastOffset() {
      return baseOffset + records.size() - 1;
    }
  }

  /// A quorum of `voters`, whose hosts are named as in the simulation.
  SimulatedQuorum(Simulation simulation, List<Quorum.Voter> voters) {
    this.simulation = simulation;
    this.network = simulation.network();
    this.voters = List.copyOf(voters);
    this.random = new SplittableRandom(simulation.seed() * 31 + 17);
    voters.forEach(voter -> simulation.host(voter.host()));
    world = simulation.host("quorum");
    world.tasks().start("elections", this::changeLeaders);
  }

  /// A quorum that has only the first `count` committed entries of this one, as after all voters
  /// were copied at that moment.
  SimulatedQuorum copy(int count, List<Quorum.Voter> newVoters) {
    SimulatedQuorum copy = new SimulatedQuorum(simulation, newVoters);
    copy.committed.addAll(committed.subList(0, count));
    copy.images.addAll(images.subList(0, count));
    copy.epoch = imageAfter(count).epoch();
    return copy;
  }

  /// Creates a node's new log; its previous one belonged to a process that has ended. A non-voter
  /// follows and never leads.
  MetadataLog logFor(SimulatedHost host, int nodeId) {
    int known = learnt.getOrDefault(nodeId, 0);
    int position = known == 0 || random.nextInt(3) > 0 ? known : random.nextInt(known + 1);
    var log = new SimulatedMetadataLog(this, host, nodeId, position, random.split());
    logs.put(nodeId, log);
    return log;
  }

  /// From now on, elects a leader only when there is none, so that the cluster can settle.
  void calmDown() {
    isRestless = false;
  }

  /// Keeps all news from this node, until the next call. [Quorum#NOBODY] ends the delay.
  void delay(int nodeId) {
    delayed = nodeId;
  }

  boolean isDelayed(int nodeId) {
    return delayed == nodeId;
  }

  /// Deposes the current leader.
  void deposeLeader() {
    leader = null;
  }

  /// The node that leads, or [Quorum#NOBODY].
  int leaderId() {
    return leader == null ? Quorum.NOBODY : leader.nodeId();
  }

  int epoch() {
    return epoch;
  }

  int elections() {
    return elections;
  }

  /// The metadata that all nodes will converge on.
  ClusterImage image() {
    return images.isEmpty() ? ClusterImage.EMPTY : images.getLast();
  }

  boolean isCalm() {
    return !isRestless;
  }

  List<Quorum.Voter> voters() {
    return voters;
  }

  int committedCount() {
    return committed.size();
  }

  Entry committed(int index) {
    return committed.get(index);
  }

  /// The image of the first `count` entries.
  ClusterImage imageAfter(int count) {
    return count == 0 ? ClusterImage.EMPTY : images.get(count - 1);
  }

  int electedAt() {
    return electedAt;
  }

  void learnt(int nodeId, int count) {
    learnt.merge(nodeId, count, Math::max);
  }

  boolean isLeader(SimulatedMetadataLog log, int inEpoch) {
    return leader == log && epoch == inEpoch;
  }

  boolean isLeader(SimulatedMetadataLog log) {
    return leader == log;
  }

  /// Accepts records from the leader, which may be committed later or never.
  Entry take(List<MetadataRecord> records) {
    Entry last = tail.isEmpty() ? null : tail.getLast();
    long base = last == null ? endOffset() : last.lastOffset() + 1;
    Entry entry = new Entry(base, epoch, List.copyOf(records));
    tail.add(entry);
    if (!isCommitting) {
      isCommitting = true;
      world.tasks().start("commits", this::commits);
    }
    return entry;
  }

  /// Whether this very entry was committed, not another leader's at the same offset.
  @SuppressWarnings("ReferenceEquality")
  boolean isCommitted(Entry entry) {
    for (int i = committed.size() - 1; i >= 0; i--) {
      Entry other = committed.get(i);
      if (other.baseOffset() <= entry.baseOffset()) {
        return other == entry;
      }
    }
    return false;
  }

  long endOffset() {
    return committed.isEmpty() ? 0 : committed.getLast().lastOffset() + 1;
  }

  /// Whether a node has two-way contact with a majority of the voters, counting itself if it is
  /// one.
  boolean reachesMajority(SimulatedMetadataLog log) {
    int reached = 0;
    for (Quorum.Voter voter : voters) {
      SimulatedMetadataLog other = logs.get(voter.nodeId());
      if (other != null && other.isAlive() && areConnected(log.host(), other.host())) {
        reached++;
      }
    }
    return log.isAlive() && reached > voters.size() / 2;
  }

  private boolean areConnected(SimulatedHost one, SimulatedHost other) {
    return one == other
        || (!network.isCut(one.name(), other.name()) && !network.isCut(other.name(), one.name()));
  }

  /// The task that commits while there are uncommitted entries.
  private void commits() throws InterruptedException {
    while (!tail.isEmpty()) {
      world.clock().sleep(SimulatedMetadataLog.micros(commitMicros()));
      SimulatedMetadataLog leading = leader;
      if (leading != null && reachesMajority(leading)) {
        int count = 1 + random.nextInt(Math.max(1, tail.size()));
        for (int i = 0; i < count && !tail.isEmpty(); i++) {
          commit(tail.removeFirst());
        }
      }
    }
    isCommitting = false;
  }

  private int commitMicros() {
    return isRestless && random.nextInt(50) == 0
        ? random.nextInt(500_000)
        : 300 + random.nextInt(5_000);
  }

  private void commit(Entry entry) {
    ClusterImage image = image();
    for (int i = 0; i < entry.records.size(); i++) {
      image = image.apply(entry.baseOffset + i, entry.epoch, entry.records.get(i));
    }
    committed.add(entry);
    images.add(image);
  }

  /// The task that elects and deposes leaders.
  private void changeLeaders() throws InterruptedException {
    long lostSince = -1;
    while (true) {
      world.clock().sleep(SimulatedMetadataLog.micros(10_000 + random.nextInt(100_000)));
      SimulatedMetadataLog leading = leader;
      long now = simulation.nanos();
      if (leading == null) {
        lostSince = -1;
        elect();
      } else if (reachesMajority(leading)) {
        lostSince = -1;
        if (isRestless && random.nextInt(200) == 0) {
          leader = null;
        }
      } else if (lostSince < 0) {
        lostSince = now;
      } else if (now - lostSince > 200_000_000 + random.nextLong(600_000_000)) {
        leader = null;
      }
    }
  }

  private void elect() {
    List<SimulatedMetadataLog> candidates = new ArrayList<>();
    for (Quorum.Voter voter : voters) {
      SimulatedMetadataLog log = logs.get(voter.nodeId());
      if (log != null && reachesMajority(log)) {
        candidates.add(log);
      }
    }
    if (candidates.isEmpty() || random.nextInt(4) == 0) {
      return;
    }
    leader = candidates.get(random.nextInt(candidates.size()));
    epoch += 1 + random.nextInt(MAX_EPOCH_STEP);
    elections++;
    // The old leader's records that the electing voters have are committed under the new leader.
    for (int kept = random.nextInt(tail.size() + 1); kept > 0; kept--) {
      commit(tail.removeFirst());
    }
    tail.clear();
    electedAt = committed.size();
  }
}

package io.millrace.quorum;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Clock;
import io.millrace.host.Deadline;
import io.millrace.metadata.log.Quorum.Voter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a voter that came back from a backup or a snapshot out of elections. Its directory is
/// consistent in itself, but lacks entries that it has acknowledged. Together with a voter that was
/// down when they were committed, it would elect a leader without them.
///
/// Only the other voters can know. So voters tell each other their [Progress], which never goes
/// down, and keep what they hear ([WitnessFile]). A voter that hears of a higher progress of its
/// own than it has is *behind*. Then it neither votes nor stands for election, with two ways out:
///
/// - It catches up with a leader that was elected without it.
/// - All voters answer, and the candidate's log is as long as any of theirs. Nothing better can be
///   had then, as after a restore of the whole cluster.
///
/// A voter takes part in an election with another one only after they have compared notes. A backup
/// that is newer than all that the running voters have heard cannot be noticed.
///
/// A majority that was restored while the others were down goes on from the backup, and commits
/// other entries than these have. So notes also carry a checksum of the last committed entry. A
/// voter whose log differs from that of the majority ends.
final class Witnesses {
  private static final Logger LOG = LoggerFactory.getLogger(Witnesses.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /// The time for which the end of another voter's log counts as known.
  private static final Duration FRESH = Duration.ofSeconds(3);

  private static final int NOTE_BYTES = 4 + 1 + 3 * 16 + 8 + 1;

  static final long NO_CHECKSUM = -1;

  /// The term and the committed index that a voter has made durable ([VoteShadow]).
  record Progress(long term, long committedIndex) {
    static final Progress NONE = new Progress(-1, -1);

    boolean isBelow(Progress other) {
      return term < other.term || committedIndex < other.committedIndex;
    }

    Progress max(Progress other) {
      return new Progress(
          Math.max(term, other.term), Math.max(committedIndex, other.committedIndex));
    }
  }

  /// What this class needs of the running engine.
  interface Engine {
    Progress progress();

    /// The last entry of the log.
    TermIndex logEnd() throws IOException;

    /// A checksum of an entry; [#NO_CHECKSUM] if the log does not have it.
    long checksum(long index) throws IOException;

    /// Ends the node.
    void fail(IOException reason);

    /// The other voters.
    List<Voter> peers() throws IOException;
  }

  /// The message in both directions.
  ///
  /// @param hasRecovered whether the sender was behind and has caught up, so that its progress
  ///   replaces what is known of it
  /// @param yours what the sender knows of the receiver
  /// @param checksum of the sender's entry at its committed index
  /// @param differs whether the sender has found another committed entry in the receiver's note
  private record Note(
      int nodeId,
      boolean hasRecovered,
      Progress own,
      TermIndex logEnd,
      Progress yours,
      long checksum,
      boolean differs) {
    ByteBuffer encode() {
      ByteBuffer bytes = ByteBuffer.allocate(NOTE_BYTES);
      bytes.putInt(nodeId).put((byte) (hasRecovered ? 1 : 0));
      bytes.putLong(own.term).putLong(own.committedIndex);
      bytes.putLong(logEnd.getTerm()).putLong(logEnd.getIndex());
      bytes.putLong(yours.term).putLong(yours.committedIndex);
      return bytes.putLong(checksum).put((byte) (differs ? 1 : 0)).flip();
    }

    static Note decode(ByteBuffer bytes) throws IOException {
      if (bytes.remaining() < NOTE_BYTES) {
        throw new IOException("a note of " + bytes.remaining() + " bytes from another voter");
      }
      return new Note(
          bytes.getInt(),
          bytes.get() != 0,
          new Progress(bytes.getLong(), bytes.getLong()),
          TermIndex.valueOf(bytes.getLong(), bytes.getLong()),
          new Progress(bytes.getLong(), bytes.getLong()),
          bytes.getLong(),
          bytes.get() != 0);
    }
  }

  private record LogEnd(TermIndex entry, Deadline freshUntil) {}

  private final Clock clock;
  private final int nodeId;
  private final WitnessFile file;
  private final QuorumTransport transport;
  private final Engine engine;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final TreeMap<Integer, Progress> known;

  /// The voters with which this process has compared notes, or which are too old for that.
  @GuardedBy("lock")
  private final Set<Integer> compared = new HashSet<>();

  @GuardedBy("lock")
  private final Map<Integer, LogEnd> logEnds = new HashMap<>();

  /// The voters in whose last note this one has found another committed entry.
  @GuardedBy("lock")
  private final Set<Integer> foundDifferent = new HashSet<>();

  /// These, and the voters that have found the same in this one's.
  @GuardedBy("lock")
  private final Set<Integer> diverged = new TreeSet<>();

  @GuardedBy("lock")
  private boolean hasRecovered;

  private volatile boolean isBehind;
  private volatile boolean hasAskedAll;

  Witnesses(Clock clock, int nodeId, WitnessFile file, QuorumTransport transport, Engine engine) {
    this.clock = clock;
    this.nodeId = nodeId;
    this.file = file;
    this.transport = transport;
    this.engine = engine;
    this.known = new TreeMap<>(file.content().known());
    this.isBehind = file.content().isBehind();
  }

  boolean isBehind() {
    return isBehind;
  }

  /// The body of the task that keeps the other voters informed. Ends when `isOpen` is false.
  void run(BooleanSupplier isOpen) throws InterruptedException {
    while (isOpen.getAsBoolean()) {
      try {
        List<Voter> peers = engine.peers();
        List<Integer> against = divergedVoters();
        for (Voter peer : peers) {
          tryToCompare(peer);
        }
        // Only now, so that they have heard of it and disregard what this voter knows of them.
        if (against.size() > (peers.size() + 1) / 2) {
          engine.fail(
              new IOException(
                  "voters %s have gone on from a backup, and this node has the history that they lack. Records that were acknowledged after the backup are in this node's directories only: keep a copy of them. Then replace this voter as one that lost its disk (docs/cluster.md)"
                      .formatted(against)));
        }
        hasAskedAll = true;
        save();
      } catch (IOException e) {
        LOG.debug("The progress of the other voters is not kept: {}", e.getMessage());
      }
      clock.sleep(INTERVAL);
    }
  }

  private List<Integer> divergedVoters() {
    lock.lock();
    try {
      return List.copyOf(diverged);
    } finally {
      lock.unlock();
    }
  }

  private void tryToCompare(Voter peer) throws InterruptedException {
    try {
      compare(peer);
    } catch (IOException e) {
      LOG.trace("Voter {} does not compare notes: {}", peer.nodeId(), e.getMessage());
    }
  }

  void save() throws IOException {
    WitnessFile.Content content;
    lock.lock();
    try {
      content = new WitnessFile.Content(isBehind, new TreeMap<>(known));
    } finally {
      lock.unlock();
    }
    file.write(content);
  }

  /// Compares notes with a voter. A candidate does so before each request for a vote.
  void compare(Voter peer) throws IOException, InterruptedException {
    ByteBuffer request = RpcMessage.of(RpcMessage.PROGRESS, noteFor(peer.nodeId()).encode());
    ByteBuffer answer = transport.call(peer, request, clock.deadlineIn(INTERVAL));
    if (RpcMessage.isUnknownKind(answer)) {
      noteCompared(peer.nodeId());
    } else {
      take(Note.decode(RpcMessage.answered(answer)));
    }
  }

  /// Answers the note of another voter.
  ByteBuffer answer(ByteBuffer content) throws IOException {
    Note theirs = Note.decode(content);
    take(theirs);
    return RpcMessage.answer(noteFor(theirs.nodeId()).encode());
  }

  private Note noteFor(int peer) throws IOException {
    TermIndex logEnd = engine.logEnd();
    Progress own = engine.progress();
    long checksum = engine.checksum(own.committedIndex());
    lock.lock();
    try {
      return new Note(
          nodeId,
          hasRecovered,
          own,
          logEnd,
          known.getOrDefault(peer, Progress.NONE),
          checksum,
          foundDifferent.contains(peer));
    } finally {
      lock.unlock();
    }
  }

  private void compareLogs(Note note) throws IOException {
    long index = note.own().committedIndex();
    long own = index <= engine.progress().committedIndex() ? engine.checksum(index) : NO_CHECKSUM;
    boolean differs =
        own != NO_CHECKSUM && note.checksum() != NO_CHECKSUM && own != note.checksum();
    lock.lock();
    try {
      if (differs) {
        foundDifferent.add(note.nodeId());
      } else {
        foundDifferent.remove(note.nodeId());
      }
      if (!differs && !note.differs()) {
        diverged.remove(note.nodeId());
      } else if (diverged.add(note.nodeId())) {
        LOG.error(
            "Voter {} has committed other metadata than this one: a majority of the voters was restored from a backup, and has gone on without the rest",
            note.nodeId());
      }

    } finally {
      lock.unlock();
    }
  }

  private void take(Note note) throws IOException {
    compareLogs(note);
    lock.lock();
    try {
      Progress own = engine.progress();
      if (diverged.contains(note.nodeId())) {
        // There is no catching up with another history.
        isBehind = false;
      } else if (own.isBelow(note.yours()) && !hasRecovered && !isBehind) {
        isBehind = true;
        LOG.error(
            "This voter is at term {} and index {} of the metadata log, but voter {} has seen it at"
                + " term {} and index {}: its directory comes from a backup or a snapshot. It takes"
                + " no part in elections until it has caught up with a leader, or until all voters"
                + " are running. If one of them is lost for good, stop the others and delete {} on"
                + " each; changes of the metadata may then be lost",
            own.term(),
            own.committedIndex(),
            note.nodeId(),
            note.yours().term(),
            note.yours().committedIndex(),
            file.path());
      }
      known.merge(
          note.nodeId(), note.own(), (old, now) -> note.hasRecovered() ? now : old.max(now));
      logEnds.put(note.nodeId(), new LogEnd(note.logEnd(), clock.deadlineIn(FRESH)));
      compared.add(note.nodeId());
    } finally {
      lock.unlock();
    }
  }

  private void noteCompared(int peer) {
    lock.lock();
    try {
      compared.add(peer);
    } finally {
      lock.unlock();
    }
  }

  /// Throws `IOException` if this voter must stay out of an election with `peer`, whose candidate's
  /// log ends with `candidate`.
  void checkElection(int peer, TermIndex candidate) throws IOException {
    List<Voter> peers = engine.peers();
    lock.lock();
    try {
      if (!hasAskedAll || !compared.contains(peer)) {
        throw new IOException("voter " + nodeId + " has not compared notes with the others yet");
      }
      if (diverged.contains(peer)) {
        throw new IOException("voters " + nodeId + " and " + peer + " have different logs");
      }
      if (isBehind && !isLongest(candidate, peers)) {
        throw new IOException("voter " + nodeId + " has lost entries, and waits for a leader");
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private boolean isLongest(TermIndex candidate, List<Voter> peers) {
    for (Voter peer : peers) {
      LogEnd end = logEnds.get(peer.nodeId());
      if (end == null || clock.isPast(end.freshUntil()) || end.entry().compareTo(candidate) > 0) {
        return false;
      }
    }
    return true;
  }

  /// Notes that this voter leads, or has everything that its leader has committed.
  void noteCaughtUp() {
    if (!isBehind) {
      return;
    }
    lock.lock();
    try {
      isBehind = false;
      hasRecovered = true;
    } finally {
      lock.unlock();
    }
    LOG.info("This voter has caught up with the metadata log, and takes part in elections again");
  }
}

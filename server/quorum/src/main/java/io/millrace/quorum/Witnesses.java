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
import java.util.function.Predicate;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a voter that was restored from a backup or a disk snapshot out of elections. Its directory
/// is self-consistent, but lacks entries that it has acknowledged. Together with a voter that was
/// down when they were committed, it would elect a leader without them.
///
/// Only the other voters can detect this. So voters exchange notes with their [Progress], which
/// never decreases, and persist what they receive ([WitnessFile]). A voter that learns that it once
/// had more progress than it has now is *behind*. It then neither votes nor becomes a candidate,
/// until one of two things happens:
///
/// - It catches up with a leader that was elected without it.
/// - All voters respond, and the candidate's log is at least as long as each of theirs. No better
///   leader exists then, as after a restore of the whole cluster.
///
/// Two voters take part in an election together only after they have exchanged notes. A backup that
/// is newer than everything the running voters have recorded cannot be detected.
///
/// A majority that was restored while the others were down continues from the backup, and commits
/// entries that differ from theirs. So notes also carry a checksum of the last committed entry. A
/// voter whose log differs from the majority's exits.
final class Witnesses {
  private static final Logger LOG = LoggerFactory.getLogger(Witnesses.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /// How often an unchanged note is sent again. A voter that has news, or has started, sends its
  /// own.
  private static final Duration REPEAT = Duration.ofSeconds(5);

  /// How long the reported end of another voter's log is trusted.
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

  /// The engine as this class uses it.
  interface Engine {
    Progress progress();

    /// The last entry of the log.
    TermIndex logEnd() throws IOException;

    /// A checksum of an entry; [#NO_CHECKSUM] if the log does not have it.
    long checksum(long index) throws IOException;

    /// Stops the node with an error.
    void fail(IOException reason);

    /// The other voters.
    List<Voter> peers() throws IOException;
  }

  /// The message that voters exchange, in both directions.
  ///
  /// @param hasRecovered whether the sender was behind and has caught up, so that its progress
  ///   replaces the recorded one
  /// @param yours the receiver's progress as the sender has recorded it
  /// @param checksum the checksum of the sender's entry at its commit index
  /// @param differs whether the sender found a conflicting committed entry in the receiver's note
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

  private record Sent(Note note, Deadline repeatAt) {}

  private final Clock clock;
  private final int nodeId;
  private final WitnessFile file;
  private final QuorumTransport transport;
  private final Engine engine;

  /// Whether the directory had no committed entry at the start, so that it is new and no backup.
  private final boolean startedEmpty;

  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final TreeMap<Integer, Progress> known;

  /// The voters with which this process has exchanged notes, or whose version is too old for that.
  @GuardedBy("lock")
  private final Set<Integer> compared = new HashSet<>();

  @GuardedBy("lock")
  private final Map<Integer, LogEnd> logEnds = new HashMap<>();

  /// The voters whose last note showed a conflicting committed entry.
  @GuardedBy("lock")
  private final Set<Integer> foundDifferent = new HashSet<>();

  /// The voters in `foundDifferent`, plus those that found a conflict in this voter's note.
  @GuardedBy("lock")
  private final Set<Integer> diverged = new TreeSet<>();

  @GuardedBy("lock")
  private boolean hasRecovered;

  /// The last note that each voter has responded to. Used only by [#run].
  private final Map<Integer, Sent> sent = new HashMap<>();

  private volatile boolean isBehind;
  private volatile boolean hasAskedAll;

  Witnesses(Clock clock, int nodeId, WitnessFile file, QuorumTransport transport, Engine engine) {
    this.clock = clock;
    this.nodeId = nodeId;
    this.file = file;
    this.transport = transport;
    this.engine = engine;
    this.startedEmpty = engine.progress().committedIndex() < 0;
    this.known = new TreeMap<>(file.content().known());
    this.isBehind = file.content().isBehind();
  }

  boolean isBehind() {
    return isBehind;
  }

  /// The body of the task that keeps the other voters informed. Ends when `isOpen` is false.
  ///
  /// @param isDeferred whether a voter cannot be asked yet
  void run(BooleanSupplier isOpen, Predicate<Voter> isDeferred) throws InterruptedException {
    while (isOpen.getAsBoolean()) {
      try {
        List<Voter> peers = engine.peers();
        boolean asksAll = peers.stream().noneMatch(isDeferred);
        List<Integer> against = divergedAmong(peers);
        for (Voter peer : peers) {
          tryToCompare(peer);
        }
        // Fail only after the exchange, so that the others know of the conflict and disregard this
        // voter's record of their progress.
        if (against.size() > (peers.size() + 1) / 2) {
          engine.fail(
              new IOException(
                  "voters %s have continued from a backup, and this node has the history that they lack. Records that were acknowledged after the backup are in this node's directories only: keep a copy of them. Then replace this voter as one that lost its disk (docs/cluster.md)"
                      .formatted(against)));
        }
        if (asksAll) {
          hasAskedAll = true;
        }
        save();
      } catch (IOException e) {
        LOG.debug("The progress of the other voters could not be stored: {}", e.getMessage());
      }
      clock.sleep(INTERVAL);
    }
  }

  /// Observers and removed nodes send notes too, but are no part of a majority.
  private List<Integer> divergedAmong(List<Voter> peers) {
    lock.lock();
    try {
      return diverged.stream()
          .filter(id -> peers.stream().anyMatch(peer -> peer.nodeId() == id))
          .toList();
    } finally {
      lock.unlock();
    }
  }

  private void tryToCompare(Voter peer) throws InterruptedException {
    try {
      Note note = noteFor(peer.nodeId());
      Sent last = sent.get(peer.nodeId());
      // A voter that is behind needs fresh ends of the others' logs.
      if (isBehind || last == null || !last.note().equals(note) || clock.isPast(last.repeatAt())) {
        exchange(peer, note);
        sent.put(peer.nodeId(), new Sent(note, clock.deadlineIn(REPEAT)));
      }
    } catch (IOException e) {
      LOG.trace("Voter {} did not exchange its progress: {}", peer.nodeId(), e.getMessage());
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

  /// Exchanges notes with a voter. A candidate does so before each vote request.
  void compare(Voter peer) throws IOException, InterruptedException {
    exchange(peer, noteFor(peer.nodeId()));
  }

  private void exchange(Voter peer, Note note) throws IOException, InterruptedException {
    ByteBuffer request = RpcMessage.of(RpcMessage.PROGRESS, note.encode());
    ByteBuffer answer = transport.call(peer, request, clock.deadlineIn(INTERVAL));
    if (RpcMessage.isUnknownKind(answer)) {
      noteCompared(peer.nodeId());
    } else {
      take(Note.decode(RpcMessage.answered(answer)));
    }
  }

  /// Responds to another voter's note.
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

  static boolean differ(long checksum, long other) {
    return checksum != NO_CHECKSUM && other != NO_CHECKSUM && checksum != other;
  }

  private void compareLogs(Note note) throws IOException {
    long index = note.own().committedIndex();
    long own = index <= engine.progress().committedIndex() ? engine.checksum(index) : NO_CHECKSUM;
    boolean differs = differ(own, note.checksum());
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
            "Voter {} has committed different metadata than this one: a majority of the voters was restored from a backup, and has continued without the rest",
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
        // A diverged log cannot catch up.
        isBehind = false;
      } else if (own.isBelow(note.yours()) && !hasRecovered && !isBehind) {
        isBehind = true;
        logBehind(own, note);
      }
      known.merge(
          note.nodeId(), note.own(), (old, now) -> note.hasRecovered() ? now : old.max(now));
      logEnds.put(note.nodeId(), new LogEnd(note.logEnd(), clock.deadlineIn(FRESH)));
      compared.add(note.nodeId());
    } finally {
      lock.unlock();
    }
  }

  private void logBehind(Progress own, Note note) {
    if (startedEmpty) {
      LOG.info(
          "Voter {} has known this node with an earlier directory. It takes no part in elections until it has caught up with a leader",
          note.nodeId());
      return;
    }
    LOG.error(
        "This voter is at term {} and index {} of the metadata log, but voter {} has seen it at"
            + " term {} and index {}: its directory comes from a backup or a snapshot, or"
            + " another machine has taken over its node.id. It takes"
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

  private void noteCompared(int peer) {
    lock.lock();
    try {
      compared.add(peer);
    } finally {
      lock.unlock();
    }
  }

  /// Throws `IOException` if this voter must stay out of an election with `peer`, in which the
  /// candidate's log ends with `candidate`.
  void checkElection(int peer, TermIndex candidate) throws IOException {
    List<Voter> peers = engine.peers();
    lock.lock();
    try {
      if (!hasAskedAll || !compared.contains(peer)) {
        throw new IOException(
            "voter " + nodeId + " has not exchanged its progress with the others yet");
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

  /// Records that this voter leads, or has everything that its leader has committed.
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

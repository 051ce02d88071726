package io.millrace.quorum;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Disk;
import io.millrace.host.DiskFullException;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import io.millrace.metadata.log.MetadataLogException;
import io.millrace.quorum.file.CheckedFile;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A second copy of what a voter must never forget: its term, its vote in it, and its commit index.
/// The engine renames its own file into place without an fsync of the directory, and reads a
/// missing file as term 0. So after a power loss a voter could vote twice.
///
/// The copy is file `vote-shadow`: magic, version, group, term, committed index, length and text of
/// the vote, CRC32C. It is durable before any message that depends on a term or vote leaves the
/// node. At startup the two files are compared:
///
/// - A: They agree. The node starts.
/// - B: The engine's file is newer: it has a later term, or a vote in the same term where the copy
///   has none. The node crashed before it wrote the copy, and so before it sent the vote. It
///   starts.
/// - C: The copy is newer, or the votes in the same term differ. A candidate's slow write has
///   replaced a later one, because the engine does not lock it. Its file is restored from the copy.
/// - D: One of them is missing or cannot be read. The node does not start. If the engine's file is
///   empty, it is restored as in C.
/// - E: The log ends before the commit index in the copy. The log was rolled back, and the node
///   does not start.
///
/// So a crash never loses a vote that was sent to another node, and the term need not be raised
/// after it.
final class VoteShadow {
  static final String NAME = "vote-shadow";

  private static final Logger LOG = LoggerFactory.getLogger(VoteShadow.class);
  private static final int MAGIC = 0x4d525653;
  private static final int VERSION = 1;

  /// A term and the vote in it (empty if none). `committedIndex` is the engine's last entry that is
  /// known to be committed and was flushed here.
  record Vote(long term, String votedFor, long committedIndex) {
    boolean isSameVoteAs(Vote other) {
      return term == other.term && votedFor.equals(other.votedFor);
    }
  }

  private final Disk disk;
  private final Tasks tasks;
  private final Path directory;
  private final UUID group;
  private final Path engineFile;

  /// Held while the copy is written.
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private boolean isFailed;

  /// Guards the tasks that wait for a write. If both locks are needed, [#lock] is taken first.
  private final ReentrantLock waiting = new ReentrantLock();

  private final Condition written = waiting.newCondition();

  private volatile Vote last;

  private VoteShadow(Host host, Path directory, UUID group, Path engineFile, Vote last) {
    this.disk = host.disk();
    this.tasks = host.tasks();
    this.directory = directory;
    this.group = group;
    this.engineFile = engineFile;
    this.last = last;
  }

  /// Creates the copy for a new voter.
  static void create(Host host, Path directory, UUID group, long term) throws IOException {
    Path engineFile = QuorumDirectory.engineFile(directory, group);
    new VoteShadow(host, directory, group, engineFile, new Vote(-1, "", -1))
        .save(new Vote(term, "", -1));
  }

  /// Reads the copy, and compares it with the engine's file `engineFile`.
  static VoteShadow open(Host host, Path directory, UUID group, Path engineFile)
      throws IOException {
    Vote copy = read(host.disk(), directory.resolve(NAME), group);
    // The engine renames its file into place even if the disk was too full for its content.
    if (host.disk().exists(engineFile) && host.disk().size(engineFile) == 0) {
      restore(host.disk(), engineFile, copy);
    }
    Vote engine = readEngineFile(host.disk(), engineFile);
    boolean isBack = engine.term < copy.term;
    boolean isOtherVote =
        engine.term == copy.term
            && !copy.votedFor.isEmpty()
            && !copy.votedFor.equals(engine.votedFor);
    if (isBack || isOtherVote) {
      LOG.warn( // C
          "{} says term {} and vote '{}'. It is set to term {} and vote '{}', which this node may have told others",
          engineFile,
          engine.term,
          engine.votedFor,
          copy.term,
          copy.votedFor);
      restore(host.disk(), engineFile, copy);
    }
    return new VoteShadow(host, directory, group, engineFile, copy);
  }

  /// The copy has every term and vote that was sent to other nodes. An interruption leaves the file
  /// empty, and the next start does it again.
  private static void restore(Disk disk, Path engineFile, Vote copy) throws IOException {
    Properties vote = new Properties();
    vote.setProperty("term", Long.toString(copy.term));
    vote.setProperty("votedFor", copy.votedFor);
    StringWriter text = new StringWriter();
    vote.store(text, null);
    try (Disk.File file = disk.open(engineFile, Disk.OpenMode.EXISTING)) {
      file.truncate(0);
      file.write(StandardCharsets.UTF_8.encode(text.toString()), 0);
      file.force();
    }
  }

  private static MetadataLogException refused(String why) {
    return new MetadataLogException(
        why
            + ". It cannot vote any more without risking that two nodes lead at once. "
            + QuorumDirectory.REMEDY);
  }

  private static Vote read(Disk disk, Path path, UUID group) throws IOException {
    checkExists(disk, path); // D
    @Nullable ByteBuffer bytes = CheckedFile.read(disk, path, MAGIC, VERSION);
    int bodySize = 4 + 4 + 16 + 8 + 8 + 4;
    if (bytes == null
        || bytes.remaining() < bodySize
        || bytes.getInt(0) != MAGIC
        || bytes.getInt(4) != VERSION) {
      throw refused(path + " is damaged"); // D
    }
    UUID found = new UUID(bytes.getLong(8), bytes.getLong(16));
    if (!found.equals(group)) {
      throw new MetadataLogException(
          "%s belongs to another cluster. Start the node with the log directories and the cluster id that belong together"
              .formatted(path));
    }
    byte[] votedFor = new byte[bytes.getInt(40)];
    bytes.get(bodySize, votedFor);
    return new Vote(
        bytes.getLong(24), new String(votedFor, StandardCharsets.UTF_8), bytes.getLong(32));
  }

  private static Vote readEngineFile(Disk disk, Path path) throws IOException {
    checkExists(disk, path); // D
    String text = StandardCharsets.UTF_8.decode(CheckedFile.readAll(disk, path)).toString();
    Properties properties = new Properties();
    properties.load(new StringReader(text));
    @Nullable String term = properties.getProperty("term");
    if (term == null || !term.matches("\\d{1,18}")) {
      throw refused(path + " is damaged"); // D
    }
    return new Vote(Long.parseLong(term), properties.getProperty("votedFor", ""), -1);
  }

  private static void checkExists(Disk disk, Path path) throws IOException {
    if (!disk.exists(path)) {
      throw refused(path + " is missing");
    }
  }

  /// The engine's last entry that is known to be committed and was flushed here; -1 if none is.
  long committedIndex() {
    return last.committedIndex;
  }

  Witnesses.Progress progress() {
    Vote known = last;
    return new Witnesses.Progress(known.term, known.committedIndex);
  }

  /// Checks that the log reaches the stored commit index. Throws [MetadataLogException] otherwise
  /// (case E).
  void checkLog(long lastIndex) throws MetadataLogException {
    long committed = last.committedIndex;
    if (lastIndex < committed) {
      throw refused(
          "The log in %s ends at index %d, but this node knew it to be committed up to %d"
              .formatted(directory, lastIndex, committed));
    }
  }

  /// Returns when the copy holds the term and vote of `now`. The committed index is written only
  /// when these change, or if `always`.
  void keep(Vote now, boolean always) throws IOException {
    Vote known = last;
    // The engine's file may lack the vote that the copy has.
    boolean isKnown = now.term == known.term && (now.votedFor.isEmpty() || now.isSameVoteAs(known));
    if (isKnown && !(always && now.committedIndex > known.committedIndex)) {
      return;
    }
    Save save = new Save(now, always);
    // The engine may interrupt its threads at any time, which would close the file in the middle of
    // the write.
    tasks.startDedicated("vote-shadow", () -> run(save));
    waiting.lock();
    try {
      while (!save.isDone) {
        written.awaitUninterruptibly();
      }
      if (save.failure != null) {
        throw new IOException("the vote could not be stored in " + directory, save.failure);
      }
    } finally {
      waiting.unlock();
    }
  }

  /// Makes a vote durable before it is sent. Returns false if it must not be sent, because the copy
  /// has a later term or another vote.
  boolean tryKeepVote(long term, String candidate) throws IOException {
    Vote vote = new Vote(term, candidate, -1);
    keep(vote, false);
    return last.isSameVoteAs(vote);
  }

  /// A write, and the tasks that wait for it.
  private static final class Save {
    final Vote vote;
    final boolean always;
    boolean isDone;
    @Nullable Exception failure;

    Save(Vote vote, boolean always) {
      this.vote = vote;
      this.always = always;
    }
  }

  private void run(Save save) {
    @Nullable Exception failure = null;
    lock.lock();
    try {
      Vote known = last;
      // Tasks may arrive here in a different order than they read the engine's vote.
      boolean isNewer =
          save.vote.term > known.term
              || (save.vote.term == known.term
                  && known.votedFor.isEmpty()
                  && !save.vote.votedFor.isEmpty());
      if (isNewer) {
        save(save.vote);
      } else if (save.always && save.vote.term == known.term) {
        save(new Vote(known.term, known.votedFor, save.vote.committedIndex));
      }
    } catch (IOException | RuntimeException e) {
      failure = e;
    } finally {
      lock.unlock();
    }
    waiting.lock();
    try {
      save.failure = failure;
      save.isDone = true;
      written.signalAll();
    } finally {
      waiting.unlock();
    }
  }

  private void save(Vote vote) throws IOException {
    lock.lock();
    try {
      if (isFailed) {
        throw new IOException("an earlier write of " + directory.resolve(NAME) + " failed");
      }
      isFailed = true;
      if (!vote.isSameVoteAs(last)) {
        // The engine's file has to be durable before its copy, whatever order the file system
        // prefers.
        disk.forceDirectory(Objects.requireNonNull(engineFile.getParent()));
      }
      byte[] votedFor = vote.votedFor.getBytes(StandardCharsets.UTF_8);
      ByteBuffer bytes = ByteBuffer.allocate(44 + votedFor.length);
      bytes.putInt(MAGIC).putInt(VERSION);
      bytes.putLong(group.getMostSignificantBits()).putLong(group.getLeastSignificantBits());
      bytes.putLong(vote.term).putLong(Math.max(vote.committedIndex, last.committedIndex));
      bytes.putInt(votedFor.length).put(votedFor).flip();
      try {
        CheckedFile.write(disk, directory, NAME, bytes);
      } catch (DiskFullException e) {
        if (!vote.isSameVoteAs(last)) {
          throw e;
        }
        // No other node depends on the commit index. It is written again once there is space.
        isFailed = false;
        return;
      }
      last = new Vote(vote.term, vote.votedFor, Math.max(vote.committedIndex, last.committedIndex));
      isFailed = false;
    } finally {
      lock.unlock();
    }
  }
}

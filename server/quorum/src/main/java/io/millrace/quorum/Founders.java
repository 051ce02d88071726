package io.millrace.quorum;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.metadata.log.MetadataLogException;
import io.millrace.metadata.log.Quorum.Voter;
import io.millrace.protocol.Uuid;
import io.millrace.quorum.file.CheckedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Prevents a voter that has lost its directory from voting again as if it were new. It may have
/// held one of two copies of committed records, and may have forgotten votes.
///
/// Directories are not formatted by hand, so a voter without a directory creates one, and cannot
/// know whether it had one before. But the other voters can. Every new directory gets a random
/// mark, and a quorum starts once all its initial voters have exchanged their marks. Each voter
/// stores all marks, and from then on refuses a node whose mark has changed. So the first start
/// needs all voters; later starts need only a majority.
///
/// File `founders`: magic, version, number of initial voters, node id and mark of each voter whose
/// mark is known, CRC32C.
final class Founders {
  static final String NAME = "founders";

  private static final Logger LOG = LoggerFactory.getLogger(Founders.class);

  private static final int MAGIC = 0x4d524644;
  private static final int VERSION = 1;
  private static final int HEADER_SIZE = 12;
  private static final int MARK_SIZE = 4 + 16;

  private static final Duration ATTEMPT = Duration.ofSeconds(1);
  private static final Duration PAUSE = Duration.ofMillis(50);

  /// After this time a starting node logs which voter it is waiting for, and then again every
  /// [#REMINDER].
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  private static final Duration REMINDER = Duration.ofMinutes(1);

  private final Host host;
  private final Path directory;
  private final int nodeId;

  /// The number of initial voters.
  private final int count;

  private final ReentrantLock lock = new ReentrantLock();

  /// The known marks, by node id.
  @GuardedBy("lock")
  private final TreeMap<Integer, Uuid> marks;

  private Founders(Host host, Path directory, int nodeId, int count, Map<Integer, Uuid> marks) {
    this.host = host;
    this.directory = directory;
    this.nodeId = nodeId;
    this.count = count;
    this.marks = new TreeMap<>(marks);
  }

  /// Creates the mark of a new directory. A node that is not an initial voter does not wait for
  /// others, because the leader adds it.
  static void create(Host host, Path directory, int nodeId, int voterCount) throws IOException {
    Uuid mark = new Uuid(host.entropy().nextLong(), host.entropy().nextLong());
    new Founders(host, directory, nodeId, Math.max(1, voterCount), Map.of(nodeId, mark)).save();
  }

  static Founders open(Host host, Path directory, int nodeId) throws IOException {
    Path path = directory.resolve(NAME);
    @Nullable ByteBuffer bytes =
        host.disk().exists(path) ? CheckedFile.read(host.disk(), path, MAGIC, VERSION) : null;
    if (bytes == null
        || bytes.remaining() < HEADER_SIZE
        || bytes.getInt() != MAGIC
        || bytes.getInt() != VERSION) {
      throw new MetadataLogException(path + " is missing or damaged. " + QuorumDirectory.REMEDY);
    }
    int count = bytes.getInt();
    TreeMap<Integer, Uuid> marks = new TreeMap<>();
    while (bytes.remaining() >= MARK_SIZE) {
      marks.put(bytes.getInt(), new Uuid(bytes.getLong(), bytes.getLong()));
    }
    return new Founders(host, directory, nodeId, count, marks);
  }

  /// Returns when the marks of all `voters` are known. After the first start it returns
  /// immediately.
  ///
  /// Throws [MetadataLogException] if one of them knows this node by a different mark.
  void gather(List<Voter> voters, QuorumTransport transport, BooleanSupplier isClosing)
      throws IOException, InterruptedException {
    if (voters.isEmpty() && !isComplete()) {
      throw new MetadataLogException(
          "%s was created for a quorum that never formed. Start this node with an empty data directory"
              .formatted(directory));
    }
    Deadline patience = host.clock().deadlineIn(PATIENCE);
    while (!isComplete()) {
      if (isClosing.getAsBoolean()) {
        throw new IOException("closed before the quorum formed");
      }
      boolean tells = host.clock().isPast(patience);
      for (Voter voter : voters) {
        if (!isKnown(voter.nodeId())) {
          exchange(voter, voters, transport, tells);
        }
      }
      if (tells) {
        patience = host.clock().deadlineIn(REMINDER);
      }
      host.clock().sleep(PAUSE);
    }
  }

  private void exchange(Voter voter, List<Voter> voters, QuorumTransport transport, boolean tells)
      throws IOException, InterruptedException {
    ByteBuffer answer;
    try {
      answer =
          RpcMessage.answered(
              transport.call(
                  voter,
                  RpcMessage.of(RpcMessage.EXCHANGE_MARKS, introduction(voters)),
                  host.clock().deadlineIn(ATTEMPT)));
    } catch (QuorumTransport.OtherClusterException e) {
      throw new MetadataLogException(
          "%s is new, and node %d belongs to another cluster. If this is the first start, give all voters the same controller.quorum.voters and empty data directories. If this node was in the quorum before, its volume is missing: mount it. If it is lost: %s"
              .formatted(directory, voter.nodeId(), QuorumDirectory.REMEDY));
    } catch (IOException e) {
      logWaiting(tells, voter, String.valueOf(e.getMessage()));
      return;
    }
    if (answer.remaining() < MARK_SIZE) {
      throw new MetadataLogException.LostVoter(
          "Node %d was in the metadata quorum before, according to node %d, but %s is new: its log and its votes are lost. %s"
              .formatted(nodeId, voter.nodeId(), directory, QuorumDirectory.REMEDY));
    }
    int answering = answer.getInt();
    if (answering == voter.nodeId()) {
      learn(answering, new Uuid(answer.getLong(), answer.getLong()));
    } else {
      logWaiting(tells, voter, "node " + answering + " answers there");
    }
  }

  private static void logWaiting(boolean tells, Voter voter, String problem) {
    if (tells) {
      LOG.info(
          "The first start of a quorum needs all of its voters. Waiting for node {} at {}:{}: {}."
              + " If the list of voters was wrong, correct it on all, and start with empty data"
              + " directories",
          voter.nodeId(),
          voter.host(),
          voter.port(),
          problem);
    }
  }

  /// Responds to another node's mark with this node's mark. The response is empty if the other
  /// node's mark has changed, or if it never was an initial voter.
  ByteBuffer answer(ByteBuffer content, List<Voter> voters) throws IOException {
    // Earlier versions send no checksum.
    if (!isComplete()
        && content.remaining() >= MARK_SIZE + Integer.BYTES
        && content.getInt(content.position() + MARK_SIZE) != checksum(voters)) {
      return RpcMessage.error(
          new IOException("node " + nodeId + " is configured with different voters"));
    }
    boolean isSame =
        content.remaining() >= MARK_SIZE
            && learn(content.getInt(), new Uuid(content.getLong(), content.getLong()));
    return RpcMessage.answer(isSame ? own() : ByteBuffer.allocate(0));
  }

  /// Stores the mark of a node if none is stored yet. Returns whether `mark` equals the stored one.
  private boolean learn(int node, Uuid mark) throws IOException {
    lock.lock();
    try {
      if (!marks.containsKey(node) && marks.size() < count) {
        marks.put(node, mark);
        save();
      }
      return mark.equals(marks.get(node));
    } finally {
      lock.unlock();
    }
  }

  /// Whether this directory was created as one of several initial voters.
  boolean hasPeers() {
    return count > 1;
  }

  boolean isComplete() {
    lock.lock();
    try {
      return marks.size() == count;
    } finally {
      lock.unlock();
    }
  }

  private boolean isKnown(int node) {
    lock.lock();
    try {
      return marks.containsKey(node);
    } finally {
      lock.unlock();
    }
  }

  /// This node's mark, and a checksum of the voter list: nodes with different lists must not form a
  /// quorum.
  private ByteBuffer introduction(List<Voter> voters) {
    return ByteBuffer.allocate(MARK_SIZE + Integer.BYTES)
        .put(own())
        .putInt(checksum(voters))
        .flip();
  }

  private static int checksum(List<Voter> voters) {
    return voters.stream()
        .map(voter -> voter.nodeId() + "@" + voter.host() + ":" + voter.port())
        .sorted()
        .collect(Collectors.joining(","))
        .hashCode();
  }

  private ByteBuffer own() {
    lock.lock();
    try {
      ByteBuffer bytes = ByteBuffer.allocate(MARK_SIZE);
      put(bytes, nodeId, Objects.requireNonNull(marks.get(nodeId)));
      return bytes.flip();
    } finally {
      lock.unlock();
    }
  }

  private static void put(ByteBuffer bytes, int node, Uuid mark) {
    bytes.putInt(node).putLong(mark.mostSignificantBits()).putLong(mark.leastSignificantBits());
  }

  private void save() throws IOException {
    lock.lock();
    try {
      ByteBuffer bytes = ByteBuffer.allocate(HEADER_SIZE + marks.size() * MARK_SIZE);
      bytes.putInt(MAGIC).putInt(VERSION).putInt(count);
      marks.forEach((node, mark) -> put(bytes, node, mark));
      CheckedFile.write(host.disk(), directory, NAME, bytes.flip());
    } finally {
      lock.unlock();
    }
  }
}

package io.millrace.quorum;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.metadata.log.MetadataLogException;
import io.millrace.metadata.log.Quorum.Voter;
import io.millrace.protocol.Uuid;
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
/// Directories are not formatted by hand here, so a voter without a directory creates one, and
/// cannot know whether there was one before. But the others can know. Every new directory gets a
/// random mark, and a quorum begins when all its first voters have exchanged their marks. Each of
/// them keeps all marks, and from then on refuses a node that comes with another one. So the first
/// start needs all voters; later ones need only a majority.
///
/// File `founders`: magic, version, number of first voters, node id and mark of each whose mark is
/// known, CRC32C.
final class Founders {
  static final String NAME = "founders";

  private static final Logger LOG = LoggerFactory.getLogger(Founders.class);

  private static final int MAGIC = 0x4d524644;
  private static final int VERSION = 1;
  private static final int HEADER_SIZE = 12;
  private static final int MARK_SIZE = 4 + 16;

  private static final Duration ATTEMPT = Duration.ofSeconds(1);
  private static final Duration PAUSE = Duration.ofMillis(50);

  /// After this time a start logs which voter it waits for, and then again every [#REMINDER].
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  private static final Duration REMINDER = Duration.ofMinutes(1);

  private final Host host;
  private final Path directory;
  private final int nodeId;

  /// The number of first voters of the quorum.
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

  /// Creates the mark of a new directory. A node that is not among the first voters waits for
  /// nobody, because the leader adds it.
  static void create(Host host, Path directory, int nodeId, int voterCount) throws IOException {
    Uuid mark = new Uuid(host.entropy().nextLong(), host.entropy().nextLong());
    new Founders(host, directory, nodeId, Math.max(1, voterCount), Map.of(nodeId, mark)).save();
  }

  static Founders open(Host host, Path directory, int nodeId) throws IOException {
    Path path = directory.resolve(NAME);
    @Nullable ByteBuffer bytes =
        host.disk().exists(path) ? CheckedFile.read(host.disk(), path) : null;
    if (bytes == null
        || bytes.remaining() < HEADER_SIZE
        || bytes.getInt() != MAGIC
        || bytes.getInt() != VERSION) {
      throw new MetadataLogException(path + " is missing or damaged. " + QuorumDirectory.WAY_OUT);
    }
    int count = bytes.getInt();
    TreeMap<Integer, Uuid> marks = new TreeMap<>();
    while (bytes.remaining() >= MARK_SIZE) {
      marks.put(bytes.getInt(), new Uuid(bytes.getLong(), bytes.getLong()));
    }
    return new Founders(host, directory, nodeId, count, marks);
  }

  /// Returns when the marks of all `voters` are known. After the first start that is at once.
  ///
  /// Throws [MetadataLogException] if one of them knows this node by another mark.
  void gather(List<Voter> voters, QuorumTransport transport, BooleanSupplier isClosing)
      throws IOException, InterruptedException {
    if (voters.isEmpty() && !isComplete()) {
      throw new MetadataLogException(
          "%s was made for a quorum that never began. Start this node with an empty data directory"
              .formatted(directory));
    }
    Deadline patience = host.clock().deadlineIn(PATIENCE);
    while (!isComplete()) {
      if (isClosing.getAsBoolean()) {
        throw new IOException("closed before the quorum began");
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
              .formatted(directory, voter.nodeId(), QuorumDirectory.WAY_OUT));
    } catch (IOException e) {
      tell(tells, voter, String.valueOf(e.getMessage()));
      return;
    }
    if (answer.remaining() < MARK_SIZE) {
      throw new MetadataLogException(
          "Node %d was in the metadata quorum before, says node %d, but %s is new: what it held and whom it voted for is lost. %s"
              .formatted(nodeId, voter.nodeId(), directory, QuorumDirectory.WAY_OUT));
    }
    int answering = answer.getInt();
    if (answering == voter.nodeId()) {
      learn(answering, new Uuid(answer.getLong(), answer.getLong()));
    } else {
      tell(tells, voter, "node " + answering + " answers there");
    }
  }

  private static void tell(boolean tells, Voter voter, String problem) {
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

  /// Answers another node's mark with that of this node. The answer is empty if the other node has
  /// changed its mark, or never was one of the first voters.
  ByteBuffer answer(ByteBuffer content, List<Voter> voters) throws IOException {
    // Earlier versions send no checksum.
    if (!isComplete()
        && content.remaining() >= MARK_SIZE + Integer.BYTES
        && content.getInt(content.position() + MARK_SIZE) != checksum(voters)) {
      return RpcMessage.error(new IOException("node " + nodeId + " was given other voters"));
    }
    boolean isSame =
        content.remaining() >= MARK_SIZE
            && learn(content.getInt(), new Uuid(content.getLong(), content.getLong()));
    return RpcMessage.answer(isSame ? own() : ByteBuffer.allocate(0));
  }

  /// Keeps the mark of a node if there is none yet. Returns whether `mark` is the one that is kept.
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

  private boolean isComplete() {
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

  /// The own mark, and a checksum of the voters: nodes with different lists must not begin.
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

package io.millrace.broker.replicas;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.cluster.peer.PeerConnections;
import io.millrace.host.Clock;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.record.BatchCursor;
import io.millrace.protocol.record.RecordBatches;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.file.OffsetRange;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.Read;
import io.millrace.storage.log.RemoteLog;
import io.millrace.storage.repair.OtherReplicas;
import io.millrace.storage.segment.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the other replicas of a partition, and then its object store, for records that the log of
/// this broker has lost.
public final class PeerRecords implements OtherReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(PeerRecords.class);

  private static final Duration DOWNLOAD_TIMEOUT = Duration.ofSeconds(5);
  private static final int READ_BYTES = 1 << 20;

  private final Clock clock;
  private final int brokerId;
  private final ClusterMetadata metadata;
  private final PeerConnections peers;
  private final DirectoryAssignments assignments;

  public PeerRecords(
      Clock clock,
      int brokerId,
      ClusterMetadata metadata,
      PeerConnections peers,
      DirectoryAssignments assignments) {
    this.clock = clock;
    this.brokerId = brokerId;
    this.metadata = metadata;
    this.peers = peers;
    this.assignments = assignments;
  }

  private static Optional<Partition> placement(ClusterImage image, PartitionLog log) {
    return image
        .topic(log.partition().topic())
        .filter(topic -> topic.id().equals(log.topicId()))
        .map((Topic topic) -> topic.partition(log.partition().partition()));
  }

  /// The other replicas that have all committed records.
  private Set<Integer> complete(Partition placement) {
    Set<Integer> complete = new LinkedHashSet<>(placement.isr());
    complete.addAll(placement.elr());
    complete.remove(brokerId);
    return complete;
  }

  @Override
  public Answer read(PartitionLog log, OffsetRange missing) throws InterruptedException {
    ClusterImage image = metadata.committed();
    Optional<Partition> placement = placement(image, log);
    if (placement.isEmpty()) {
      return new Answer.Unknown(); // The log of the metadata, which must not have a gap.
    }
    Set<Integer> complete = complete(placement.get());
    Set<Integer> all = new LinkedHashSet<>(complete);
    all.addAll(placement.get().replicas());
    all.remove(brokerId);
    boolean isUnknown = false;
    boolean isCompleteUnknown = false;
    List<OptionalLong> damaged = new ArrayList<>();
    TreeMap<Long, Answer> laterParts = new TreeMap<>();
    for (int id : all) {
      boolean isActive = image.broker(id).filter(Broker::isActive).isPresent();
      PeerLog peer = new PeerLog(clock, peers, id, log, image.topics().aliases());
      Answer answer = isActive ? peer.read(missing) : new Answer.Unknown();
      boolean isDeleted = id == placement.get().leader() || missing.to() <= log.logStartOffset();
      // A follower may delete records before its leader does, which says nothing about the others.
      if (answer instanceof Answer.Batches(ByteBuffer bytes)
          && !isDeleted
          && firstOffset(bytes) > missing.from()
          && peer.start() > missing.from()) {
        laterParts.put(firstOffset(bytes), answer);
      } else if (answer instanceof Answer.Batches || (answer instanceof Answer.None && isDeleted)) {
        return answer;
      } else if (answer instanceof Answer.DamagedToo(OptionalLong readableFrom)) {
        damaged.add(readableFrom);
      } else if (answer instanceof Answer.Unknown) {
        isCompleteUnknown |= complete.contains(id);
        isUnknown |= !isActive || !peer.endsBy(missing.from());
      }
    }
    if (isCompleteUnknown) {
      return new Answer.Unknown();
    }
    Answer stored = readStored(log, missing);
    if (stored instanceof Answer.Batches) {
      return stored;
    }
    // The store may be damaged too, so a repair waits for it only as long as for a lagging replica.
    isUnknown |= stored instanceof Answer.Unknown;
    if (!laterParts.isEmpty()) {
      return laterParts.firstEntry().getValue();
    }
    if (!damaged.isEmpty()) {
      return new Answer.DamagedToo(
          isUnknown
              ? OptionalLong.empty()
              : damaged.stream().flatMapToLong(OptionalLong::stream).min());
    }
    return isUnknown ? new Answer.Unlikely() : new Answer.Nobody();
  }

  /// Reads from the store of a tiered partition.
  private Answer readStored(PartitionLog log, OffsetRange missing) throws InterruptedException {
    RemoteLog remote = log.remote();
    long from = remote == null ? 0 : Math.max(missing.from(), remote.startOffset());
    if (remote == null || from >= Math.min(missing.to(), remote.endOffset())) {
      return new Answer.Nobody();
    }
    try (LogSlice slice =
        Read.await(
                clock,
                clock.deadlineIn(DOWNLOAD_TIMEOUT),
                () -> remote.read(from, READ_BYTES, remote.endOffset()))
            .orThrow()) {
      ByteBuffer batches = ByteBuffer.allocate(slice.sizeInBytes());
      for (LogSlice.Range range : slice.ranges()) {
        slice
            .file()
            .read(batches.limit(batches.position() + range.sizeInBytes()), range.position());
      }
      BatchCursor first = RecordBatches.over(batches.flip().duplicate());
      if (!first.next() || first.baseOffset() >= missing.to()) {
        return new Answer.Nobody();
      }
      // An empty batch without an epoch only takes consumers past offsets that the store has lost.
      boolean isHole = first.recordCount() == 0 && first.partitionLeaderEpoch() < 0;
      return isHole
          ? readStored(
              log, new OffsetRange(Math.min(first.nextOffset(), missing.to()), missing.to()))
          : new Answer.Batches(batches);
    } catch (IOException e) {
      LOG.warn("The repair of {} waits for the store: {}", log.partition(), e.getMessage());
      return new Answer.Unknown();
    }
  }

  private static long firstOffset(ByteBuffer batches) {
    return batches.getLong(batches.position());
  }

  @Override
  public List<Peer> inSync(PartitionLog log) {
    ClusterImage image = metadata.committed();
    return placement(image, log).stream()
        .filter(placement -> placement.isr().contains(brokerId))
        .flatMap(placement -> placement.isr().stream())
        .filter(id -> id != brokerId && image.broker(id).filter(Broker::isActive).isPresent())
        .<Peer>map(id -> new PeerLog(clock, peers, id, log, image.topics().aliases()))
        .toList();
  }

  @Override
  public Map<TopicPartition, List<OffsetRange>> lostAtLeaders(List<TopicPartition> partitions)
      throws InterruptedException {
    return new LeaderLosses(clock, peers).ask(metadata.committed(), partitions);
  }

  @Override
  public boolean verifyWholeCopy(PartitionLog log) throws IOException, InterruptedException {
    ClusterImage image = metadata.committed();
    for (int id : placement(image, log).map(this::complete).orElse(Set.of())) {
      if (image.broker(id).filter(Broker::isActive).isPresent()
          && new PeerLog(clock, peers, id, log, image.topics().aliases()).verify()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void handOver(PartitionLog log, long lostFrom) {
    ClusterImage image = metadata.committed();
    boolean isNeeded =
        placement(image, log).stream()
            .flatMap(placement -> complete(placement).stream())
            .noneMatch(id -> image.broker(id).filter(Broker::isActive).isPresent());
    if (isNeeded || log.damage().isUnresolved()) {
      return;
    }
    LOG.warn(
        "{} is damaged here from offset {} on, and cannot be repaired in place: it is copied again",
        log.partition(),
        lostFrom);
    try {
      log.damage().found(lostFrom);
      assignments.assign(log.topicId(), log.partition(), LogDirectories.LOST);
    } catch (IOException e) {
      LOG.error("Cannot mark {} as damaged: {}", log.partition(), e.getMessage());
    }
  }
}

package io.millrace.client.internal.work;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.Chunk;
import io.millrace.client.fetch.PartitionFeed;
import io.millrace.client.fetch.Sink;
import io.millrace.client.internal.group.Done;
import io.millrace.client.internal.group.GroupOffsets;
import io.millrace.client.internal.produce.TransactionalProducer;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A partition that the group has given to this program. Passes its records to the work on it, and
/// knows what the group may be told of that: offsets mean nothing when the topic is another one.
final class Held implements Sink, PartitionWork.Group, TransactionWork.Group {
  /// The callbacks from one partition to the work on all partitions.
  interface Owner {
    /// The work has to end, and to begin again where [Held#restart] says.
    void beginAnew(Held held, PartitionFeed feed);

    /// Whether the partition is still worked on.
    boolean isHeldNow(Held held);

    void failed(TopicPartition partition, ClientException reason);
  }

  final TopicPartition partition;
  final LeaderEpochs epochs = new LeaderEpochs();
  private final Cluster cluster;
  private final GroupOffsets offsets;
  private final Commits commits;
  private final Owner owner;

  /// Null until it is known where to begin.
  volatile @Nullable PartitionTask work;

  volatile @Nullable PartitionFeed feed;

  /// Where the work has begun.
  volatile long start;

  /// What the group has stored; -1 if nothing.
  volatile long committed = -1;

  /// The id of the topic whose records the work has got; zero if it has none.
  private volatile Uuid topic = Uuid.ZERO;

  /// Where to restart; null as long as this work goes on.
  private volatile @Nullable Done beginning;

  Held(
      TopicPartition partition,
      Cluster cluster,
      GroupOffsets offsets,
      Commits commits,
      Owner owner) {
    this.partition = partition;
    this.cluster = cluster;
    this.offsets = offsets;
    this.commits = commits;
    this.owner = owner;
  }

  @Override
  public void take(Chunk chunk) {
    topic = chunk.feed().topic();
    epochs.note(chunk);
    PartitionTask taker = work;
    if (taker != null) {
      taker.take(chunk);
    }
  }

  @Override
  public void renewed(PartitionFeed old) {
    beginning = new Done(old.topic(), 0);
    owner.beginAnew(this, old);
  }

  @Override
  public void moved(PartitionFeed moving, long from, long to) {
    if (to > from) {
      take(Chunk.gap(moving, from, to));
    } else if (to < from) {
      topic = moving.topic();
      beginning = new Done(topic, to);
      owner.beginAnew(this, moving);
    }
  }

  @Override
  public void fail(ClientException reason) {
    owner.failed(partition, reason);
  }

  @Override
  public void failed(ClientException reason) {
    owner.failed(partition, reason);
  }

  /// What the group is told if all before an offset is done.
  Done doneTo(long offset) {
    return new Done(topic, offset, plausible(epochs.before(offset)));
  }

  /// Returns -1 for an epoch that no leader is known to have had. No checksum covers the epoch of a
  /// batch, and committed offsets may come from another cluster.
  int plausible(int epoch) {
    TopicView view = cluster.metadata().view().topic(partition.topic());
    return view != null && epoch <= view.partition(partition.partition()).leaderEpoch()
        ? epoch
        : -1;
  }

  /// How many offsets were not handled at the last fetch.
  long lag() {
    PartitionTask task = work;
    PartitionFeed read = feed;
    return task == null || read == null ? 0 : Math.max(0, read.end() - task.position());
  }

  @Override
  public TopicPartition partition() {
    return partition;
  }

  private Origin origin() {
    return new Origin(topic, cluster.metadata().view().topicId(partition.topic()), beginning);
  }

  /// Whether the work has to restart.
  boolean isOutdated() {
    return beginning != null || origin().isReplaced();
  }

  /// Where an outdated partition has to restart. Without this, the committed offset could skip
  /// records: the first ones of a new topic, or those that take the place of a lost end.
  ///
  /// @param done up to where the work has come; -1 if it has committed that itself
  Done restart(long done) {
    Origin origin = origin();
    if (!origin.isGone()) {
      return new Done(topic, origin.inLog(done < 0 ? Math.max(start, committed()) : done));
    }
    // Another member may read the new topic already. What it has committed is less than what was
    // committed of the old one.
    long stored = committed();
    return new Done(origin.successor(), stored < committed ? Math.max(0, stored) : 0);
  }

  @Override
  public boolean commit(long offset) {
    return commitWhile(() -> owner.isHeldNow(this), () -> offset);
  }

  /// Commits an offset. Both arguments are evaluated for each attempt, while no other commit runs.
  boolean commitWhile(BooleanSupplier isOurs, LongSupplier offset) {
    return commits.commit(
        () ->
            isOurs.getAsBoolean() && !isOutdated()
                ? Map.of(partition, doneTo(offset.getAsLong()))
                : Map.of());
  }

  @Override
  public long committed() {
    return offsets.committed(List.of(partition)).getOrDefault(partition, -1L);
  }

  @Override
  public void commit(TransactionalProducer transaction, long offset) {
    Origin origin = origin();
    if (origin.isLeft()) {
      return; // What was done counts all the same.
    }
    if (origin.isReplaced()) {
      throw new ClientException.Aborted(partition + " belongs to another topic by now", null);
    }
    commits.commit(transaction, partition, doneTo(origin.inLog(offset)));
  }
}

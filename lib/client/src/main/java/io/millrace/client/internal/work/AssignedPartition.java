package io.millrace.client.internal.work;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.client.fetch.Chunk;
import io.millrace.client.fetch.PartitionFeed;
import io.millrace.client.fetch.Sink;
import io.millrace.client.internal.group.CommitPosition;
import io.millrace.client.internal.group.GroupOffsets;
import io.millrace.client.internal.group.Membership.Member;
import io.millrace.client.internal.produce.TransactionalProducer;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A partition assigned to this member. Passes its records to its task, and decides which offsets
/// may be committed: they become invalid when the topic is recreated.
final class AssignedPartition implements Sink, PartitionWork.Group, TransactionWork.Group {
  /// Callbacks from a partition to the group work.
  interface Owner {
    /// The task must stop, and start again at the position that [AssignedPartition#restart]
    /// returns.
    void restartTask(AssignedPartition held, PartitionFeed feed);

    /// Whether the partition is still assigned.
    boolean isStillAssigned(AssignedPartition held);

    void failed(TopicPartition partition, ClientException reason);
  }

  final TopicPartition partition;
  final LeaderEpochs epochs = new LeaderEpochs();
  private final Cluster cluster;
  private final GroupOffsets offsets;
  private final Commits commits;
  private final Owner owner;

  /// Null until the start offset is known.
  volatile @Nullable PartitionTask work;

  volatile @Nullable PartitionFeed feed;

  /// The position at which the task started.
  volatile CommitPosition start = new CommitPosition(Uuid.ZERO, 0);

  /// The id of the topic in which the group turned out to have no offset; null before that.
  volatile @Nullable Uuid topicWithoutOffset;

  /// The group's committed offset; -1 if there is none.
  volatile long committed = -1;

  /// Whether the group has removed the member, so that another one may have the partition.
  volatile boolean isLost;

  /// The topic id of the records that the task has received; zero before the first.
  private volatile Uuid topic = Uuid.ZERO;

  /// The position to restart at; null unless a restart is pending.
  private volatile @Nullable CommitPosition restartPosition;

  AssignedPartition(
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
      taker.take(detached(chunk));
    }
  }

  /// Copies a chunk that is a small part of its response. A paused or failing partition would
  /// otherwise keep the whole response in memory.
  @SuppressWarnings("ByteBufferBackingArray") // only the size of the array matters
  private static Chunk detached(Chunk chunk) {
    ByteBuffer bytes = chunk.bytes();
    if (!bytes.hasArray() || bytes.remaining() >= bytes.array().length / 2) {
      return chunk;
    }
    ByteBuffer copy = ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
    return new Chunk(
        chunk.feed(), copy, chunk.aborted(), chunk.from(), chunk.next(), chunk.damage());
  }

  @Override
  public Uuid topicOfStart() {
    return start.topic();
  }

  /// Returns the id of the topic that the task's offsets belong to; zero while unknown.
  private Uuid topicOfOffsets() {
    return topic.isZero() ? start.topic() : topic;
  }

  @Override
  public void renewed(PartitionFeed old) {
    restartPosition = new CommitPosition(old.topic(), 0);
    owner.restartTask(this, old);
  }

  @Override
  public void moved(PartitionFeed moving, long from, long to) {
    if (to > from) {
      take(Chunk.gap(moving, from, to));
    } else if (to < from) {
      topic = moving.topic();
      restartPosition = new CommitPosition(topic, to);
      owner.restartTask(this, moving);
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

  /// Returns the position to commit once all records before `offset` are done.
  CommitPosition doneTo(long offset) {
    return new CommitPosition(topicOfOffsets(), offset, validatedEpoch(epochs.before(offset)));
  }

  /// Returns the epoch, or -1 if the metadata does not confirm it. A batch's checksum does not
  /// cover its epoch, and committed offsets may come from another cluster.
  int validatedEpoch(int epoch) {
    TopicView view = cluster.metadata().view().topic(partition.topic());
    return view != null && epoch <= view.partition(partition.partition()).leaderEpoch()
        ? epoch
        : -1;
  }

  /// Returns the lag, relative to the end offset at the last fetch.
  long lag() {
    PartitionTask task = work;
    PartitionFeed read = feed;
    return task == null || read == null ? 0 : Math.max(0, read.end() - task.position());
  }

  @Override
  public TopicPartition partition() {
    return partition;
  }

  @Override
  public Member memberOf(String groupId) {
    return groupId.equals(offsets.groupId()) ? commits.member() : Member.NONE;
  }

  private Origin origin() {
    return new Origin(
        topicOfOffsets(), cluster.metadata().view().topicId(partition.topic()), restartPosition);
  }

  /// Whether the task must restart.
  boolean isOutdated() {
    return restartPosition != null || origin().isReplaced();
  }

  /// Returns the position at which an outdated partition must restart. The old committed offset
  /// could skip records: the first ones of a recreated topic, or those appended after a truncation.
  /// Returns null if the topic is deleted, or if the partition of its successor is not yet this
  /// member's.
  ///
  /// @param done the offset that the task has reached; -1 if the task commits its own offsets
  @Nullable CommitPosition restart(long done) {
    Origin origin = origin();
    if (!origin.isGone() && done >= 0) {
      return new CommitPosition(origin.topic(), origin.inLog(done));
    } else if (!origin.isGone()) {
      CommitPosition stored = fetchCommitted(origin.topic());
      return stored == null
          ? null
          : new CommitPosition(
              origin.topic(), origin.inLog(Math.max(start.offset(), stored.offset())));
    }
    // The original topic may have been undeleted. If the metadata only lags, its id is refused.
    boolean isBack = origin.isNamed() && TransactionalProducer.commitsById(cluster);
    Uuid successor = isBack ? origin.topic() : origin.successor();
    // Another member may have consumed the new topic in the meantime.
    CommitPosition stored =
        commits.isOwner(partition, successor) ? fetchCommitted(successor) : null;
    if (stored == null) {
      return null;
    }
    long first = isBack ? start.offset() : 0;
    boolean isValid = stored.offset() >= 0 && !mayBeOfOldTopic(stored.offset());
    return new CommitPosition(successor, isValid ? stored.offset() : first);
  }

  /// Whether this member may have committed the offset for the old topic, and the cluster has
  /// applied it by name. Repeating records is then better than skipping them.
  private boolean mayBeOfOldTopic(long stored) {
    return !topic.isZero() && stored >= committed && !TransactionalProducer.commitsById(cluster);
  }

  @Override
  public boolean commit(long offset) {
    return commitWhile(() -> owner.isStillAssigned(this), () -> offset);
  }

  /// Commits an offset. Both arguments are evaluated for each attempt, under the commit lock.
  boolean commitWhile(BooleanSupplier isOurs, LongSupplier offset) {
    return commits.commit(
        () ->
            isOurs.getAsBoolean() && !isLost && !isOutdated()
                ? Map.of(partition, doneTo(offset.getAsLong()))
                : Map.of());
  }

  @Override
  public long committed() {
    CommitPosition stored = fetchCommitted(topicOfOffsets());
    if (stored == null) {
      throw new ClientException.Aborted(partition + " was deleted", null);
    }
    return stored.offset();
  }

  /// Returns null if the coordinator has no topic with this id.
  private @Nullable CommitPosition fetchCommitted(Uuid topicId) {
    return offsets.committedByTopicId(Map.of(partition, topicId)).get(partition);
  }

  @Override
  public void commit(TransactionalProducer transaction, long offset) {
    Origin origin = origin();
    // Results without their offset would be repeated if the topic is undeleted.
    if (origin.isGone()) {
      throw new ClientException.Aborted(partition + " now belongs to a recreated topic", null);
    }
    commits.commit(transaction, partition, doneTo(origin.inLog(offset)));
  }
}

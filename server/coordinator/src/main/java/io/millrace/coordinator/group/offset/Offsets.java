package io.millrace.coordinator.group.offset;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.Machine;
import io.millrace.coordinator.Now;
import io.millrace.coordinator.StateRecord;
import io.millrace.coordinator.group.context.GroupContext;
import io.millrace.coordinator.group.context.GroupPart;
import io.millrace.metadata.ImageDelta;

/// The offsets of all groups: commits, fetches and removal.
public final class Offsets implements GroupPart<OffsetTimeout> {
  /// From this transaction version on, a marker has a higher epoch than the transaction it ends
  /// (KIP-890).
  private static final short FIRST_VERSION_WITH_NEW_EPOCH = 2;

  private final GroupContext<OffsetTimeout> context;
  private final OffsetTable table = new OffsetTable();
  private final Verifications verifications = new Verifications();
  private final OffsetCommits commits;
  private final OffsetFetches fetches;
  private final OffsetRemoval removal;
  private final OffsetMoves moves;
  private boolean hasBegun;

  public Offsets(GroupContext<OffsetTimeout> context) {
    this.context = context;
    this.moves = new OffsetMoves(context, table);
    this.commits = new OffsetCommits(context, table, verifications, moves);
    this.fetches = new OffsetFetches(context, table, moves);
    this.removal = new OffsetRemoval(context, table, moves);
  }

  /// Offsets without a group belong to non-members; an empty group is created for them.
  @Override
  public void apply(String groupId, StateRecord record, Machine.Provenance provenance) {
    table.apply(record, provenance);
    if (hasBegun && record.value() != null) {
      context.groups().ensure(groupId);
    }
  }

  /// Whether the producer has offsets in a transaction that has not ended.
  public boolean hasPending(long producerId) {
    return table.pendingEpoch(producerId) >= 0;
  }

  /// Invalidates the producer's commits that await verification, because its transaction has ended.
  public void voidVerifications(long producerId) {
    verifications.endAll(producerId);
  }

  /// Commits or discards the pending offsets of a transaction.
  public void applyMarker(Machine.EndMarker marker) {
    voidVerifications(marker.producerId());
    table.applyMarker(marker);
  }

  /// Whether the producer has pending offsets of a later transaction than the one that the marker
  /// ends. They may not be in the log yet.
  public boolean isTooLate(Machine.EndMarker marker, short transactionVersion) {
    short epoch = table.pendingEpoch(marker.producerId());
    return transactionVersion >= FIRST_VERSION_WITH_NEW_EPOCH
        ? epoch >= marker.producerEpoch()
        : epoch > marker.producerEpoch();
  }

  @Override
  public void begin(Now now) {
    hasBegun = true;
    table.forEachGroup(context.groups()::ensure);
    moves.begin();
    removal.begin();
  }

  @Override
  public void onMetadata(ImageDelta delta) {
    moves.onMetadata(delta);
    removal.onTopicsDeleted(delta.deletedTopics());
  }

  @Override
  public Decision<?> onTimeout(OffsetTimeout timeout, Now now) {
    return removal.onTimeout(timeout, now);
  }

  @Override
  public Object hardState() {
    return table.hardState();
  }

  public long heapBytes() {
    return table.heapBytes();
  }

  /// The number of committed offsets.
  public long size() {
    return table.size();
  }

  OffsetTable table() {
    return table;
  }

  /// Whether the group has offsets, committed or pending.
  public boolean has(String groupId) {
    return table.has(groupId);
  }

  public Verifications verifications() {
    return verifications;
  }

  public OffsetCommits commits() {
    return commits;
  }

  public OffsetFetches fetches() {
    return fetches;
  }

  public OffsetRemoval removal() {
    return removal;
  }
}

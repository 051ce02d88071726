package io.millrace.coordinator.group.context;

import io.millrace.coordinator.HeapSizes;
import io.millrace.coordinator.StateBudget;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The groups of one partition of `__consumer_offsets`, of all kinds, in the order of their ids. An
/// id belongs to one group.
public final class Groups {
  /// The heap size of an empty group, including its entries in these tables.
  private static final int GROUP_BYTES = 220;

  private final TreeMap<String, Group> byId = new TreeMap<>();
  private final Set<String> emptied = new LinkedHashSet<>();
  private long heapBytes;
  private final Function<String, Group> simpleGroup;
  private final Rebalances rebalances = new Rebalances(byId::containsKey);
  private final OutsideCommits outsideCommits = new OutsideCommits(byId::containsKey);

  /// @param simpleGroup creates the group for an id that only has offsets
  public Groups(Function<String, Group> simpleGroup) {
    this.simpleGroup = simpleGroup;
  }

  /// Whether a group with this id can have members. Any string is valid, even with control
  /// characters: some clients read the id from a file that ends with a newline. The empty id can
  /// only hold offsets, which old clients rely on.
  public static boolean isValidId(String groupId) {
    return !groupId.isEmpty();
  }

  public @Nullable Group find(String id) {
    return byId.get(id);
  }

  /// The group with this id if it is of this kind; null if it is not, or if there is none.
  public <G extends Group> @Nullable G find(String id, Class<G> kind) {
    Group found = byId.get(id);
    return kind.isInstance(found) ? kind.cast(found) : null;
  }

  /// Adds a group, or replaces the one with the same id.
  public void put(Group group) {
    heapBytes += heapBytesOf(group) - heapBytesOf(byId.put(group.id(), group));
    if (group.isEmpty()) {
      emptied.add(group.id());
    }
  }

  /// Adds a group that only keeps offsets, unless there is one with this id.
  public void ensure(String id) {
    if (!byId.containsKey(id)) {
      Group group = simpleGroup.apply(id.intern()); // the offsets share this instance
      byId.put(group.id(), group);
      heapBytes += heapBytesOf(group);
    }
  }

  /// The heap size of all groups and their histories.
  public long heapBytes() {
    return heapBytes + rebalances.heapBytes();
  }

  /// The heap size of a group without members or offsets.
  public static long heapBytesOfNew(String id) {
    return GROUP_BYTES + HeapSizes.of(id);
  }

  /// How much of the budget a member may use.
  ///
  /// @param group null if the member would create it
  public static StateBudget.Claim claim(
      @Nullable Group group, String memberId, @Nullable String instanceId) {
    if (group == null) {
      return StateBudget.Claim.NEW;
    }
    return group.heapBytesOf(memberId, instanceId) == 0
        ? StateBudget.Claim.GROWTH
        : StateBudget.Claim.ESSENTIAL;
  }

  private static long heapBytesOf(@Nullable Group group) {
    return group == null ? 0 : heapBytesOfNew(group.id()) + group.heapBytes();
  }

  /// The groups that have lost their last member since [#noteSeen], the oldest first. They may have
  /// members again.
  public Collection<String> emptied() {
    return emptied;
  }

  public void noteSeen(List<String> ids) {
    ids.forEach(emptied::remove);
  }

  public void remove(String id) {
    heapBytes -= heapBytesOf(byId.remove(id));
    emptied.remove(id);
    rebalances.forget(id);
    outsideCommits.forget(id);
  }

  /// Tracks the groups for which non-members commit offsets.
  public OutsideCommits outsideCommits() {
    return outsideCommits;
  }

  /// Why these groups have rebalanced.
  public Rebalances rebalances() {
    return rebalances;
  }

  public Collection<Group> all() {
    return byId.values();
  }

  /// A copy of the list of all groups of this kind.
  public <G extends Group> List<G> all(Class<G> kind) {
    return byId.values().stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /// The groups whose ids are `id` or come after it.
  public Collection<Group> from(String id) {
    return byId.tailMap(id).values();
  }
}

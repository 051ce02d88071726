package io.millrace.coordinator.group.assignor;

/// Finds the least or most loaded of some members while their loads change.
///
/// A load may only move away from the top: up in a min-heap, down in a max-heap. So it is enough to
/// recheck a member when it reaches the top. Ties go to the first member.
final class MemberHeap {
  private final int[] loads;
  private final int sign;
  private int[] members = new int[0];
  private int[] keys = new int[0];
  private int size;

  /// @param loads of all members, by number; not copied
  /// @param isMostLoadedFirst whether the most loaded member is on top
  MemberHeap(int[] loads, boolean isMostLoadedFirst) {
    this.loads = loads;
    this.sign = isMostLoadedFirst ? -1 : 1;
  }

  /// Replaces the contents with the first `count` of these members, in linear time.
  void fill(int[] from, int count) {
    size = count;
    if (members.length < count) {
      members = new int[count];
      keys = new int[count];
    }
    System.arraycopy(from, 0, members, 0, count);
    for (int i = 0; i < count; i++) {
      keys[i] = key(members[i]);
    }
    for (int i = count / 2 - 1; i >= 0; i--) {
      siftDown(i);
    }
  }

  private int key(int member) {
    return sign * loads[member];
  }

  boolean isEmpty() {
    return size == 0;
  }

  /// The member on top; the heap must not be empty.
  int top() {
    while (keys[0] != key(members[0])) {
      keys[0] = key(members[0]);
      siftDown(0);
    }
    return members[0];
  }

  /// Removes the member that [#top] returned.
  void removeTop() {
    size--;
    members[0] = members[size];
    keys[0] = keys[size];
    siftDown(0);
  }

  private void siftDown(int start) {
    int i = start;
    while (true) {
      int least = i;
      for (int child = 2 * i + 1; child <= 2 * i + 2 && child < size; child++) {
        if (isBefore(child, least)) {
          least = child;
        }
      }
      if (least == i) {
        return;
      }
      int member = members[i];
      int key = keys[i];
      members[i] = members[least];
      keys[i] = keys[least];
      members[least] = member;
      keys[least] = key;
      i = least;
    }
  }

  private boolean isBefore(int a, int b) {
    return keys[a] < keys[b] || (keys[a] == keys[b] && members[a] < members[b]);
  }
}

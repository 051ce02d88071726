package io.millrace.simulator;

import io.millrace.host.DiskFullException;

/// The capacity of a disk, and how much of it is used.
final class DiskBudget {
  private long capacity = 1L << 40;
  private long used;

  void setCapacity(long bytes) {
    capacity = bytes;
  }

  long capacity() {
    return capacity;
  }

  long used() {
    return used;
  }

  long usable() {
    return Math.max(0, capacity - used);
  }

  void requireRoomFor(long bytes) throws DiskFullException {
    if (bytes > usable()) {
      throw new DiskFullException("No space left on device");
    }
  }

  /// Allocates space even if none is left, because a write to a mapped hole cannot be rejected.
  void take(long bytes) {
    used += bytes;
  }

  void release(long bytes) {
    used -= bytes;
  }

  void reset() {
    used = 0;
  }
}

package io.millrace.checker.queue;

/// The partition and offset of a record in the queue's topic.
public record Place(int partition, long offset) implements Comparable<Place> {

  @Override
  public int compareTo(Place other) {
    return partition == other.partition
        ? Long.compare(offset, other.offset)
        : Integer.compare(partition, other.partition);
  }
}

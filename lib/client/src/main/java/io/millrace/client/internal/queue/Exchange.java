package io.millrace.client.internal.queue;

import io.millrace.client.cluster.Node;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The next request of a share session.
///
/// @param acknowledgements ascending, for each partition
/// @param partitions the partitions to fetch from
/// @param maxRecords 0 to acquire nothing
/// @param maxWait how long the broker may wait for records
record Exchange(
    Node node,
    SortedMap<QueuePartition, List<Acknowledgement>> acknowledgements,
    SortedSet<QueuePartition> partitions,
    int maxRecords,
    Duration maxWait) {

  /// Returns the request that closes a session.
  static Exchange closing(Node node) {
    return new Exchange(node, new TreeMap<>(), new TreeSet<>(), -1, Duration.ZERO);
  }

  boolean isClosing() {
    return maxRecords < 0;
  }
}

package io.millrace.replication;

import java.io.IOException;

/// Opens connections to the leaders of the partitions that this broker follows.
@FunctionalInterface
public interface LeaderConnections {
  /// Throws `IOException` if the broker cannot be reached or its address is unknown.
  LeaderConnection connect(int brokerId) throws IOException, InterruptedException;
}

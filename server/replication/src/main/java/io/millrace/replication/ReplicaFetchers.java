package io.millrace.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.millrace.host.Host;
import io.millrace.host.Tasks;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;

/// Fetches the partitions that this broker follows. There is one [LeaderFetcher] per leader,
/// started with the first partition of that leader.
public final class ReplicaFetchers implements Closeable {
  private final Host host;
  private final LeaderConnections connections;
  private final FetcherOptions options;
  private final FollowerThrottles throttles;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final TreeMap<Integer, Running> fetchers = new TreeMap<>();

  @GuardedBy("lock")
  private boolean isClosed;

  private record Running(LeaderFetcher fetcher, Tasks.Task receiver, Tasks.Task reporter) {}

  public ReplicaFetchers(Host host, LeaderConnections connections, FetcherOptions options) {
    this.host = host;
    this.connections = connections;
    this.options = options;
    this.throttles =
        new FollowerThrottles(
            new ReplicationThrottle(host.clock()), new ReplicationThrottle(host.clock()));
  }

  /// Limits the fetch rate of replicas that are catching up.
  public FollowerThrottles throttles() {
    return throttles;
  }

  /// Fetches the partition until [#unfollow].
  public void follow(FollowedPartition partition) {
    lock.lock();
    try {
      if (!isClosed) {
        fetchers.computeIfAbsent(partition.leader(), this::start).fetcher().add(partition);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Stops fetching the partition. When this returns, the last append is done and no other follows.
  public void unfollow(FollowedPartition partition) {
    partition.close();
    lock.lock();
    try {
      Running running = fetchers.get(partition.leader());
      if (running != null) {
        running.fetcher().remove(partition);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Drops the connection to a broker that has restarted. After a power loss nothing else would end
  /// it before its timeout, and producers would wait that long.
  public void reconnect(int leader) {
    lock.lock();
    try {
      Running running = fetchers.get(leader);
      if (running != null) {
        running.fetcher().reconnect();
      }
    } finally {
      lock.unlock();
    }
  }

  private Running start(int leader) {
    LeaderFetcher fetcher =
        new LeaderFetcher(leader, host.clock(), connections, options, throttles);
    // A fetcher writes files, which would block the carrier of a virtual thread.
    return new Running(
        fetcher,
        host.tasks().startDedicated("fetcher-" + leader, fetcher::run),
        host.tasks().startDedicated("reporter-" + leader, fetcher::report));
  }

  /// Ends all fetching.
  @Override
  public void close() throws IOException {
    List<Running> all;
    lock.lock();
    try {
      isClosed = true;
      all = new ArrayList<>(fetchers.values());
    } finally {
      lock.unlock();
    }
    all.forEach(running -> running.fetcher().stop());
    for (Running running : all) {
      running.receiver().joinOnClose();
      running.reporter().joinOnClose();
    }
  }
}

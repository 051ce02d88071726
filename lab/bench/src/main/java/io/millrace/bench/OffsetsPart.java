package io.millrace.bench;

import io.millrace.bench.load.Clients;
import io.millrace.bench.load.CommitClient;
import io.millrace.connection.ApiConnection;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.nodes.NodeProcess;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;

/// Measures the cost of many committed offsets: how large `__consumer_offsets` is a minute after
/// the last commit, and how long the coordinator takes to load it.
final class OffsetsPart implements Part {
  private static final int GROUPS = 1000;
  private static final int PARTITIONS = 20;
  private static final int CONNECTIONS = 50;
  private static final String TOPIC = "offsets";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration SETTLE = Duration.ofMinutes(1);

  private final int rounds;

  /// @param commits how many offsets are committed in total
  OffsetsPart(long commits) {
    this.rounds = (int) Math.max(1, commits / (GROUPS * PARTITIONS));
  }

  @Override
  public void run(NodeProcess broker, Recorder recorder) throws Exception {
    broker.start();
    Clients.createTopic(broker.bootstrap(), TOPIC, PARTITIONS);
    Clients.awaitGroups(broker.bootstrap());
    commit(broker.bootstrap());
    Thread.sleep(SETTLE);
    try (Admin admin = Clients.admin(broker.bootstrap())) {
      recorder.record(Measure.OFFSETS_SIZE, Clients.sizeOf(admin, "__consumer_offsets") / 1e6);
    }
    broker.stop();
    broker.start();
    long startNs = System.nanoTime();
    Clients.awaitGroups(broker.bootstrap());
    recorder.record(Measure.OFFSETS_LOAD, (System.nanoTime() - startNs) / 1e6);
  }

  private void commit(String bootstrap) throws InterruptedException, ExecutionException {
    var host = new JdkHost((_, e) -> e.printStackTrace());
    try (var pool = new ConnectionPool(host, "bench", 1 << 20);
        ExecutorService tasks = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> connections = new ArrayList<>();
      for (int i = 0; i < CONNECTIONS; i++) {
        int first = i;
        connections.add(
            tasks.submit(
                () -> {
                  var broker = Net.Endpoint.parse(bootstrap);
                  try (var connection = pool.connect(broker, Deadline.NEVER)) {
                    for (int round = 0; round < rounds; round++) {
                      for (int group = first; group < GROUPS; group += CONNECTIONS) {
                        commit(connection, "group-" + group, round, host);
                      }
                    }
                  }
                  return null;
                }));
      }
      for (Future<?> connection : connections) {
        connection.get();
      }
    }
  }

  private static void commit(ApiConnection connection, String group, long offset, JdkHost host)
      throws IOException {
    ErrorCode error =
        CommitClient.commit(
            connection, group, TOPIC, PARTITIONS, offset, host.clock().deadlineIn(TIMEOUT));
    if (error != ErrorCode.NONE) {
      throw new IOException("commit of " + group + ": " + error);
    }
  }
}

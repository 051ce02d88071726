package io.millrace.bench.load;

import io.millrace.connection.ApiConnection;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import io.millrace.protocol.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import io.millrace.protocol.message.OffsetCommitResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/// Commits offsets at a fixed rate, with as many groups as connections. Each commit is a request
/// for one partition, and waits for its response. Prints a line when the measured time begins. At
/// the end it prints the number of commits in that time, and their p50 and p99 in microseconds,
/// counted from when each was due.
///
/// Usage: `CommitClient BOOTSTRAP TOPIC COMMITS-PER-SECOND WARM-UP-SECONDS MEASURED-SECONDS`
public final class CommitClient {
  private static final int CONNECTIONS = 200;
  private static final short VERSION = 9;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int MAX_RESPONSE = 1 << 20;

  private final AtomicReference<Exception> failure = new AtomicReference<>();
  private final Host host = new JdkHost((task, e) -> e.printStackTrace());
  private final ConnectionPool pool = new ConnectionPool(host, "bench", MAX_RESPONSE);
  private final Net.Endpoint broker;
  private final String topic;
  private final long intervalNs;
  private final long startNs;
  private final long measuredFromNs;
  private final long endNs;

  private CommitClient(String[] args) {
    this.broker = Net.Endpoint.parse(args[0]);
    this.topic = args[1];
    this.intervalNs = 1_000_000_000L * CONNECTIONS / Long.parseLong(args[2]);
    this.startNs = System.nanoTime() + Duration.ofSeconds(1).toNanos();
    this.measuredFromNs = startNs + Duration.ofSeconds(Long.parseLong(args[3])).toNanos();
    this.endNs = measuredFromNs + Duration.ofSeconds(Long.parseLong(args[4])).toNanos();
  }

  public static void main(String[] args) throws Exception {
    new CommitClient(args).run();
  }

  private void run() throws Exception {
    List<List<Long>> latencies = new ArrayList<>();
    var threads = new ArrayList<Thread>();
    for (int i = 0; i < CONNECTIONS; i++) {
      int number = i;
      var own = new ArrayList<Long>();
      latencies.add(own);
      threads.add(Thread.startVirtualThread(() -> commit(number, own)));
    }
    Schedule.await(measuredFromNs);
    System.out.println("measuring");
    for (Thread thread : threads) {
      thread.join();
    }
    if (failure.get() != null) {
      throw failure.get();
    }
    long[] sorted = latencies.stream().flatMap(List::stream).mapToLong(Long::longValue).toArray();
    Arrays.sort(sorted);
    System.out.println(
        sorted.length
            + " "
            + Percentiles.of(sorted, 0.5) / 1000.0
            + " "
            + Percentiles.of(sorted, 0.99) / 1000.0);
  }

  private void commit(int number, List<Long> latencies) {
    try (var connection = pool.connect(broker, Deadline.NEVER)) {
      // The connections are spread over the interval.
      long dueNs = startNs + intervalNs * number / CONNECTIONS;
      for (long offset = 0; dueNs < endNs && failure.get() == null; offset++) {
        Schedule.await(dueNs);
        ErrorCode error =
            commit(
                connection,
                "commits-" + number,
                topic,
                1,
                offset,
                host.clock().deadlineIn(TIMEOUT));
        if (error != ErrorCode.NONE && !isLoading(error)) {
          throw new IOException("commit: " + error);
        }
        long nowNs = System.nanoTime();
        if (dueNs >= measuredFromNs) {
          latencies.add(nowNs - dueNs);
        }
        // A client that is late does not catch up, because only a sustained rate counts.
        dueNs = Math.max(dueNs + intervalNs, nowNs);
      }
    } catch (IOException e) {
      failure.compareAndSet(null, e);
    }
  }

  private boolean isLoading(ErrorCode error) {
    return System.nanoTime() < measuredFromNs
        && (error == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
            || error == ErrorCode.NOT_COORDINATOR
            || error == ErrorCode.COORDINATOR_NOT_AVAILABLE);
  }

  /// Commits an offset for the first partitions of a topic. Returns the error of the first.
  public static ErrorCode commit(
      ApiConnection connection,
      String group,
      String topic,
      int partitions,
      long offset,
      Deadline deadline)
      throws IOException {
    List<OffsetCommitRequestPartition> committed =
        IntStream.range(0, partitions)
            .mapToObj(
                partition ->
                    OffsetCommitRequestPartition.builder()
                        .partitionIndex(partition)
                        .committedOffset(offset)
                        .committedMetadata("")
                        .build())
            .toList();
    var ofTopic = OffsetCommitRequestTopic.builder().name(topic).partitions(committed).build();
    var request = OffsetCommitRequest.builder().groupId(group).topics(List.of(ofTopic)).build();
    var response =
        (OffsetCommitResponse) connection.call(ApiKey.OFFSET_COMMIT, VERSION, request, deadline);
    return ErrorCode.forCode(response.topics().getFirst().partitions().getFirst().errorCode());
  }
}

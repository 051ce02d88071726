package io.millrace.bench.load;

import io.millrace.connection.ApiConnection;
import io.millrace.connection.ConnectionPool;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import io.millrace.host.Net;
import io.millrace.host.jdk.JdkHost;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest;
import io.millrace.protocol.message.ConsumerGroupHeartbeatRequest.TopicPartitions;
import io.millrace.protocol.message.ConsumerGroupHeartbeatResponse;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Many groups of the consumer protocol with one member each, which only send heartbeats. They
/// share a few connections.
public final class IdleGroups implements AutoCloseable {
  private static final int CONNECTIONS = 20;
  private static final short VERSION = 1;
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int MAX_RESPONSE = 1 << 20;

  private final Host host = new JdkHost((task, e) -> e.printStackTrace());
  private final ConnectionPool pool = new ConnectionPool(host, "bench", MAX_RESPONSE);
  private final Net.Endpoint broker;
  private final String topic;
  private final CountDownLatch joined;
  private final AtomicReference<Exception> failure = new AtomicReference<>();
  private final List<Thread> threads = new ArrayList<>();

  /// Begins to join the groups.
  public IdleGroups(String bootstrap, String topic, int groups) {
    this.broker = Net.Endpoint.parse(bootstrap);
    this.topic = topic;
    this.joined = new CountDownLatch(groups);
    for (int i = 0; i < CONNECTIONS; i++) {
      var members = new ArrayList<Member>();
      for (int group = i; group < groups; group += CONNECTIONS) {
        members.add(new Member("idle-" + group));
      }
      threads.add(Thread.startVirtualThread(() -> beat(members)));
    }
  }

  /// Waits until every member has the partition of its group.
  public void awaitJoined() throws Exception {
    while (!joined.await(100, java.util.concurrent.TimeUnit.MILLISECONDS)) {
      check();
    }
  }

  /// Fails if a member has failed.
  public void check() throws Exception {
    if (failure.get() != null) {
      throw failure.get();
    }
  }

  private void beat(List<Member> members) {
    try (var connection = pool.connect(broker, Deadline.NEVER)) {
      long roundNs = System.nanoTime();
      while (!Thread.currentThread().isInterrupted()) {
        for (int i = 0; i < members.size() && !Thread.currentThread().isInterrupted(); i++) {
          // The heartbeats are spread over the interval.
          long dueNs = roundNs + INTERVAL.toNanos() * i / members.size();
          if (members.get(i).isJoined()) {
            LockSupport.parkNanos(dueNs - System.nanoTime());
          }
          members.get(i).beat(connection);
        }
        roundNs = Math.max(roundNs + INTERVAL.toNanos(), System.nanoTime());
      }
    } catch (IOException e) {
      failure.compareAndSet(null, e);
    }
  }

  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
    pool.close();
  }

  private final class Member {
    private final String group;
    private final String id = UUID.randomUUID().toString();
    private int epoch;
    private @Nullable List<TopicPartitions> toConfirm;
    private boolean joinedAlready;

    Member(String group) {
      this.group = group;
    }

    boolean isJoined() {
      return joinedAlready;
    }

    void beat(ApiConnection connection) throws IOException {
      var request =
          ConsumerGroupHeartbeatRequest.builder().groupId(group).memberId(id).memberEpoch(epoch);
      if (epoch == 0) {
        request
            .rebalanceTimeoutMs(300_000)
            .subscribedTopicNames(List.of(topic))
            .topicPartitions(List.of());
      } else if (toConfirm != null) {
        request.topicPartitions(toConfirm);
      }
      var response =
          (ConsumerGroupHeartbeatResponse)
              connection.call(
                  ApiKey.CONSUMER_GROUP_HEARTBEAT,
                  VERSION,
                  request.build(),
                  host.clock().deadlineIn(TIMEOUT));
      ErrorCode error = ErrorCode.forCode(response.errorCode());
      if (epoch == 0 && isLoading(error)) {
        LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        return;
      }
      if (error != ErrorCode.NONE) {
        throw new IOException(group + ": " + error + " " + response.errorMessage());
      }
      epoch = response.memberEpoch();
      toConfirm = null;
      if (response.assignment() != null) {
        toConfirm =
            response.assignment().topicPartitions().stream()
                .map(
                    assigned ->
                        TopicPartitions.builder()
                            .topicId(assigned.topicId())
                            .partitions(assigned.partitions())
                            .build())
                .toList();
        if (!joinedAlready && !toConfirm.isEmpty()) {
          joinedAlready = true;
          joined.countDown();
        }
      }
    }

    private static boolean isLoading(ErrorCode error) {
      return error == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
          || error == ErrorCode.NOT_COORDINATOR
          || error == ErrorCode.COORDINATOR_NOT_AVAILABLE;
    }
  }
}

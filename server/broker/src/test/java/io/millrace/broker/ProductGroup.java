package io.millrace.broker;

import io.millrace.checker.Action.Work;
import io.millrace.checker.Event;
import io.millrace.client.Client;
import io.millrace.client.Consumption;
import io.millrace.client.Subscription;
import io.millrace.client.error.ClientException;
import io.millrace.client.record.Format;
import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Retry;
import io.millrace.host.Host;
import io.millrace.protocol.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// A group whose members use Millrace's own client. The history gets every record that they handle.
public abstract class ProductGroup {
  static final Duration SESSION = Duration.ofSeconds(6);

  /// Longer than any handler takes, so a member that sends heartbeats is never removed.
  private static final Duration HAND_OVER = Duration.ofSeconds(60);

  private static final Duration POLL = Duration.ofMillis(200);

  private final String name;
  private final String topic;
  private final ClusterHistory history;

  /// A handler fails on purpose.
  static final class HandlerFailure extends Exception {
    private static final long serialVersionUID = 1L;

    HandlerFailure() {
      super("on purpose", null, false, false);
    }
  }

  ProductGroup(String name, String topic, ClusterHistory history) {
    this.name = name;
    this.topic = topic;
    this.history = history;
  }

  /// The settings with which a broker soon notices that a member is gone.
  public static Map<String, String> brokerSettings() {
    Map<String, String> settings = new TreeMap<>();
    settings.put("group.initial.rebalance.delay.ms", "200");
    settings.put("group.consumer.min.heartbeat.interval.ms", "500");
    settings.put("group.consumer.heartbeat.interval.ms", "500");
    settings.put("group.consumer.min.session.timeout.ms", Long.toString(SESSION.toMillis()));
    settings.put("group.consumer.session.timeout.ms", Long.toString(SESSION.toMillis()));
    return settings;
  }

  final String name() {
    return name;
  }

  /// Starts a member, whose handler passes each record to [#note].
  abstract Subscription start(Client client, Host host, Consumption<byte[], byte[]> consumption);

  /// Checks the group's results against the committed records of its topic.
  abstract void check(Client client, Host host, List<StoredRecord<byte[], byte[]>> input)
      throws InterruptedException;

  /// Works as a member until it is stopped, and closes the client.
  ///
  /// @param partitions to read without joining; none to join
  final void run(Client client, Host host, List<Integer> partitions, BooleanSupplier stopped)
      throws InterruptedException {
    Consumption<byte[], byte[]> consumption =
        client
            .topic(topic, Format.bytes(), Format.bytes())
            .consume(name)
            .partitions(partitions)
            .sessionTimeout(SESSION)
            .handOver(HAND_OVER)
            .retry(Retry.exponential(Duration.ofMillis(20), Duration.ofMillis(500)));
    Subscription member = ProductClients.patiently(() -> start(client, host, consumption));
    while (!stopped.getAsBoolean() && member.failure() == null) {
      host.clock().sleep(POLL);
      if (host.entropy().nextInt(2) == 0) {
        commit(member);
      }
    }
    client.close();
    if (member.failure() != null) {
      throw new AssertionError(
          "a member of " + name + " failed: " + member.failure(), member.failure());
    }
  }

  /// Commits more often than the client does, so that more faults hit a commit.
  private static void commit(Subscription member) {
    try {
      member.commit();
    } catch (ClientException.TimedOut e) {
      // The next commit includes these offsets.
    }
  }

  /// Each record is an operation of its own, because retries and rebalances repeat records.
  final void note(Host host, StoredRecord<byte[], byte[]> record) {
    ClientWire.judge(
        host,
        () -> {
          int process = history.newProcess();
          history.invoke(process, Work.poll());
          history.complete(process, Event.Type.OK, Work.poll(history.read(record)));
        });
  }

  final Map<TopicPartition, Long> committed(Client client) {
    return ProductClients.patiently(() -> client.admin().groups().offsets(name));
  }

  /// Waits until the group has committed all of these records.
  final void awaitCommitted(Client client, Host host, List<StoredRecord<byte[], byte[]>> input)
      throws InterruptedException {
    Map<TopicPartition, Long> last = new TreeMap<>();
    input.forEach(each -> last.put(new TopicPartition(topic, each.partition()), each.offset()));
    while (true) {
      Map<TopicPartition, Long> committed = committed(client);
      last.entrySet().removeIf(each -> committed.getOrDefault(each.getKey(), 0L) > each.getValue());
      if (last.isEmpty()) {
        return;
      }
      host.clock().sleep(POLL);
    }
  }
}

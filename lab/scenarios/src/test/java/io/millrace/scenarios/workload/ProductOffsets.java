package io.millrace.scenarios.workload;

import io.millrace.broker.fixture.ClientWire.Tap;
import io.millrace.broker.fixture.ClusterHistory;
import io.millrace.client.Client;
import io.millrace.client.error.ClientException;
import io.millrace.host.Host;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.OffsetFetchRequest;
import io.millrace.workloads.Calls;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// Commits and fetches the offsets of groups without members, and queries log end offsets.
/// [OffsetHistory] records the results.
public final class ProductOffsets {
  private static final List<String> OWN_GROUPS = List.of("g1", "g2");

  /// Transactions commit the offsets of the last two.
  private static final List<String> GROUPS = List.of("g1", "g2", "t1", "t2");

  private final Client client;
  private final Host host;
  private final ClusterHistory history;

  public ProductOffsets(Client client, Host host, ClusterHistory history) {
    this.client = client;
    this.host = host;
    this.history = history;
  }

  /// Names the partitions in a request for all offsets of a group. Then the response distinguishes
  /// a missing offset from one whose transaction has not ended.
  public static Tap naming(List<TopicPartition> partitions) {
    var topics =
        ByTopic.indexes(
            partitions,
            (name, indexes) ->
                OffsetFetchRequest.OffsetFetchRequestTopics.builder()
                    .name(name)
                    .partitionIndexes(indexes)
                    .build());
    return exchange -> {
      if (exchange.request() instanceof OffsetFetchRequest fetch) {
        var group = fetch.groups().getFirst().toBuilder().topics(topics).build();
        exchange.changeRequest(fetch.toBuilder().groups(List.of(group)).build());
      }
    };
  }

  public void run(BooleanSupplier stopped) throws InterruptedException {
    while (!stopped.getAsBoolean()) {
      TopicPartition partition = any(history.partitions());
      long offset = host.entropy().nextInt(1_000_000);
      try {
        switch (host.entropy().nextInt(6)) {
          case 0, 1 -> client.admin().groups().seek(any(OWN_GROUPS), Map.of(partition, offset));
          case 2, 3 -> client.admin().groups().offsets(any(GROUPS));
          default -> client.admin().offsets().end(List.of(partition));
        }
      } catch (ClientException.TimedOut e) {
        // The history has each attempt.
      }
      host.clock().sleep(Duration.ofMillis(host.entropy().nextInt(150)));
    }
    client.close();
  }

  /// Fetches all offsets of all groups.
  public void fetchAll() {
    for (String group : GROUPS) {
      Calls.patiently(() -> client.admin().groups().offsets(group));
    }
  }

  private <T> T any(List<T> choices) {
    return choices.get(host.entropy().nextInt(choices.size()));
  }
}

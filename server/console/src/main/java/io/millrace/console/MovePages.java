package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.client.internal.access.Machinery;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.DescribeBalanceResponse;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Moves of partitions between brokers.
final class MovePages {

  private static final int MAX_PLANNED = 100;

  private MovePages() {}

  /// Sends the moves in progress, and then the state and the plan of the balancer.
  static void list(Client client, Lines lines) throws IOException {
    ClusterOperations cluster = new ClusterOperations(Machinery.of(client));
    for (Map.Entry<TopicPartition, List<Integer>> move : cluster.reassignments().entrySet()) {
      lines.add(
          line(move.getKey().topic(), move.getKey().partition(), move.getValue())
              .put("isRunning", true)
              .put("reason", ""));
    }
    if (cluster.hasBalancer()) {
      DescribeBalanceResponse balance = cluster.balance(MAX_PLANNED);
      String state = !balance.isEnabled() ? "off" : balance.isPaused() ? "paused" : "on";
      lines.add(
          new JsonLine()
              .put("balancer", state)
              .put("planned", balance.plannedMoves())
              .put("waiting", balance.waiting()));
      for (DescribeBalanceResponse.BalancingMove move : balance.moves()) {
        lines.add(
            line(move.topic(), move.partition(), move.toReplicas())
                .put("isRunning", false)
                .put("reason", move.reason()));
      }
    }
  }

  private static JsonLine line(String topic, int partition, List<Integer> brokers) {
    return new JsonLine()
        .put("topic", topic)
        .put("partition", partition)
        .put("to", brokers.stream().map(String::valueOf).toList());
  }

  /// Starts a move to the brokers of `to`, or cancels one if there are none.
  static void move(Client client, Parameters given) throws IOException {
    String to = given.text("to", "").strip();
    if (!to.matches("(\\d{1,9}([ ,]++\\d{1,9}){0,100})?")) {
      throw new IllegalArgumentException("'" + to + "' is not a list of brokers, such as 1,2,3");
    }
    List<Integer> brokers =
        to.isEmpty() ? List.of() : Stream.of(to.split("[ ,]+", -1)).map(Integer::valueOf).toList();
    TopicPartition partition =
        client.describe(given.text("topic")).named(given.number("partition", -1));
    new ClusterOperations(Machinery.of(client)).move(partition, brokers);
  }
}

package io.millrace.cli.cluster;

import io.millrace.cli.text.Table;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.message.DescribeBalanceResponse;
import io.millrace.protocol.message.DescribeBalanceResponse.BalancedBroker;
import io.millrace.protocol.message.DescribeBalanceResponse.BalancingMove;
import io.millrace.schema.text.Printable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Prints the balancer's state, the brokers and the moves.
final class BalanceTable {
  private BalanceTable() {}

  static String summary(DescribeBalanceResponse balance) {
    String state = balance.isPaused() ? "paused" : balance.isEnabled() ? "on" : "off";
    if (balance.runningMoves() + balance.plannedMoves() == 0) {
      return "the balancer is " + state + ": nothing to move";
    }
    String summary =
        "the balancer is %s: %d moves in progress, %d planned%s"
            .formatted(
                state,
                balance.runningMoves(),
                balance.plannedMoves(),
                balance.plannedBytes() == 0 ? "" : " (" + size(balance.plannedBytes()) + ")");
    if (balance.isPaused()) {
      return summary + "; 'millrace cluster balance resume' continues";
    }
    if (!balance.isEnabled()) {
      return summary + "; 'millrace cluster balance on' starts them";
    }
    return balance.waiting().isEmpty()
        ? summary
        : summary + "; resting because " + Printable.message(balance.waiting());
  }

  static void print(DescribeBalanceResponse balance, PrintWriter out) {
    out.printf("%s%n%n", summary(balance));
    List<List<String>> brokers = new ArrayList<>();
    brokers.add(List.of("broker", "state", "replicas", "planned", "leads", "disk"));
    balance.brokers().forEach(broker -> brokers.add(row(broker)));
    Table.print(out, brokers);
    if (!balance.moves().isEmpty()) {
      List<List<String>> moves = new ArrayList<>();
      moves.add(List.of("partition", "from", "to", "size", "reason"));
      balance.moves().forEach(move -> moves.add(row(move)));
      out.println();
      Table.print(out, moves);
      int unlisted = balance.runningMoves() + balance.plannedMoves() - balance.moves().size();
      if (unlisted > 0) {
        out.printf("and %d more%n", unlisted);
      }
    }
    for (BalancedBroker broker : balance.brokers()) {
      broker
          .problems()
          .forEach(
              each ->
                  out.printf(
                      "%nbroker %d is stuck: %s%n", broker.brokerId(), Printable.message(each)));
    }
    if (balance.pinnedPartitions() > 0) {
      out.printf(
          "%n%d partitions were placed by hand and stay there; 'millrace cluster balance unpin' releases them%n",
          balance.pinnedPartitions());
    }
  }

  private static List<String> row(BalancedBroker broker) {
    BrokerMode mode = BrokerMode.forId(broker.mode()).orElse(BrokerMode.NORMAL);
    String state =
        mode == BrokerMode.NORMAL
            ? (broker.isFenced() ? "down" : "serving")
            : mode.text() + (broker.isFenced() ? ", down" : "");
    return List.of(
        Integer.toString(broker.brokerId()),
        state,
        Integer.toString(broker.replicas()),
        Integer.toString(broker.plannedReplicas()),
        Integer.toString(broker.leaders()),
        broker.diskPercent() < 0 ? "-" : broker.diskPercent() + "%");
  }

  private static List<String> row(BalancingMove move) {
    return List.of(
        Printable.message(move.topic() + "-" + move.partition()),
        ids(move.fromReplicas()),
        ids(move.toReplicas()),
        move.bytes() == 0 ? "-" : size(move.bytes()),
        move.reason().isEmpty() ? "in progress" : Printable.message(move.reason()));
  }

  private static String ids(List<Integer> brokers) {
    return brokers.stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  private static String size(long bytes) {
    return bytes < 10L << 30 ? (bytes >> 20) + " MB" : (bytes >> 30) + " GB";
  }
}

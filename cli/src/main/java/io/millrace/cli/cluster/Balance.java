package io.millrace.cli.cluster;

import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.DescribeBalanceResponse;
import java.io.IOException;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace cluster balance`: shows and controls the balancer.
@Command(
    name = "balance",
    description = "Shows the balancer's plan and progress, or controls it.",
    mixinStandardHelpOptions = true)
final class Balance extends AdminCommand {
  private static final String ENABLE = "balancer.enable";
  private static final String PAUSED = "balancer.paused";

  enum Action {
    on,
    off,
    pause,
    resume,
    cancel,
    unpin
  }

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "ACTION",
      description = {
        "on, off: whether it moves replicas by itself.",
        "pause, resume: whether it starts any moves, those of drains too.",
        "cancel: pauses, and takes back the moves in progress.",
        "unpin: leaves partitions that were placed by hand to it again."
      })
  private @Nullable Action action;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "TOPIC",
      description = "For unpin. Default: all topics.")
  private @Nullable String topic;

  @Option(names = "--moves", paramLabel = "N", description = "How many moves to list. Default: 20.")
  private int moves = 20;

  @Option(names = "--wait", description = "Waits until no move is left.")
  private boolean waits;

  @Override
  protected void run(ClusterOperations client, PrintWriter out)
      throws IOException, InterruptedException {
    if (topic != null && action != Action.unpin) {
      throw usageError("TOPIC", "only unpin takes a topic");
    }
    DescribeBalanceResponse balance = client.balance(moves);
    if (action != null) {
      apply(action, client);
      balance = client.balance(moves);
    }
    if (waits) {
      client.discoverBrokers();
      balance = awaitEnd(client, balance, out);
    }
    BalanceTable.print(balance, out);
  }

  private void apply(Action chosen, ClusterOperations client) throws IOException {
    switch (chosen) {
      case on, off -> client.configure(ENABLE, Boolean.toString(chosen == Action.on));
      case pause, resume -> client.configure(PAUSED, Boolean.toString(chosen == Action.pause));
      case cancel -> {
        client.configure(PAUSED, "true");
        client.cancelMoves();
      }
      case unpin -> client.unpin(topic);
    }
  }

  private DescribeBalanceResponse awaitEnd(
      ClusterOperations client, DescribeBalanceResponse first, PrintWriter out)
      throws IOException, InterruptedException {
    DescribeBalanceResponse now = first;
    String shown = "";
    while (now.runningMoves() + now.plannedMoves() > 0) {
      if (now.runningMoves() == 0 && (now.isPaused() || !now.isEnabled())) {
        throw new IOException(
            "%d moves are planned, but the balancer is %s"
                .formatted(now.plannedMoves(), now.isPaused() ? "paused" : "off"));
      }
      String summary = BalanceTable.summary(now);
      if (!summary.equals(shown)) {
        out.println(summary);
        out.flush();
        shown = summary;
      }
      Retries.pause();
      now = retries().get(() -> client.balance(moves));
    }
    return now;
  }
}

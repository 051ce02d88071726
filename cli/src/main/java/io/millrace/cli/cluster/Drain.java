package io.millrace.cli.cluster;

import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.message.DescribeBalanceResponse;
import io.millrace.protocol.message.DescribeBalanceResponse.BalancedBroker;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace cluster drain`: moves all replicas off a broker. The controller does the work, so it
/// continues if the command ends.
@Command(
    name = "drain",
    description = "Moves all replicas of a broker to others, and gives it no new ones.",
    mixinStandardHelpOptions = true)
final class Drain extends AdminCommand {
  /// For how many polls replicas may be stuck, while a broker restarts or a leader is elected.
  private static final int MAX_STUCK_POLLS = 60;

  private static final int POLLS_UNTIL_HINT = 6;

  @Parameters(arity = "0..1", paramLabel = "ID", description = "The broker to drain.")
  private @Nullable Integer named;

  @Option(names = "--broker", paramLabel = "ID", description = "The same as ID.")
  private @Nullable Integer option;

  @Option(
      names = "--cancel",
      description = "Ends the drain, or a maintenance: the broker takes replicas again.")
  private boolean isCancel;

  @Mixin private final Confirmation confirmation = new Confirmation();

  @Override
  protected int exitCode() {
    return confirmation.exitCode();
  }

  @Override
  protected void run(ClusterOperations client, PrintWriter out)
      throws IOException, InterruptedException {
    Integer broker = named == null ? option : named;
    if (broker == null || (named != null && option != null)) {
      throw usageError("--broker", "name one broker, as in 'millrace cluster drain 3'");
    }
    if (isCancel) {
      cancel(client, broker, out);
      return;
    }
    if (!confirmation.confirm(client, () -> describe(client, retries(), broker))) {
      return;
    }
    if (!client.hasBalancer()) {
      DrainByReassignments.run(client, broker, out);
      return;
    }
    client.discoverBrokers();
    IntactCopies.require(client, broker, out);
    retries().run(() -> client.setMode(broker, BrokerMode.DRAINING));
    awaitEmpty(client, retries(), broker, out, err());
    out.printf(
        "broker %d holds nothing, and gets no new replicas: 'millrace cluster remove %d' takes it out of the cluster%n",
        broker, broker);
  }

  private void cancel(ClusterOperations client, int broker, PrintWriter out)
      throws IOException, InterruptedException {
    boolean wasInMaintenance =
        BrokerState.find(client, retries(), broker)
            .filter(each -> each.mode() == BrokerMode.MAINTENANCE)
            .isPresent();
    client.setMode(broker, BrokerMode.NORMAL);
    out.printf("broker %d takes replicas again%n", broker);
    if (wasInMaintenance) {
      out.printf(
          "its maintenance has ended: 'millrace cluster maintenance %d' begins it again%n", broker);
    }
  }

  /// Says what a drain will do.
  static String describe(ClusterOperations client, Retries retries, int broker)
      throws IOException, InterruptedException {
    if (BrokerState.find(client, retries, broker).isEmpty()) {
      throw new IOException("there is no broker " + broker);
    }
    // The balancer also counts the topics that the user may not describe.
    int replicas =
        client.hasBalancer()
            ? find(retries.get(() -> client.balance(0)), broker)
                .map(BalancedBroker::replicas)
                .orElse(0)
            : new DrainPlan(broker, client.cluster().brokers(), client.topics(), Set.of()).held();
    return "drain broker %d, moving %,d %s to other brokers"
        .formatted(broker, replicas, replicas == 1 ? "replica" : "replicas");
  }

  /// Returns when the broker holds nothing.
  static void awaitEmpty(
      ClusterOperations client, Retries retries, int broker, PrintWriter out, PrintWriter err)
      throws IOException, InterruptedException {
    WaitingMoves waiting = new WaitingMoves(client, err);
    int before = -1;
    int problemPolls = 0;
    for (int stuckPolls = 0; ; Retries.pause()) {
      DescribeBalanceResponse balance = retries.get(() -> client.balance(0));
      BalancedBroker state =
          find(balance, broker).orElseThrow(() -> new IOException("there is no broker " + broker));
      if (!BrokerMode.forId(state.mode()).filter(BrokerMode::isLeaving).isPresent()) {
        throw new IOException("the drain of broker " + broker + " was cancelled");
      }
      if (state.replicas() == 0) {
        return;
      }
      if (balance.isPaused()) {
        throw new IOException(
            "broker %d is draining, but the balancer is paused: run 'millrace cluster balance resume'"
                .formatted(broker));
      }
      waiting.poll();
      boolean hasProblem = state.replicas() == before && !state.problems().isEmpty();
      problemPolls = state.problems().isEmpty() ? 0 : problemPolls + 1;
      stuckPolls = hasProblem && balance.runningMoves() == 0 ? stuckPolls + 1 : 0;
      // A move counts as running even if it has no leader to copy from.
      if (problemPolls == POLLS_UNTIL_HINT) {
        out.printf("waiting: %s%n", Printable.message(String.join("; ", state.problems())));
        out.flush();
      }
      if (stuckPolls == MAX_STUCK_POLLS) {
        throw new IOException(
            "broker %d is draining, but %s".formatted(broker, String.join("; ", state.problems())));
      }
      if (state.replicas() != before) {
        out.printf("%d partitions are still on broker %d%n", state.replicas(), broker);
        out.flush();
        before = state.replicas();
      }
    }
  }

  static Optional<BalancedBroker> find(DescribeBalanceResponse balance, int broker) {
    return balance.brokers().stream().filter(each -> each.brokerId() == broker).findFirst();
  }
}

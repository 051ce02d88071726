package io.millrace.cli.cluster;

import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.BrokerMode;
import io.millrace.protocol.message.DescribeBalanceResponse.BalancedBroker;
import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace cluster maintenance`
@Command(
    name = "maintenance",
    description =
        "Moves the leaders off a broker and keeps its replicas in place, however long it is down.",
    mixinStandardHelpOptions = true)
final class Maintenance extends AdminCommand {
  @Parameters(paramLabel = "ID", description = "The broker.")
  private int broker;

  @Option(names = "--off", description = "Ends the maintenance: the broker leads again.")
  private boolean isOff;

  @Override
  protected void run(ClusterOperations client, PrintWriter out) throws IOException {
    if (isOff) {
      if (Drain.find(client.balance(0), broker)
          .filter(each -> each.mode() == BrokerMode.DRAINING.id())
          .isPresent()) {
        throw new IOException(
            "broker %d is draining: end that with 'millrace cluster drain %d --cancel'"
                .formatted(broker, broker));
      }
      client.setMode(broker, BrokerMode.NORMAL);
      out.printf("broker %d is back in service%n", broker);
      return;
    }
    client.setMode(broker, BrokerMode.MAINTENANCE);
    int leaders = Drain.find(client.balance(0), broker).map(BalancedBroker::leaders).orElse(0);
    out.printf(
        "broker %d is in maintenance, and leads %s%n",
        broker,
        leaders == 0 ? "nothing" : leaders + " partitions that have no other replica in sync");
    CanStop.print(broker, client.stopObstacles(broker), out);
  }
}

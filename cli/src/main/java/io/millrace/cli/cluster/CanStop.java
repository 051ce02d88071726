package io.millrace.cli.cluster;

import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.schema.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace cluster can-stop`
@Command(
    name = "can-stop",
    description =
        "Says whether all partitions and the quorum stay available if a node stops now. Exits with 0 if so, and with 1 if not.",
    mixinStandardHelpOptions = true)
final class CanStop extends AdminCommand {
  @Parameters(paramLabel = "ID", description = "The node.")
  private int node;

  @Option(names = "--wait", description = "Waits until it can.")
  private boolean waits;

  private boolean canStop;

  @Override
  protected void run(ClusterOperations client, PrintWriter out)
      throws IOException, InterruptedException {
    List<String> obstacles = client.stopObstacles(node);
    print(node, obstacles, out);
    if (waits && !obstacles.isEmpty()) {
      client.discoverBrokers();
      while (!obstacles.isEmpty()) {
        Retries.pause();
        obstacles = retries().get(() -> client.stopObstacles(node));
      }
      print(node, obstacles, out);
    }
    canStop = obstacles.isEmpty();
  }

  static void print(int node, List<String> obstacles, PrintWriter out) {
    out.printf(obstacles.isEmpty() ? "node %d can stop%n" : "node %d cannot stop now:%n", node);
    obstacles.forEach(each -> out.println("  " + Printable.message(each)));
    out.flush();
  }

  @Override
  protected int exitCode() {
    return canStop ? 0 : ClusterCommand.FAILED;
  }
}

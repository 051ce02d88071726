package io.millrace.cli.cluster;

import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.TopicPartition;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace cluster move`: puts a partition on brokers of the operator's choice, which pins it.
@Command(
    name = "move",
    description =
        "Moves a partition to other brokers, and waits until it is there. The balancer then leaves it alone.",
    mixinStandardHelpOptions = true)
final class MovePartition extends AdminCommand {

  @SuppressWarnings("NullAway.Init") // required
  @Parameters(index = "0", paramLabel = "TOPIC")
  private String topic;

  @Parameters(index = "1", paramLabel = "PARTITION")
  private int index;

  @Option(
      names = "--to",
      split = ",",
      paramLabel = "ID",
      description = "The brokers, the preferred leader first.")
  private List<Integer> brokers = new ArrayList<>();

  @Option(names = "--cancel", description = "Cancels the partition's move.")
  private boolean isCancel;

  @Override
  protected void run(ClusterOperations client, PrintWriter out)
      throws IOException, InterruptedException {
    if (isCancel != brokers.isEmpty()) {
      throw usageError("--to", "name the brokers, as in --to 1,2,3, or give --cancel");
    }
    TopicPartition partition = new TopicPartition(topic, index);
    client.discoverBrokers();
    if (isCancel) {
      checkCancel(client, partition);
    }
    client.move(partition, brokers);
    if (isCancel) {
      out.printf("the move of %s is cancelled%n", partition);
      return;
    }
    out.printf(
        "moving %s to brokers %s; it continues if you end this command%n", partition, brokers);
    out.flush();
    WaitingMoves waiting = new WaitingMoves(client, err());
    while (retries().get(client::reassignments).containsKey(partition)) {
      waiting.poll();
      Retries.pause();
    }
    awaitReplicas(client, partition);
    client.electPreferred(partition);
    out.printf("%s is on brokers %s%n", partition, brokers);
  }

  /// With `unclean.leader.election.enable`, the controller cancels even if that loses records.
  private static void checkCancel(ClusterOperations client, TopicPartition partition)
      throws IOException {
    List<Integer> added = client.reassignments().get(partition);
    if (added == null) {
      throw new IOException(partition + " is not being moved");
    }
    List<Integer> inSync =
        client.topics().stream()
            .filter(each -> ClusterOperations.name(each).equals(partition.topic()))
            .flatMap(each -> each.partitions().stream())
            .filter(each -> each.partitionIndex() == partition.partition())
            .flatMap(each -> each.isrNodes().stream())
            .toList();
    requireOldReplica(partition, added, inSync);
  }

  static void requireOldReplica(TopicPartition partition, List<Integer> added, List<Integer> inSync)
      throws IOException {
    if (!inSync.isEmpty() && added.containsAll(inSync)) {
      throw new IOException(
          "cannot cancel the move of %s: only its new replicas %s are in sync, so records would be lost. Wait until an old replica is in sync, or move it elsewhere with --to"
              .formatted(partition, inSync));
    }
  }

  /// The broker that is asked may not have seen the end of the move yet.
  private void awaitReplicas(ClusterOperations client, TopicPartition partition)
      throws IOException, InterruptedException {
    List<Integer> now = List.of();
    for (int attempt = 0; attempt < 10; attempt++) {
      now = retries().get(() -> client.replicas(partition));
      if (now.equals(brokers)) {
        return;
      }
      Retries.pause();
    }
    throw new IOException(
        "the move was cancelled or replaced: %s is on brokers %s".formatted(partition, now));
  }
}

package io.millrace.cli.cluster;

import io.millrace.host.Net;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.DescribeQuorumResponse;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace cluster add-voter`: adds a running controller to the metadata quorum, like Kafka's
/// `kafka-metadata-quorum add-controller`. Unlike that, it can be repeated.
@Command(
    name = "add-voter",
    description = "Adds a running controller to the voters of the metadata quorum.",
    mixinStandardHelpOptions = true)
final class AddVoter extends AdminCommand {
  private static final int MAX_POLLS = 20;

  /// Together about four minutes.
  private static final int MAX_ATTEMPTS = 30;

  @SuppressWarnings("NullAway.Init") // required
  @Option(
      names = "--voter",
      required = true,
      paramLabel = "ID@HOST:PORT",
      description = "The node and its controller listener.")
  private String voter;

  @Override
  protected void run(ClusterOperations client, PrintWriter out)
      throws IOException, InterruptedException {
    int at = voter.indexOf('@');
    int id = id(voter.substring(0, Math.max(0, at)));
    Net.Endpoint address = address("--voter", voter.substring(at + 1));
    try {
      addWhenStarted(client, id, address, err());
    } catch (ClusterOperations.RefusedException e) {
      if (e.isTemporary()) {
        throw new IOException(
            "node %d has not become a voter in time. Check that it runs as a controller at %s, and run this command again (%s). If you give up, take the node out with 'millrace cluster remove'"
                .formatted(id, address, e.getMessage()),
            e);
      }
      // Even a first run can get this: a broker repeats the request after an election.
      if (e.error() != ErrorCode.DUPLICATE_VOTER) {
        throw e;
      }
      checkIsSameVoter(client, id, address);
    }
    out.println("node " + id + " keeps the metadata now");
  }

  /// A broker with many replicas starts for longer than one request may take.
  private static void addWhenStarted(
      ClusterOperations client, int id, Net.Endpoint address, PrintWriter err)
      throws IOException, InterruptedException {
    boolean wasStarting = false;
    boolean hasWaited = false;
    for (int attempt = 1; ; attempt++) {
      try {
        var _ =
            new Retries(err)
                .despiteLostNodes(
                    () -> {
                      client.addVoter(id, address);
                      return true;
                    });
        return;
      } catch (ClusterOperations.RefusedException e) {
        // The protocol has no error code for this.
        boolean isStarting = String.valueOf(e.getMessage()).contains("has not finished its start");
        if (hasWaited
            && !isStarting
            && String.valueOf(e.getMessage()).contains("does not respond at")) {
          throw new IOException(
              "node %d has stopped during its start, and has no vote. Its log has the reason"
                  .formatted(id),
              e);
        }
        boolean awaitsHeartbeats =
            String.valueOf(e.getMessage()).contains("have not tried to connect");
        // The start may also end just before the request does.
        if (!e.isTemporary()
            || !(isStarting || wasStarting || awaitsHeartbeats || attempt == 1)
            || attempt == MAX_ATTEMPTS) {
          throw e;
        }
        if (isStarting && !hasWaited) {
          hasWaited = true;
          err.printf("waiting until node %d has started; its log shows the progress%n", id);
          err.flush();
        }
        if (awaitsHeartbeats && attempt == 2) {
          err.printf("waiting until all brokers have connected to node %d%n", id);
          err.flush();
        }
        wasStarting = isStarting || awaitsHeartbeats;
        Retries.pause();
      }
    }
  }

  /// The voter with this id is the wanted one if it has the address, and still has its directory.
  /// Only a new response shows the latter: with another directory, a node cannot follow as that
  /// voter.
  private void checkIsSameVoter(ClusterOperations client, int id, Net.Endpoint address)
      throws IOException, InterruptedException {
    long beforeMs = 0;
    for (int polls = 0; polls < MAX_POLLS; polls++) {
      DescribeQuorumResponse quorum = retries().get(() -> client.quorum(Remove.QUORUM_TIMEOUT));
      DescribeQuorumResponse.PartitionData log = quorum.topics().getFirst().partitions().getFirst();
      DescribeQuorumResponse.ReplicaState state =
          log.currentVoters().stream()
              .filter(each -> each.replicaId() == id)
              .findFirst()
              .orElseThrow(
                  () ->
                      new IOException(
                          "node %d has just left the voters: run this command again"
                              .formatted(id)));
      checkAddress(quorum, id, address);
      if (polls == 0) {
        beforeMs = Math.max(state.lastFetchTimestamp(), state.lastCaughtUpTimestamp());
      }
      if (log.leaderId() == id
          || state.lastCaughtUpTimestamp() > beforeMs + RemainingVoters.TIMESTAMP_TOLERANCE_MS) {
        return;
      }
      Retries.pause();
    }
    throw new IOException(
        "node %d is a voter already, but does not follow the metadata at %s. Start it. If its directory was lost, run 'millrace cluster remove-voter %d' first"
            .formatted(id, address, id));
  }

  private static void checkAddress(DescribeQuorumResponse quorum, int id, Net.Endpoint wanted)
      throws IOException {
    List<String> addresses =
        quorum.nodes().stream()
            .filter(node -> node.nodeId() == id)
            .flatMap(node -> node.listeners().stream())
            .map(listener -> new Net.Endpoint(listener.host(), listener.port()).toString())
            .toList();
    if (addresses.stream().noneMatch(each -> isSame(Net.Endpoint.parse(each), wanted))) {
      throw new IOException(
          "node %d is a voter already, at %s and not at %s. Give a new node another id. To move this one, run 'millrace cluster remove-voter %d' first"
              .formatted(id, String.join(", ", addresses), wanted, id));
    }
  }

  /// A voter may go by its own name for the address.
  private static boolean isSame(Net.Endpoint one, Net.Endpoint other) {
    try {
      return one.port() == other.port()
          && (one.host().equalsIgnoreCase(other.host())
              || !Collections.disjoint(
                  List.of(InetAddress.getAllByName(one.host())),
                  List.of(InetAddress.getAllByName(other.host()))));
    } catch (UnknownHostException e) {
      return false;
    }
  }

  private int id(String text) {
    int id;
    try {
      id = Integer.parseInt(text);
    } catch (NumberFormatException e) {
      id = -1;
    }
    if (id < 0) {
      throw usageError(
          "--voter", "'" + voter + "' does not begin with the id of a node, such as 2@");
    }
    return id;
  }
}

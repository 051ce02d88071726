package io.millrace.cli.cluster;

import io.millrace.host.Net;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AddRaftVoterRequest;
import io.millrace.protocol.message.AddRaftVoterResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeQuorumResponse;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace cluster add-voter`: makes a node that waits for it one of those that keep the
/// metadata. Kafka's `kafka-metadata-quorum add-controller` does the same.
@Command(
    name = "add-voter",
    description = "Makes a node, which runs and waits for it, keep the metadata with the others.",
    mixinStandardHelpOptions = true)
final class AddVoter extends AdminCommand {
  private static final int TIMEOUT_MS = 9_000;

  @SuppressWarnings("NullAway.Init") // required
  @Option(
      names = "--voter",
      required = true,
      paramLabel = "ID@HOST:PORT",
      description = "The node and its controller listener.")
  private String voter;

  @Override
  void run(AdminClient client, PrintWriter out) throws IOException {
    int at = voter.indexOf('@');
    int id = id(voter.substring(0, Math.max(0, at)));
    Net.Endpoint address = address("--voter", voter.substring(at + 1));
    AddRaftVoterResponse response = add(client, id, Uuid.ZERO, address);
    if (response.errorCode() == ErrorCode.INVALID_REQUEST.code()) {
      // Kafka also wants the id of the node's metadata directory, which the leader knows.
      Optional<Uuid> directory = directoryOf(client, id);
      if (directory.isEmpty()) {
        throw new IOException(
            "node %d does not follow the metadata: start it as a controller first (%s)"
                .formatted(id, response.errorMessage()));
      }
      response = add(client, id, directory.get(), address);
    }
    AdminClient.ensureDone(response.errorCode(), response.errorMessage());
    out.println("node " + id + " keeps the metadata now");
  }

  private static AddRaftVoterResponse add(
      AdminClient client, int id, Uuid directory, Net.Endpoint address) throws IOException {
    return client.ask(
        AddRaftVoterResponse.class,
        ApiKey.ADD_RAFT_VOTER,
        0,
        AddRaftVoterRequest.builder()
            .clusterId(null)
            .timeoutMs(TIMEOUT_MS)
            .voterId(id)
            .voterDirectoryId(directory)
            .listeners(
                List.of(
                    AddRaftVoterRequest.Listener.builder()
                        .name("CONTROLLER")
                        .host(address.host())
                        .port(address.port())
                        .build()))
            .build());
  }

  private static Optional<Uuid> directoryOf(AdminClient client, int id) throws IOException {
    DescribeQuorumResponse quorum =
        client.ask(
            DescribeQuorumResponse.class, ApiKey.DESCRIBE_QUORUM, 2, ClusterStatus.quorumRequest());
    AdminClient.ensureDone(quorum.errorCode(), quorum.errorMessage());
    return quorum.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .flatMap(log -> Stream.concat(log.observers().stream(), log.currentVoters().stream()))
        .filter(node -> node.replicaId() == id)
        .max(Comparator.comparingLong(node -> node.lastFetchTimestamp()))
        .map(node -> node.replicaDirectoryId());
  }

  private int id(String text) {
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException e) {
      throw mistake("--voter", "'" + voter + "' does not begin with the id of a node, such as 2@");
    }
  }
}

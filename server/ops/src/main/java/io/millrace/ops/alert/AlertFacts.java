package io.millrace.ops.alert;

import io.millrace.client.Client;
import io.millrace.client.admin.GroupSummary;
import io.millrace.connection.UnsupportedApiException;
import io.millrace.host.Deadline;
import io.millrace.ops.check.ClusterFacts;
import io.millrace.ops.check.Survey;
import io.millrace.ops.cluster.ClusterActivity;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.ops.cluster.Inventory;
import io.millrace.ops.cluster.Pending;
import io.millrace.ops.cluster.Seen;
import io.millrace.ops.lag.GroupCensus;
import io.millrace.ops.lag.QueueLag;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirror;
import io.millrace.protocol.message.DescribeQuorumResponse;
import io.millrace.protocol.message.DescribeTablesResponse.DescribedTable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// What the alerts are judged by.
///
/// @param quorum empty if there is no active controller
/// @param emptyQueues the share groups without members
public record AlertFacts(
    ClusterFacts cluster,
    Seen<Optional<DescribeQuorumResponse.PartitionData>> quorum,
    Seen<ClusterActivity> activity,
    Seen<Set<String>> emptyQueues,
    Seen<List<DescribedMirror>> mirrors,
    Seen<List<DescribedTable>> tables,
    long nowMs) {
  private static final Duration QUORUM_TIMEOUT = Duration.ofSeconds(2);

  /// Longer than a question to a single broker may take.
  private static final Duration PATIENCE = Duration.ofSeconds(6);

  /// Asks for everything at once, since the answer matters most when nodes are silent. Throws
  /// `IOException` only if the cluster does not even list its brokers.
  public static AlertFacts of(Client client) throws IOException {
    Inventory brokers = Inventory.of(client, List.of());
    Deadline deadline = client.in(PATIENCE);
    var quorum = new Pending<>("the quorum", () -> quorum(ClusterOperations.of(client)));
    var activity = new Pending<>("the activity", () -> ClusterActivity.of(brokers));
    var queues = new Pending<>("queues", () -> emptyQueues(brokers));
    var mirrors = new Pending<>("mirrors", () -> mirrors(ClusterOperations.of(client)));
    var tables = new Pending<>("tables", () -> tables(ClusterOperations.of(client)));
    return new AlertFacts(
        Survey.of(ClusterOperations.of(client), PATIENCE),
        quorum.await(deadline),
        activity.await(deadline),
        queues.await(deadline),
        mirrors.await(deadline),
        tables.await(deadline),
        System.currentTimeMillis());
  }

  private static List<DescribedMirror> mirrors(ClusterOperations cluster) throws IOException {
    return cluster.has(ApiKey.DESCRIBE_MIRRORS) ? cluster.mirrors().describe("") : List.of();
  }

  private static List<DescribedTable> tables(ClusterOperations cluster) throws IOException {
    return cluster.has(ApiKey.DESCRIBE_TABLES) ? cluster.tables().describe("") : List.of();
  }

  /// A silent broker is a gap of the activity already.
  private static Set<String> emptyQueues(Inventory brokers) {
    return GroupCensus.ofNames(brokers).rows().stream()
        .map(GroupCensus.Row::group)
        .filter(group -> QueueLag.isQueue(group.type()) && group.state().equals("Empty"))
        .map(GroupSummary::id)
        .collect(Collectors.toSet());
  }

  private static Optional<DescribeQuorumResponse.PartitionData> quorum(ClusterOperations cluster)
      throws IOException {
    try {
      return Optional.of(
          cluster.quorum(QUORUM_TIMEOUT).topics().getFirst().partitions().getFirst());
    } catch (ClusterOperations.RefusedException e) {
      if (!e.isTemporary()) {
        throw e;
      }
    } catch (UnsupportedApiException e) {
      throw e;
    } catch (IOException e) {
      // The broker is still looking for the controller.
    }
    return Optional.empty();
  }
}

package io.millrace.ops.alert;

import io.millrace.client.Client;
import io.millrace.client.internal.access.Machinery;
import io.millrace.connection.SupportedVersions;
import io.millrace.connection.UnsupportedApiException;
import io.millrace.ops.check.ClusterFacts;
import io.millrace.ops.check.Seen;
import io.millrace.ops.check.Survey;
import io.millrace.ops.cluster.ClusterActivity;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirror;
import io.millrace.protocol.message.DescribeQuorumResponse;
import io.millrace.protocol.message.DescribeTablesResponse.DescribedTable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// What the alerts are judged by.
///
/// @param quorum empty if there is no active controller
public record AlertFacts(
    ClusterFacts cluster,
    Seen<Optional<DescribeQuorumResponse.PartitionData>> quorum,
    ClusterActivity activity,
    Seen<List<DescribedMirror>> mirrors,
    Seen<List<DescribedTable>> tables,
    long nowMs) {
  private static final Duration QUORUM_TIMEOUT = Duration.ofSeconds(2);

  /// Throws `IOException` only if the cluster does not even list its brokers.
  public static AlertFacts of(Client client) throws IOException {
    ClusterOperations operations = new ClusterOperations(Machinery.of(client));
    ClusterFacts cluster = Survey.of(operations);
    SupportedVersions versions = Machinery.of(client).versions();
    return new AlertFacts(
        cluster,
        quorum(operations),
        ClusterActivity.of(client),
        Seen.ask(
            "mirrors",
            () ->
                versions.has(ApiKey.DESCRIBE_MIRRORS)
                    ? operations.mirrors().describe("")
                    : List.of()),
        Seen.ask(
            "tables",
            () ->
                versions.has(ApiKey.DESCRIBE_TABLES)
                    ? operations.tables().describe("")
                    : List.of()),
        System.currentTimeMillis());
  }

  private static Seen<Optional<DescribeQuorumResponse.PartitionData>> quorum(
      ClusterOperations operations) {
    try {
      return new Seen.Known<>(
          Optional.of(
              operations.quorum(QUORUM_TIMEOUT).topics().getFirst().partitions().getFirst()));
    } catch (ClusterOperations.RefusedException e) {
      return e.isTemporary() ? new Seen.Known<>(Optional.empty()) : Seen.failed("the quorum", e);
    } catch (UnsupportedApiException e) {
      return Seen.failed("the quorum", e);
    } catch (IOException e) {
      return new Seen.Known<>(Optional.empty());
    }
  }
}

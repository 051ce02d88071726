package io.millrace.ops.cluster;

import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeTablesRequest;
import io.millrace.protocol.message.DescribeTablesResponse;
import io.millrace.protocol.message.DescribeTablesResponse.DescribedTable;
import io.millrace.protocol.message.DropTableRequest;
import io.millrace.protocol.message.DropTableResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// Describes and drops the tables of topics. Methods throw `IOException` with a message for the
/// operator.
public final class TableOperations {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final ClusterOperations operations;

  TableOperations(ClusterOperations operations) {
    this.operations = operations;
  }

  /// Describes the tables with a name or of a topic, or all if the name is empty.
  public List<DescribedTable> describe(String name) throws IOException {
    var response =
        (DescribeTablesResponse)
            send(ApiKey.DESCRIBE_TABLES, DescribeTablesRequest.builder().name(name).build());
    ClusterOperations.check(response.errorCode(), response.errorMessage());
    return response.tables();
  }

  public void drop(DescribedTable table) throws IOException {
    var response =
        (DropTableResponse)
            send(
                ApiKey.DROP_TABLE,
                DropTableRequest.builder().topic(table.topic()).tableId(table.tableId()).build());
    ClusterOperations.check(response.errorCode(), response.errorMessage());
  }

  private ApiMessage send(ApiKey api, ApiMessage request) throws IOException {
    return operations
        .trySend(api, request, LIMIT)
        .orElseThrow(
            () ->
                new IOException(
                    "this cluster has no tables: it runs Kafka, or an earlier version of Millrace"));
  }
}

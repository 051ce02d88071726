package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.client.internal.access.Machinery;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.DescribeTablesResponse.DescribedTable;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;

/// The Iceberg tables of topics.
final class TablePages {
  private TablePages() {}

  static void list(Client client, Lines lines) throws IOException {
    for (DescribedTable table : new ClusterOperations(Machinery.of(client)).tables().describe("")) {
      lines.add(
          new JsonLine()
              .put("table", table.name())
              .put("topic", table.topic())
              .put("state", table.state())
              .put("rows", table.rows())
              .put("bytes", table.bytes())
              .put("bad", table.badRecords())
              .put("missed", table.missedOffsets())
              .put("lag", table.lagOffsets())
              .put("lagMs", table.lagMs())
              .put("problem", table.problem()));
    }
  }
}

package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.client.internal.access.Machinery;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirror;
import io.millrace.protocol.message.DescribeMirrorsResponse.DescribedMirrorTopic;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;

/// The mirrors of other clusters.
final class MirrorPages {
  private MirrorPages() {}

  /// Sends a line for each mirror, followed by one for each of its topics.
  static void list(Client client, Lines lines) throws IOException {
    for (DescribedMirror mirror :
        new ClusterOperations(Machinery.of(client)).mirrors().describe("")) {
      lines.add(
          new JsonLine()
              .put("mirror", mirror.name())
              .put("source", mirror.bootstrap())
              .put("groupsAgeMs", mirror.groupsAgeMs())
              .put("problems", mirror.problems())
              .put("notes", mirror.notes()));
      for (DescribedMirrorTopic topic : mirror.topics()) {
        lines.add(
            new JsonLine()
                .put("mirror", mirror.name())
                .put("topic", topic.name())
                .put("state", topic.state())
                .put("lag", topic.lagOffsets())
                .put("lagMs", topic.lagMs())
                .put("problem", topic.problem()));
      }
    }
  }
}

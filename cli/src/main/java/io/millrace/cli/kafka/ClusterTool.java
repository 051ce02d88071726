package io.millrace.cli.kafka;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.cluster.Cluster;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataResponse;
import java.util.List;

/// `kafka-cluster cluster-id`
final class ClusterTool {
  private ClusterTool() {}

  static int run(Invocation call) {
    var _ = call.subcommand("cluster-id");
    Flags flags = new Flags(call.afterSubcommand(), "bootstrap-server|b= command-config|config|c=");
    try (Cluster cluster = Target.of(call, flags).cluster(Target.PATIENCE)) {
      MetadataRequest request = MetadataRequest.builder().topics(List.of()).build();
      MetadataResponse response =
          cluster.atAny(
              "asking for the cluster id",
              VersionedRequest.of(ApiKey.METADATA, ApiKey.METADATA.highestStableVersion(), request),
              MetadataResponse.class,
              Cluster::wholeError);
      call.out().println("Cluster ID: " + response.clusterId());
    }
    return ClientCommand.OK;
  }
}

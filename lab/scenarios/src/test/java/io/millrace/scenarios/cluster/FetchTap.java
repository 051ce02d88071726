package io.millrace.scenarios.cluster;

import io.millrace.broker.fixture.SimulatedCluster;
import io.millrace.host.Host;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.scenarios.planted.PlantedNet;
import io.millrace.simulator.SimulatedHost;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/// Counts the messages of replication, and makes some brokers replicate without streams, as earlier
/// versions do.
final class FetchTap implements SimulatedCluster.Seams {
  private final IntPredicate isEarlier;
  int requests;
  int responses;

  /// The entries of all requests and responses.
  int partitions;

  /// The records that were sent, by follower.
  final Map<Integer, Long> recordBytes = new HashMap<>();

  FetchTap(IntPredicate isEarlier) {
    this.isEarlier = isEarlier;
  }

  void reset() {
    requests = 0;
    responses = 0;
    partitions = 0;
    recordBytes.clear();
  }

  @Override
  public Host host(Host host, Supplier<ClusterImage> image) {
    int leader = Integer.parseInt(((SimulatedHost) host).name().substring(1));
    return host.with(new PlantedNet(host.net(), new AtLeader(leader)));
  }

  private final class AtLeader implements PlantedNet.Messages {
    private final int leader;

    AtLeader(int leader) {
      this.leader = leader;
    }

    @Override
    public boolean isConcerned(ApiKey api) {
      return api == ApiKey.FETCH;
    }

    @Override
    public ApiMessage request(ApiKey api, ApiMessage request) {
      FetchRequest fetch = (FetchRequest) request;
      int follower = fetch.replicaState().replicaId();
      if (follower < 0) {
        return request;
      }
      requests++;
      fetch.topics().forEach(topic -> partitions += topic.partitions().size());
      return isEarlier.test(leader) || isEarlier.test(follower)
          ? fetch.toBuilder().stream(-1).build()
          : request;
    }

    @Override
    public ApiMessage response(ApiKey api, ApiMessage request, ApiMessage response) {
      int follower = ((FetchRequest) request).replicaState().replicaId();
      if (follower >= 0) {
        responses++;
        for (FetchResponse.FetchableTopicResponse topic : ((FetchResponse) response).responses()) {
          for (FetchResponse.PartitionData data : topic.partitions()) {
            partitions++;
            recordBytes.merge(
                follower, data.records() == null ? 0L : data.records().sizeInBytes(), Long::sum);
          }
        }
      }
      return response;
    }
  }
}

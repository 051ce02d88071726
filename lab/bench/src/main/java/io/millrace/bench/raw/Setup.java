package io.millrace.bench.raw;

import io.millrace.host.Net;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.InitProducerIdRequest;
import io.millrace.protocol.message.InitProducerIdResponse;
import io.millrace.protocol.message.ListOffsetsRequest;
import io.millrace.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.millrace.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.millrace.protocol.message.ListOffsetsResponse;
import io.millrace.protocol.message.MetadataRequest;
import io.millrace.protocol.message.MetadataRequest.MetadataRequestTopic;
import io.millrace.protocol.message.MetadataResponse;
import io.millrace.protocol.message.MetadataResponse.MetadataResponsePartition;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;

/// The requests before a load starts. They are retried, because a broker leads new partitions and
/// hands out producer ids only some time after it has started.
final class Setup {
  static final long EARLIEST = -2;
  static final long LATEST = -1;

  private static final short METADATA_VERSION = 8;
  private static final short LIST_OFFSETS_VERSION = 1;
  private static final short INIT_PRODUCER_ID_VERSION = 1;
  private static final Duration BACKOFF = Duration.ofMillis(50);

  /// A node and the partitions that it leads.
  record Leader(InetSocketAddress address, String topic, List<Integer> partitions) {
    /// The length of an array that is indexed by these partitions.
    int partitionLimit() {
      return partitions.getLast() + 1;
    }
  }

  private Setup() {}

  /// Returns the leaders of a topic, once each of them serves its partitions.
  static List<Leader> leaders(String bootstrap, Optional<SSLContext> tls, String topic)
      throws IOException {
    var first = Net.Endpoint.parse(bootstrap.split(",", -1)[0]);
    try (var connection = new Connection(new InetSocketAddress(first.host(), first.port()), tls)) {
      return retried(
          () -> {
            List<Leader> leaders = metadata(connection, topic);
            for (Leader leader : leaders) {
              try (var toLeader = new Connection(leader.address(), tls)) {
                offsets(toLeader, leader, LATEST);
              }
            }
            return leaders;
          });
    }
  }

  private static List<Leader> metadata(Connection connection, String topic) throws IOException {
    var request =
        MetadataRequest.builder()
            .topics(List.of(MetadataRequestTopic.builder().name(topic).build()))
            .allowAutoTopicCreation(false)
            .build();
    var response =
        MetadataResponse.read(
            connection.call(ApiKey.METADATA, METADATA_VERSION, request), METADATA_VERSION);
    var described = response.topics().getFirst();
    check(described.errorCode(), "Metadata of " + topic, connection);
    var leaders = new ArrayList<Leader>();
    int led = 0;
    for (var broker : response.brokers()) {
      List<Integer> partitions =
          described.partitions().stream()
              .filter(partition -> partition.leaderId() == broker.nodeId())
              .map(MetadataResponsePartition::partitionIndex)
              .sorted()
              .toList();
      if (!partitions.isEmpty()) {
        leaders.add(
            new Leader(new InetSocketAddress(broker.host(), broker.port()), topic, partitions));
        led += partitions.size();
      }
    }
    if (led == 0 || led < described.partitions().size()) {
      throw new ErrorResponse("not every partition of " + topic + " has a leader");
    }
    return leaders;
  }

  /// Returns the offsets of a leader's partitions, indexed by partition.
  ///
  /// @param timestamp [#EARLIEST] or [#LATEST]
  static long[] offsets(Connection connection, Leader leader, long timestamp) throws IOException {
    List<ListOffsetsPartition> partitions =
        leader.partitions().stream()
            .map(
                index ->
                    ListOffsetsPartition.builder()
                        .partitionIndex(index)
                        .timestamp(timestamp)
                        .build())
            .toList();
    var topic = ListOffsetsTopic.builder().name(leader.topic()).partitions(partitions).build();
    var request = ListOffsetsRequest.builder().replicaId(-1).topics(List.of(topic)).build();
    var response =
        ListOffsetsResponse.read(
            connection.call(ApiKey.LIST_OFFSETS, LIST_OFFSETS_VERSION, request),
            LIST_OFFSETS_VERSION);
    long[] offsets = new long[leader.partitionLimit()];
    for (var listed : response.topics()) {
      for (var partition : listed.partitions()) {
        String name = leader.topic() + "-" + partition.partitionIndex();
        check(partition.errorCode(), "ListOffsets of " + name, connection);
        offsets[partition.partitionIndex()] = partition.offset();
      }
    }
    return offsets;
  }

  static InitProducerIdResponse producerId(Connection connection) throws IOException {
    var request =
        InitProducerIdRequest.builder()
            .transactionalId(null)
            .transactionTimeoutMs(Integer.MAX_VALUE)
            .build();
    return retried(
        () -> {
          var response =
              InitProducerIdResponse.read(
                  connection.call(ApiKey.INIT_PRODUCER_ID, INIT_PRODUCER_ID_VERSION, request),
                  INIT_PRODUCER_ID_VERSION);
          check(response.errorCode(), "InitProducerId", connection);
          return response;
        });
  }

  private static void check(short errorCode, String request, Connection connection)
      throws ErrorResponse {
    if (errorCode != 0) {
      throw new ErrorResponse(request, connection, ErrorCode.forCode(errorCode));
    }
  }

  private interface Attempt<T> {
    T run() throws IOException;
  }

  private static <T> T retried(Attempt<T> attempt) throws IOException {
    long startNs = System.nanoTime();
    while (true) {
      try {
        return attempt.run();
      } catch (ErrorResponse e) {
        if (System.nanoTime() - startNs > Connection.TIMEOUT.toNanos()) {
          throw new IOException(
              e.getMessage() + ", still after " + Connection.TIMEOUT.toSeconds() + " s", e);
        }
        LockSupport.parkNanos(BACKOFF.toNanos());
      }
    }
  }
}

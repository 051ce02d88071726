package io.millrace.scenarios.planted;

import io.millrace.broker.fixture.Batches;
import io.millrace.broker.fixture.ClusterErrors;
import io.millrace.broker.fixture.Requests;
import io.millrace.metadata.Broker;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Partition;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.RecordData;
import io.millrace.protocol.message.AlterPartitionRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.EndTxnRequest;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.InitProducerIdRequest;
import io.millrace.protocol.message.InitProducerIdResponse;
import io.millrace.protocol.message.ListOffsetsResponse;
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.OffsetFetchResponse;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.protocol.message.TxnOffsetCommitRequest;
import io.millrace.protocol.message.WriteTxnMarkersRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Alters a node's requests and responses as the bug requires.
final class PlantedMessages implements PlantedNet.Messages {
  private static final int PRODUCER_ID = 43;
  private static final int PRODUCER_EPOCH = 51;
  private static final int BASE_SEQUENCE = 53;
  private static final long ONE_PRODUCER = 7;

  private final PlantedBug bug;
  private final SplittableRandom random;
  private final Supplier<ClusterImage> image;

  /// The previously committed offsets, by group and partition.
  private final Map<String, Long> earlier = new HashMap<>();

  private final Map<String, Long> newest = new HashMap<>();

  PlantedMessages(PlantedBug bug, SplittableRandom random, Supplier<ClusterImage> image) {
    this.bug = bug;
    this.random = random;
    this.image = image;
  }

  private @Nullable ApiKey api() {
    return switch (bug) {
      case ACKNOWLEDGES_BEFORE_REPLICATION, ACKNOWLEDGES_ERRORS, NO_DEDUPLICATION, MISROUTES ->
          ApiKey.PRODUCE;
      case HIGH_WATERMARK_TOO_HIGH,
          NO_DIVERGENCE_CHECK,
          SERVES_CORRUPT_RECORDS,
          SHOWS_ABORTED,
          SHOWS_UNDECIDED ->
          ApiKey.FETCH;
      case ISR_GROWS_EARLY -> ApiKey.ALTER_PARTITION;
      case SAME_PRODUCER_ID -> ApiKey.INIT_PRODUCER_ID;
      case END_TOO_LOW -> ApiKey.LIST_OFFSETS;
      case FORGETS_COMMITS -> ApiKey.OFFSET_COMMIT;
      case STALE_COMMITS -> ApiKey.OFFSET_FETCH;
      case MARKER_OF_THE_OTHER_KIND -> ApiKey.WRITE_TXN_MARKERS;
      case ABORTS_INSTEAD_OF_COMMITTING, COMMITS_INSTEAD_OF_ABORTING -> ApiKey.END_TXN;
      case CHANGES_SENT_OFFSETS -> ApiKey.TXN_OFFSET_COMMIT;
      default -> null;
    };
  }

  @Override
  public boolean isConcerned(ApiKey key) {
    return api() == key;
  }

  private boolean strikes(int oneIn) {
    return random.nextInt(oneIn) == 0;
  }

  @Override
  public ApiMessage request(ApiKey api, ApiMessage request) {
    return switch (request) {
      case ProduceRequest produce -> produce(produce);
      case FetchRequest fetch -> fetch(fetch);
      case AlterPartitionRequest alter -> alter(alter);
      case OffsetCommitRequest commit ->
          strikes(6) ? commit.toBuilder().groupId(commit.groupId() + "'").build() : commit;
      case TxnOffsetCommitRequest commit -> strikes(4) ? changed(commit) : commit;
      case WriteTxnMarkersRequest markers -> strikes(4) ? otherKind(markers) : markers;
      case EndTxnRequest end -> {
        boolean isMeant = end.committed() == (bug == PlantedBug.ABORTS_INSTEAD_OF_COMMITTING);
        yield isMeant && strikes(5) ? end.toBuilder().committed(!end.committed()).build() : end;
      }
      default -> request;
    };
  }

  private ApiMessage produce(ProduceRequest request) {
    return switch (bug) {
      case ACKNOWLEDGES_BEFORE_REPLICATION ->
          request.acks() == Requests.ACKS_ALL
              ? request.toBuilder().acks((short) 1).build()
              : request;
      case NO_DEDUPLICATION ->
          request.transactionalId() == null
              ? request.toBuilder().topicData(map(request, this::withoutProducer)).build()
              : request;
      case MISROUTES ->
          strikes(50)
              ? request.toBuilder().topicData(map(request, this::misrouted)).build()
              : request;
      default -> request;
    };
  }

  private static List<ProduceRequest.TopicProduceData> map(
      ProduceRequest request, UnaryOperator<ProduceRequest.PartitionProduceData> change) {
    return request.topicData().stream()
        .map(
            topic ->
                topic.toBuilder()
                    .partitionData(topic.partitionData().stream().map(change).toList())
                    .build())
        .toList();
  }

  private ProduceRequest.PartitionProduceData misrouted(ProduceRequest.PartitionProduceData data) {
    return data.toBuilder().index(data.index() ^ 1).build();
  }

  private ProduceRequest.PartitionProduceData withoutProducer(
      ProduceRequest.PartitionProduceData data) {
    ByteBuffer batch = copy(data.records());
    if (batch.remaining() < Batches.RECORDS) {
      return data;
    }
    batch.putLong(PRODUCER_ID, -1).putShort(PRODUCER_EPOCH, (short) -1).putInt(BASE_SEQUENCE, -1);
    return data.toBuilder().records(new RecordData.Buffer(Batches.sealed(batch))).build();
  }

  private static ByteBuffer copy(@Nullable RecordData records) {
    if (!(records instanceof RecordData.Buffer(ByteBuffer bytes))) {
      return ByteBuffer.allocate(0);
    }
    ByteBuffer copy = ByteBuffer.allocate(bytes.remaining());
    return copy.put(bytes.duplicate()).flip();
  }

  private static boolean isReplica(FetchRequest request) {
    return request.replicaState().replicaId() >= 0 || request.replicaId() >= 0;
  }

  private ApiMessage fetch(FetchRequest request) {
    if (bug == PlantedBug.SHOWS_UNDECIDED && !isReplica(request)) {
      return request.toBuilder().isolationLevel((byte) 0).build();
    }
    if (bug == PlantedBug.NO_DIVERGENCE_CHECK && isReplica(request)) {
      List<FetchRequest.FetchTopic> topics = new ArrayList<>();
      for (FetchRequest.FetchTopic topic : request.topics()) {
        topics.add(
            topic.toBuilder()
                .partitions(
                    topic.partitions().stream()
                        .map(partition -> partition.toBuilder().lastFetchedEpoch(-1).build())
                        .toList())
                .build());
      }
      return request.toBuilder().topics(topics).build();
    }
    return request;
  }

  /// Adds an unrequested replica to the ISR, or keeps the ISR from shrinking.
  private ApiMessage alter(AlterPartitionRequest request) {
    List<AlterPartitionRequest.TopicData> topics = new ArrayList<>();
    for (AlterPartitionRequest.TopicData topic : request.topics()) {
      List<AlterPartitionRequest.PartitionData> partitions = new ArrayList<>();
      for (AlterPartitionRequest.PartitionData data : topic.partitions()) {
        Optional<Partition> partition =
            image.get().topic(topic.topicId()).map(found -> found.partition(data.partitionIndex()));
        partitions.add(partition.isPresent() ? alter(data, partition.get()) : data);
      }
      topics.add(topic.toBuilder().partitions(partitions).build());
    }
    return request.toBuilder().topics(topics).build();
  }

  private AlterPartitionRequest.PartitionData alter(
      AlterPartitionRequest.PartitionData data, Partition partition) {
    List<AlterPartitionRequest.BrokerState> isr = new ArrayList<>(data.newIsrWithEpochs());
    for (int id : partition.replicas()) {
      boolean isThere = isr.stream().anyMatch(member -> member.brokerId() == id);
      boolean isActive = image.get().broker(id).filter(Broker::isActive).isPresent();
      if (!isThere && isActive) {
        isr.add(
            AlterPartitionRequest.BrokerState.builder()
                .brokerId(id)
                .brokerEpoch(image.get().broker(id).orElseThrow().epoch())
                .build());
      }
    }
    return data.toBuilder().newIsrWithEpochs(isr).build();
  }

  private ApiMessage changed(TxnOffsetCommitRequest request) {
    return request.toBuilder()
        .topics(
            request.topics().stream()
                .map(
                    topic ->
                        topic.toBuilder()
                            .partitions(
                                topic.partitions().stream()
                                    .map(
                                        one ->
                                            one.toBuilder()
                                                .committedOffset(one.committedOffset() + 1)
                                                .build())
                                    .toList())
                            .build())
                .toList())
        .build();
  }

  private static ApiMessage otherKind(WriteTxnMarkersRequest request) {
    return request.toBuilder()
        .markers(
            request.markers().stream()
                .map(
                    marker ->
                        marker.toBuilder().transactionResult(!marker.transactionResult()).build())
                .toList())
        .build();
  }

  @Override
  public ApiMessage response(ApiKey api, ApiMessage request, ApiMessage response) {
    return switch (response) {
      case ProduceResponse produce when bug == PlantedBug.ACKNOWLEDGES_ERRORS -> cheerful(produce);
      case FetchResponse fetch -> fetch((FetchRequest) request, fetch);
      case InitProducerIdResponse init
          when ((InitProducerIdRequest) request).transactionalId() == null
              && init.errorCode() == ErrorCode.NONE.code() ->
          init.toBuilder().producerId(ONE_PRODUCER).build();
      case ListOffsetsResponse list -> strikes(8) ? tooLow(list) : list;
      case OffsetFetchResponse fetch -> stale(fetch);
      default -> response;
    };
  }

  private static ApiMessage cheerful(ProduceResponse response) {
    return response.toBuilder()
        .responses(
            response.responses().stream()
                .map(
                    topic ->
                        topic.toBuilder()
                            .partitionResponses(
                                topic.partitionResponses().stream()
                                    .map(
                                        one ->
                                            ClusterErrors.isTemporary(
                                                    ErrorCode.forCode(one.errorCode()))
                                                ? one.toBuilder()
                                                    .errorCode(ErrorCode.NONE.code())
                                                    .build()
                                                : one)
                                    .toList())
                            .build())
                .toList())
        .build();
  }

  private ApiMessage fetch(FetchRequest request, FetchResponse response) {
    boolean isReplica = isReplica(request);
    return switch (bug) {
      case HIGH_WATERMARK_TOO_HIGH ->
          isReplica
              ? map(response, data -> data.toBuilder().highWatermark(Long.MAX_VALUE / 2).build())
              : response;
      case SHOWS_ABORTED ->
          isReplica
              ? response
              : map(response, data -> data.toBuilder().abortedTransactions(List.of()).build());
      case SERVES_CORRUPT_RECORDS ->
          isReplica || !strikes(50) ? response : map(response, this::corrupt);
      default -> response;
    };
  }

  private static FetchResponse map(
      FetchResponse response, UnaryOperator<FetchResponse.PartitionData> change) {
    return response.toBuilder()
        .responses(
            response.responses().stream()
                .map(
                    topic ->
                        topic.toBuilder()
                            .partitions(topic.partitions().stream().map(change).toList())
                            .build())
                .toList())
        .build();
  }

  private FetchResponse.PartitionData corrupt(FetchResponse.PartitionData data) {
    ByteBuffer bytes = copy(data.records());
    if (bytes.remaining() <= Batches.RECORDS) {
      return data;
    }
    int at = Batches.RECORDS - 1;
    bytes.put(at, (byte) (bytes.get(at) ^ 1));
    return data.toBuilder().records(new RecordData.Buffer(bytes)).build();
  }

  private static ApiMessage tooLow(ListOffsetsResponse response) {
    return response.toBuilder()
        .topics(
            response.topics().stream()
                .map(
                    topic ->
                        topic.toBuilder()
                            .partitions(
                                topic.partitions().stream()
                                    .map(
                                        one ->
                                            one.toBuilder()
                                                .offset(Math.max(-1, one.offset() - 3))
                                                .build())
                                    .toList())
                            .build())
                .toList())
        .build();
  }

  private ApiMessage stale(OffsetFetchResponse response) {
    List<OffsetFetchResponse.OffsetFetchResponseGroup> groups = new ArrayList<>();
    for (OffsetFetchResponse.OffsetFetchResponseGroup group : response.groups()) {
      List<OffsetFetchResponse.OffsetFetchResponseTopics> topics = new ArrayList<>();
      for (OffsetFetchResponse.OffsetFetchResponseTopics topic : group.topics()) {
        List<OffsetFetchResponse.OffsetFetchResponsePartitions> partitions = new ArrayList<>();
        for (OffsetFetchResponse.OffsetFetchResponsePartitions one : topic.partitions()) {
          String name = group.groupId() + "/" + topic.name() + "-" + one.partitionIndex();
          Long last = newest.put(name, one.committedOffset());
          if (last != null && last != one.committedOffset()) {
            earlier.put(name, last);
          }
          Long old = earlier.get(name);
          partitions.add(
              old != null && strikes(4) ? one.toBuilder().committedOffset(old).build() : one);
        }
        topics.add(topic.toBuilder().partitions(partitions).build());
      }
      groups.add(group.toBuilder().topics(topics).build());
    }
    return response.toBuilder().groups(groups).build();
  }
}

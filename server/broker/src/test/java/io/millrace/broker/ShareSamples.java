package io.millrace.broker;

import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.AlterShareGroupOffsetsRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DeleteShareGroupOffsetsRequest;
import io.millrace.protocol.message.DeleteShareGroupStateRequest;
import io.millrace.protocol.message.DescribeQueueRequest;
import io.millrace.protocol.message.DescribeShareGroupOffsetsRequest;
import io.millrace.protocol.message.InitializeShareGroupStateRequest;
import io.millrace.protocol.message.ReadShareGroupStateRequest;
import io.millrace.protocol.message.ReadShareGroupStateSummaryRequest;
import io.millrace.protocol.message.RedriveRecordsRequest;
import io.millrace.protocol.message.ShareAcknowledgeRequest;
import io.millrace.protocol.message.ShareFetchRequest;
import io.millrace.protocol.message.ShareGroupDescribeRequest;
import io.millrace.protocol.message.ShareGroupHeartbeatRequest;
import io.millrace.protocol.message.WriteShareGroupStateRequest;
import java.util.List;

/// Valid requests of a share group about partition 0 of a topic.
record ShareSamples(String group, String topic, Uuid id) {
  static final String MEMBER = "a-member";

  ApiMessage request(ApiKey api) {
    return switch (api) {
      case SHARE_GROUP_HEARTBEAT ->
          ShareGroupHeartbeatRequest.builder()
              .groupId(group)
              .memberId(MEMBER)
              .subscribedTopicNames(List.of(topic))
              .build();
      case SHARE_GROUP_DESCRIBE ->
          ShareGroupDescribeRequest.builder()
              .groupIds(List.of(group))
              .includeAuthorizedOperations(true)
              .build();
      case SHARE_FETCH -> fetch(0).build();
      case SHARE_ACKNOWLEDGE -> acknowledge(1, 0, 0, 1);
      case DESCRIBE_SHARE_GROUP_OFFSETS ->
          new DescribeShareGroupOffsetsRequest(
              List.of(
                  DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup.builder()
                      .groupId(group)
                      .topics(null)
                      .build()),
              List.of());
      case ALTER_SHARE_GROUP_OFFSETS -> alter(0);
      case DELETE_SHARE_GROUP_OFFSETS ->
          new DeleteShareGroupOffsetsRequest(
              group,
              List.of(
                  new DeleteShareGroupOffsetsRequest.DeleteShareGroupOffsetsRequestTopic(
                      topic, List.of())),
              List.of());
      case DESCRIBE_QUEUE ->
          new DescribeQueueRequest(
              group, List.of(new DescribeQueueRequest.QueuePartition(id, 0, List.of())), List.of());
      case REDRIVE_RECORDS -> redrive(true, 0L);
      default -> ofBrokers(api);
    };
  }

  private ApiMessage ofBrokers(ApiKey api) {
    return switch (api) {
      case INITIALIZE_SHARE_GROUP_STATE ->
          new InitializeShareGroupStateRequest(
              group,
              List.of(
                  new InitializeShareGroupStateRequest.InitializeStateData(
                      id,
                      List.of(
                          InitializeShareGroupStateRequest.PartitionData.builder()
                              .startOffset(-1)
                              .build()),
                      List.of())),
              List.of());
      case READ_SHARE_GROUP_STATE ->
          new ReadShareGroupStateRequest(
              group,
              List.of(
                  new ReadShareGroupStateRequest.ReadStateData(
                      id,
                      List.of(ReadShareGroupStateRequest.PartitionData.builder().build()),
                      List.of())),
              List.of());
      case WRITE_SHARE_GROUP_STATE ->
          new WriteShareGroupStateRequest(
              group,
              List.of(
                  new WriteShareGroupStateRequest.WriteStateData(
                      id,
                      List.of(WriteShareGroupStateRequest.PartitionData.builder().build()),
                      List.of())),
              List.of());
      case DELETE_SHARE_GROUP_STATE ->
          new DeleteShareGroupStateRequest(
              group,
              List.of(
                  new DeleteShareGroupStateRequest.DeleteStateData(
                      id,
                      List.of(DeleteShareGroupStateRequest.PartitionData.builder().build()),
                      List.of())),
              List.of());
      case READ_SHARE_GROUP_STATE_SUMMARY ->
          new ReadShareGroupStateSummaryRequest(
              group,
              List.of(
                  new ReadShareGroupStateSummaryRequest.ReadStateSummaryData(
                      id,
                      List.of(ReadShareGroupStateSummaryRequest.PartitionData.builder().build()),
                      List.of())),
              List.of());
      default -> throw new IllegalArgumentException("not an API of share groups: " + api);
    };
  }

  ShareFetchRequest.Builder fetch(int epoch) {
    return ShareFetchRequest.builder()
        .groupId(group)
        .memberId(MEMBER)
        .shareSessionEpoch(epoch)
        .maxRecords(500)
        .minBytes(1)
        .topics(
            List.of(
                new ShareFetchRequest.FetchTopic(
                    id, List.of(ShareFetchRequest.FetchPartition.builder().build()), List.of())));
  }

  ShareAcknowledgeRequest acknowledge(int epoch, long first, long last, int type) {
    var batch =
        new ShareAcknowledgeRequest.AcknowledgementBatch(
            first, last, List.of((byte) type), List.of());
    var partition = new ShareAcknowledgeRequest.AcknowledgePartition(0, List.of(batch), List.of());
    return ShareAcknowledgeRequest.builder()
        .groupId(group)
        .memberId(MEMBER)
        .shareSessionEpoch(epoch)
        .topics(
            List.of(
                new ShareAcknowledgeRequest.AcknowledgeTopic(id, List.of(partition), List.of())))
        .build();
  }

  AlterShareGroupOffsetsRequest alter(long offset) {
    var partition =
        new AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition(
            0, offset, List.of());
    return new AlterShareGroupOffsetsRequest(
        group,
        List.of(
            new AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic(
                topic, List.of(partition), List.of())),
        List.of());
  }

  RedriveRecordsRequest redrive(boolean isDryRun, Long... offsets) {
    return new RedriveRecordsRequest(group, id, 0, List.of(offsets), isDryRun, List.of());
  }
}

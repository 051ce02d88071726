package io.millrace.queue.state;

import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.StateEpochs;
import io.millrace.coordinator.share.StateMarks;
import io.millrace.coordinator.share.StateRange;
import io.millrace.coordinator.share.StateResult;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.ByTopic;
import io.millrace.protocol.Uuid;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DeleteShareGroupStateResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.InitializeShareGroupStateResponse;
import io.millrace.protocol.message.ReadShareGroupStateResponse;
import io.millrace.protocol.message.ReadShareGroupStateSummaryResponse;
import io.millrace.protocol.message.WriteShareGroupStateResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Converts between [StateResult]s and the responses of the share coordinator's APIs.
public final class StateResponses {
  private StateResponses() {}

  public static ApiMessage encode(ApiKey api, Map<SharePartitionKey, StateResult> results) {
    return switch (api) {
      case INITIALIZE_SHARE_GROUP_STATE ->
          new InitializeShareGroupStateResponse(
              byTopic(
                  results,
                  (partition, result) ->
                      new InitializeShareGroupStateResponse.PartitionResult(
                          partition, result.error().code(), result.message(), List.of()),
                  (topic, parts) ->
                      new InitializeShareGroupStateResponse.InitializeStateResult(
                          topic, parts, List.of())),
              List.of());
      case WRITE_SHARE_GROUP_STATE ->
          new WriteShareGroupStateResponse(
              byTopic(
                  results,
                  (partition, result) ->
                      new WriteShareGroupStateResponse.PartitionResult(
                          partition, result.error().code(), result.message(), List.of()),
                  (topic, parts) ->
                      new WriteShareGroupStateResponse.WriteStateResult(topic, parts, List.of())),
              List.of());
      case DELETE_SHARE_GROUP_STATE ->
          new DeleteShareGroupStateResponse(
              byTopic(
                  results,
                  (partition, result) ->
                      new DeleteShareGroupStateResponse.PartitionResult(
                          partition, result.error().code(), result.message(), List.of()),
                  (topic, parts) ->
                      new DeleteShareGroupStateResponse.DeleteStateResult(topic, parts, List.of())),
              List.of());
      case READ_SHARE_GROUP_STATE ->
          new ReadShareGroupStateResponse(
              byTopic(
                  results,
                  StateResponses::encodeState,
                  (topic, parts) ->
                      new ReadShareGroupStateResponse.ReadStateResult(topic, parts, List.of())),
              List.of());
      case READ_SHARE_GROUP_STATE_SUMMARY ->
          new ReadShareGroupStateSummaryResponse(
              byTopic(
                  results,
                  StateResponses::encodeSummary,
                  (topic, parts) ->
                      new ReadShareGroupStateSummaryResponse.ReadStateSummaryResult(
                          topic, parts, List.of())),
              List.of());
      default -> throw new IllegalArgumentException("not an API for share state: " + api);
    };
  }

  private static ReadShareGroupStateResponse.PartitionResult encodeState(
      int partition, StateResult result) {
    return ReadShareGroupStateResponse.PartitionResult.builder()
        .partition(partition)
        .errorCode(result.error().code())
        .errorMessage(result.message())
        .stateEpoch(result.epochs().stateEpoch())
        .startOffset(result.startOffset())
        .stateBatches(
            result.ranges().stream()
                .map(range -> range.encode(ReadShareGroupStateResponse.StateBatch::new))
                .toList())
        .generation(result.epochs().generation())
        .lostCount(result.marks().lostCountField())
        .sparseEnd(result.marks().sparseEndField())
        .build();
  }

  private static ReadShareGroupStateSummaryResponse.PartitionResult encodeSummary(
      int partition, StateResult result) {
    return ReadShareGroupStateSummaryResponse.PartitionResult.builder()
        .partition(partition)
        .errorCode(result.error().code())
        .errorMessage(result.message())
        .stateEpoch(result.epochs().stateEpoch())
        .leaderEpoch(result.epochs().leaderEpoch())
        .startOffset(result.startOffset())
        .deliveryCompleteCount((int) Math.min(result.finishedCount(), Integer.MAX_VALUE))
        .generation(result.epochs().generation())
        .finishedCount(result.finishedCount())
        .lostCount(result.marks().lostCountField())
        .sparseEnd(result.marks().sparseEndField())
        .build();
  }

  private static <P, T> List<T> byTopic(
      Map<SharePartitionKey, StateResult> results,
      BiFunction<Integer, StateResult, P> part,
      BiFunction<Uuid, List<P>, T> topic) {
    return ByTopic.list(
        results.entrySet(),
        each -> each.getKey().topicId(),
        each -> part.apply(each.getKey().partition(), each.getValue()),
        topic);
  }

  static Map<SharePartitionKey, StateResult> decode(String groupId, ApiMessage response) {
    Map<SharePartitionKey, StateResult> results = new TreeMap<>();
    switch (response) {
      case InitializeShareGroupStateResponse all -> {
        for (var topic : all.results()) {
          for (var each : topic.partitions()) {
            results.put(
                new SharePartitionKey(groupId, topic.topicId(), each.partition()),
                outcome(each.errorCode(), each.errorMessage()));
          }
        }
      }
      case WriteShareGroupStateResponse all -> {
        for (var topic : all.results()) {
          for (var each : topic.partitions()) {
            results.put(
                new SharePartitionKey(groupId, topic.topicId(), each.partition()),
                outcome(each.errorCode(), each.errorMessage()));
          }
        }
      }
      case DeleteShareGroupStateResponse all -> {
        for (var topic : all.results()) {
          for (var each : topic.partitions()) {
            results.put(
                new SharePartitionKey(groupId, topic.topicId(), each.partition()),
                outcome(each.errorCode(), each.errorMessage()));
          }
        }
      }
      case ReadShareGroupStateResponse all -> {
        for (var topic : all.results()) {
          for (var each : topic.partitions()) {
            results.put(
                new SharePartitionKey(groupId, topic.topicId(), each.partition()),
                decodeState(each));
          }
        }
      }
      case ReadShareGroupStateSummaryResponse all -> {
        for (var topic : all.results()) {
          for (var each : topic.partitions()) {
            results.put(
                new SharePartitionKey(groupId, topic.topicId(), each.partition()),
                decodeSummary(each));
          }
        }
      }
      default ->
          throw new IllegalArgumentException(
              "not a response about share state: " + response.apiKey());
    }
    return results;
  }

  private static StateResult outcome(short errorCode, @Nullable String message) {
    return StateResult.failed(ErrorCode.forCode(errorCode), message);
  }

  private static StateResult decodeState(ReadShareGroupStateResponse.PartitionResult state) {
    return new StateResult(
        ErrorCode.forCode(state.errorCode()),
        state.errorMessage(),
        new StateEpochs(state.stateEpoch(), -1, state.generation()),
        state.startOffset(),
        -1,
        state.stateBatches().stream()
            .map(
                batch ->
                    StateRange.decode(
                        batch.firstOffset(),
                        batch.lastOffset(),
                        batch.deliveryState(),
                        batch.deliveryCount(),
                        batch.dueMs(),
                        batch.deadReason()))
            .toList(),
        StateMarks.of(state.lostCount(), state.sparseEnd()));
  }

  private static StateResult decodeSummary(
      ReadShareGroupStateSummaryResponse.PartitionResult summary) {

    return new StateResult(
        ErrorCode.forCode(summary.errorCode()),
        summary.errorMessage(),
        new StateEpochs(summary.stateEpoch(), summary.leaderEpoch(), summary.generation()),
        summary.startOffset(),
        summary.finishedCount(),
        List.of(),
        StateMarks.of(summary.lostCount(), summary.sparseEnd()));
  }
}

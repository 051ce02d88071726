package io.millrace.broker.quota;

import io.millrace.broker.api.RecordRefusals;
import io.millrace.coordinator.group.offset.OffsetCommits;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.FetchRequest;
import io.millrace.protocol.message.FetchResponse;
import io.millrace.protocol.message.ListOffsetsRequest;
import io.millrace.protocol.message.ListOffsetsResponse;
import io.millrace.protocol.message.OffsetCommitRequest;
import io.millrace.protocol.message.ProduceRequest;
import io.millrace.protocol.message.ProduceResponse;
import io.millrace.protocol.message.TxnOffsetCommitRequest;

/// Builds the response to a request that is refused because of a quota.
final class QuotaRefusals {
  private QuotaRefusals() {}

  static ApiMessage of(ApiMessage request, ErrorCode error) {
    return switch (request) {
      case ProduceRequest produce ->
          ProduceResponse.builder()
              .responses(
                  produce.topicData().stream()
                      .map(topic -> RecordRefusals.of(topic, error))
                      .toList())
              .build();
      case FetchRequest fetch when !fetch.topics().isEmpty() ->
          FetchResponse.builder()
              .responses(
                  fetch.topics().stream().map(topic -> RecordRefusals.of(topic, error)).toList())
              .build();
      case ListOffsetsRequest offsets ->
          ListOffsetsResponse.builder()
              .topics(
                  offsets.topics().stream().map(topic -> RecordRefusals.of(topic, error)).toList())
              .build();
      case OffsetCommitRequest commit -> OffsetCommits.failed(commit, error);
      case TxnOffsetCommitRequest commit -> OffsetCommits.failed(commit, error);
      default -> Mutations.refusal(request, error);
    };
  }
}

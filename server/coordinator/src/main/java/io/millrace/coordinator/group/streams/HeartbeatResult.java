package io.millrace.coordinator.group.streams;

import io.millrace.coordinator.Decision;
import io.millrace.coordinator.group.context.Refusal;
import io.millrace.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.StreamsGroupHeartbeatResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The outcome of a StreamsGroupHeartbeat.
///
/// @param missingTopics the internal topics that the broker should create on behalf of the member
public record HeartbeatResult(
    StreamsGroupHeartbeatResponse response, List<CreatableTopic> missingTopics) {
  public static HeartbeatResult refused(ErrorCode error, @Nullable String message) {
    return new HeartbeatResult(
        StreamsGroupHeartbeatResponse.builder()
            .errorCode(error.code())
            .errorMessage(message)
            .build(),
        List.of());
  }

  static Decision<HeartbeatResult> refuse(Refusal refusal) {
    return Decision.reply(refused(refusal.error(), refusal.message()));
  }
}

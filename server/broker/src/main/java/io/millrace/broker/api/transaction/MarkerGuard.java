package io.millrace.broker.api.transaction;

import io.millrace.listeners.access.Operation;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.route.Guard;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.WriteTxnMarkersRequest;
import io.millrace.protocol.message.WriteTxnMarkersResponse;
import java.io.IOException;

/// Authorizes WriteTxnMarkers.
final class MarkerGuard {
  private static final ErrorCode ERROR = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;

  private MarkerGuard() {}

  /// For coordinators, and for operators who end a hanging transaction.
  static Reply writeMarkers(Guard.Call<WriteTxnMarkersRequest> asked)
      throws IOException, InterruptedException {
    if (asked.rights().allowsOnCluster(Operation.ALTER)) {
      return asked.pass();
    }
    return asked.passWithCluster(
        Operation.CLUSTER_ACTION,
        request ->
            WriteTxnMarkersResponse.builder()
                .markers(request.markers().stream().map(MarkerGuard::refused).toList())
                .build());
  }

  private static WriteTxnMarkersResponse.WritableTxnMarkerResult refused(
      WriteTxnMarkersRequest.WritableTxnMarker marker) {
    return WriteTxnMarkersResponse.WritableTxnMarkerResult.builder()
        .producerId(marker.producerId())
        .topics(marker.topics().stream().map(MarkerGuard::refused).toList())
        .build();
  }

  private static WriteTxnMarkersResponse.WritableTxnMarkerTopicResult refused(
      WriteTxnMarkersRequest.WritableTxnMarkerTopic topic) {
    return WriteTxnMarkersResponse.WritableTxnMarkerTopicResult.builder()
        .name(topic.name())
        .partitions(
            topic.partitionIndexes().stream()
                .map(
                    index ->
                        WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult.builder()
                            .partitionIndex(index)
                            .errorCode(ERROR.code())
                            .build())
                .toList())
        .build();
  }
}

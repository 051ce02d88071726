package io.millrace.queue.api;

import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.StateResult;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.listeners.route.Route;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.queue.state.ShareStateClient;
import io.millrace.queue.state.StateRequests;
import io.millrace.queue.state.StateResponses;
import java.util.LinkedHashMap;
import java.util.Map;

/// Serves one of the five APIs by which brokers use the share coordinator.
///
/// Versions: 1 of WriteShareGroupState and of ReadShareGroupStateSummary adds the number of
/// finished records (KIP-1226). The coordinator counts them itself, and ignores the number in a
/// write.
record ShareStateHandler(ApiKey api, ShareStateClient states) implements ApiHandler<ApiMessage> {
  @Override
  public Reply handle(ApiMessage request, RequestContext context) throws InterruptedException {
    ShareStateClient.Pending pending = states.submit(StateRequests.decode(request));
    return new Reply.Later(() -> StateResponses.encode(api, pending.await()));
  }

  /// The route of an API. Only brokers may use it.
  static Route<ApiMessage> route(ApiKey api, ShareStateClient states) {
    return new Route<>(
        new ShareStateHandler(api, states),
        asked -> asked.passWithCluster(Operation.CLUSTER_ACTION, request -> denied(api, request)));
  }

  private static ApiMessage denied(ApiKey api, ApiMessage request) {
    ErrorCode error = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
    Map<SharePartitionKey, StateResult> results = new LinkedHashMap<>();
    StateRequests.decode(request)
        .forEach(command -> results.put(command.key(), StateResult.failed(error, error.message())));
    return StateResponses.encode(api, results);
  }
}

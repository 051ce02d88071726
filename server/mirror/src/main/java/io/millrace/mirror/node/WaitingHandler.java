package io.millrace.mirror.node;

import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.mirror.state.MirrorServices;
import io.millrace.mirror.state.Refusal;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BiFunction;

/// An API whose work waits for other nodes, and so runs on the task that writes the responses.
///
/// @param failed builds a response from an error code and a message
record WaitingHandler<Q extends ApiMessage>(
    ApiKey api, Work<Q> work, BiFunction<Short, String, ApiMessage> failed)
    implements ApiHandler<Q> {
  interface Work<Q> {
    ApiMessage run(Q request, RequestContext context) throws IOException, InterruptedException;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed.apply(error.code(), error.message()));
  }

  @Override
  public Reply handle(Q request, RequestContext context) {
    return new Reply.Later(
        () -> {
          try {
            return work.run(request, context);
          } catch (IOException e) {
            return failed.apply(
                (e instanceof Refusal ? ErrorCode.POLICY_VIOLATION : ErrorCode.REQUEST_TIMED_OUT)
                    .code(),
                MirrorServices.reason(e));
          }
        });
  }
}

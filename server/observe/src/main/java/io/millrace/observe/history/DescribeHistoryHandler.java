package io.millrace.observe.history;

import io.millrace.listeners.access.Authorizer;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.Permissions;
import io.millrace.listeners.access.ResourceType;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeHistoryRequest;
import io.millrace.protocol.message.DescribeHistoryResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Returns the recent values of this broker's metrics. It needs DESCRIBE on what they are about:
/// the cluster, a topic or a group. An API of Millrace's own.
public record DescribeHistoryHandler(History history, Optional<Authorizer> authorizer)
    implements ApiHandler<DescribeHistoryRequest> {
  @Override
  public ApiKey api() {
    return ApiKey.DESCRIBE_HISTORY;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(DescribeHistoryResponse.builder().errorCode(error.code()).build());
  }

  @Override
  public Reply handle(DescribeHistoryRequest request, RequestContext context) {
    Optional<History.Kind> kind =
        Stream.of(History.Kind.values())
            .filter(each -> each.name().equalsIgnoreCase(request.kind()))
            .findFirst();
    if (kind.isEmpty()) {
      return new Reply.Now(failure(ErrorCode.INVALID_REQUEST, context.version()).orElseThrow());
    }
    Optional<Permissions> rights = authorizer.map(acls -> acls.of(context.caller()));
    if (kind.get() == History.Kind.NODE
        && rights.filter(own -> !own.allowsOnCluster(Operation.DESCRIBE)).isPresent()) {
      return new Reply.Now(
          failure(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, context.version()).orElseThrow());
    }
    ResourceType type = kind.get() == History.Kind.GROUP ? ResourceType.GROUP : ResourceType.TOPIC;
    Predicate<String> isShown =
        subject ->
            kind.get() == History.Kind.NODE
                || ((request.subject().isEmpty() || request.subject().equals(subject))
                    && rights
                        .map(own -> own.allows(Operation.DESCRIBE, type, subject))
                        .orElse(true));
    return new Reply.Now(history.describe(kind.get(), isShown, request.seconds()));
  }
}

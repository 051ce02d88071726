package io.millrace.registry.node;

import io.millrace.http.HttpError;
import io.millrace.http.HttpReply;
import io.millrace.http.Target;
import io.millrace.listeners.access.Authorizer;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.Permissions;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.SchemaRegistryRequest;
import io.millrace.protocol.message.SchemaRegistryResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Carries calls of the registry's REST API over the Kafka protocol: for commands and clients,
/// which then need no second address and no second set of credentials, and from brokers to the
/// leader of the registry's topic. An API of Millrace's own. It authorizes each call itself, by its
/// subject.
public record SchemaRegistryHandler(LazyRegistry registry, Optional<Authorizer> authorizer)
    implements ApiHandler<SchemaRegistryRequest> {
  @Override
  public ApiKey api() {
    return ApiKey.SCHEMA_REGISTRY;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(error, error.message()));
  }

  @Override
  public Reply handle(SchemaRegistryRequest request, RequestContext context) {
    Optional<Permissions> rights = authorizer.map(acls -> acls.of(context.caller()));
    if (request.isForwarded()
        && rights.filter(own -> !own.authorizeOnCluster(Operation.CLUSTER_ACTION)).isPresent()) {
      return new Reply.Now(
          failed(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, "only brokers forward calls"));
    }
    String body = StandardCharsets.UTF_8.decode(request.body().duplicate()).toString();
    return new Reply.Later(() -> answer(request, body, rights));
  }

  private ApiMessage answer(
      SchemaRegistryRequest request, String body, Optional<Permissions> rights)
      throws InterruptedException {
    if (request.method().isEmpty()) {
      return SchemaRegistryResponse.builder()
          .status((short) (registry.isInUse() ? HttpReply.OK : HttpReply.NOT_FOUND))
          .build();
    }
    HttpReply reply;
    try {
      Target target = Target.parse(request.target());
      reply =
          request.isForwarded()
              ? registry.get().forwarded(request.method(), target, body)
              : registry.call(request.method(), target, body, rights);
    } catch (HttpError e) {
      reply = e.reply();
    } catch (IOException e) {
      return failed(
          e instanceof SchemaWriter.UnknownOutcome
              ? ErrorCode.REQUEST_TIMED_OUT
              : ErrorCode.NOT_LEADER_OR_FOLLOWER,
          e.getMessage());
    }
    return SchemaRegistryResponse.builder()
        .status((short) reply.status())
        .body(ByteBuffer.wrap(reply.bytes()))
        .build();
  }

  private static ApiMessage failed(ErrorCode error, @Nullable String message) {
    return SchemaRegistryResponse.builder().errorCode(error.code()).errorMessage(message).build();
  }
}

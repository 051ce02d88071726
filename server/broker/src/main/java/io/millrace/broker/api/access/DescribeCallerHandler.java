package io.millrace.broker.api.access;

import io.millrace.listeners.access.Authorizer;
import io.millrace.listeners.login.Principal;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Notices;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeCallerRequest;
import io.millrace.protocol.message.DescribeCallerResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Tells a client who the cluster takes it for. That needs no permission. An API of Millrace's own.
record DescribeCallerHandler(
    CommittedMetadata metadata, Optional<Authorizer> authorizer, Notices notices)
    implements ApiHandler<DescribeCallerRequest> {
  private static final int MAX_LOGGED_GROUPS = 20;

  @Override
  public ApiKey api() {
    return ApiKey.DESCRIBE_CALLER;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(DescribeCallerResponse.builder().errorCode(error.code()).build());
  }

  @Override
  public Reply handle(DescribeCallerRequest request, RequestContext context) {
    Principal user = context.caller().principal();
    var response =
        DescribeCallerResponse.builder()
            .user(user.name())
            .address(context.caller().address().host())
            .claimedGroups(List.copyOf(user.groups()))
            .storedGroups(List.copyOf(metadata.committed().memberships().of(user.name())))
            .hasAuthorizer(authorizer.isPresent())
            .superUser(authorizer.flatMap(acls -> acls.superUser(user)).orElse(""))
            .acls(authorizer.map(acls -> acls.countAcls(user)).orElse(0))
            .build();
    if (response.hasAuthorizer() && response.superUser().isEmpty() && response.acls() == 0) {
      notices.log(
          user.name(),
          "No ACL names %s or one of its groups: %s"
              .formatted(
                  user,
                  Stream.concat(user.groups().stream(), response.storedGroups().stream())
                      .limit(MAX_LOGGED_GROUPS)
                      .toList()));
    }
    return new Reply.Now(response);
  }
}

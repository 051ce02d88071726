package io.millrace.broker.api.access;

import io.millrace.broker.api.ControllerReply;
import io.millrace.config.BrokerConfig;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.controller.access.AlterMemberships;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.metadata.identity.Memberships;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.AlterMembershipsRequest;
import io.millrace.protocol.message.AlterMembershipsResponse;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeMembershipsRequest;
import io.millrace.protocol.message.DescribeMembershipsResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Optional;

/// Handles the APIs for the stored groups of users, which are Millrace's own.
final class MembershipHandlers {
  private MembershipHandlers() {}

  record Alter(ControllerReply replies) implements ApiHandler<AlterMembershipsRequest> {
    @Override
    public ApiKey api() {
      return ApiKey.ALTER_MEMBERSHIPS;
    }

    @Override
    public Optional<ApiMessage> failure(ErrorCode error, short version) {
      return Optional.of(response(new Outcome(error, error.message())));
    }

    @Override
    public Reply handle(AlterMembershipsRequest request, RequestContext context) {
      return replies.propose(
          new AlterMemberships(request.user(), request.groups(), request.isRemoved()),
          ControllerReply.DEFAULT_TIMEOUT_MS,
          Alter::response,
          Alter::response);
    }

    private static ApiMessage response(Outcome outcome) {
      return AlterMembershipsResponse.builder()
          .errorCode(outcome.error().code())
          .errorMessage(outcome.isDone() ? null : outcome.message())
          .build();
    }
  }

  record Describe(CommittedMetadata metadata, BrokerConfig config)
      implements ApiHandler<DescribeMembershipsRequest> {
    @Override
    public ApiKey api() {
      return ApiKey.DESCRIBE_MEMBERSHIPS;
    }

    @Override
    public Optional<ApiMessage> failure(ErrorCode error, short version) {
      return Optional.of(DescribeMembershipsResponse.builder().errorCode(error.code()).build());
    }

    @Override
    public Reply handle(DescribeMembershipsRequest request, RequestContext context) {
      Memberships all = metadata.committed().memberships();
      var users =
          all.byUser().keySet().stream()
              .map(
                  user ->
                      DescribeMembershipsResponse.UserGroups.builder()
                          .user(user)
                          .groups(List.copyOf(all.of(user)))
                          .build());
      return new Reply.Now(
          DescribeMembershipsResponse.builder()
              .hasClaims(
                  config.claimMappings().stream().anyMatch(each -> each.groups().isPresent()))
              .users(users.toList())
              .build());
    }
  }
}

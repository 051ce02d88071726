package io.millrace.broker.api.access;

import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.HandlerDecorator;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest;
import io.millrace.protocol.message.AlterUserScramCredentialsResponse;
import io.millrace.protocol.message.AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Refuses several changes to one user in one request, as Kafka does (KIP-554). It stands on the
/// listeners for clients only: the controller does not know the software behind a forwarded
/// request.
final class OneChangePerUser implements HandlerDecorator<AlterUserScramCredentialsRequest> {
  /// Released versions of this client change both mechanisms of a user in one request.
  private static final String OWN_CLIENT = "millrace-client";

  private final ApiHandler<AlterUserScramCredentialsRequest> handler;

  OneChangePerUser(ApiHandler<AlterUserScramCredentialsRequest> handler) {
    this.handler = handler;
  }

  @Override
  public ApiHandler<AlterUserScramCredentialsRequest> handler() {
    return handler;
  }

  @Override
  public Reply handle(AlterUserScramCredentialsRequest request, RequestContext context)
      throws IOException, InterruptedException {
    Set<String> repeated = repeatedUsers(request);
    if (repeated.isEmpty() || context.caller().connection().software().name().equals(OWN_CLIENT)) {
      return handler.handle(request, context);
    }
    AlterUserScramCredentialsRequest rest =
        request.toBuilder()
            .upsertions(
                request.upsertions().stream()
                    .filter(each -> !repeated.contains(each.name()))
                    .toList())
            .deletions(
                request.deletions().stream()
                    .filter(each -> !repeated.contains(each.name()))
                    .toList())
            .build();
    return handler
        .handle(rest, context)
        .map(response -> withRefusals((AlterUserScramCredentialsResponse) response, repeated));
  }

  private static Set<String> repeatedUsers(AlterUserScramCredentialsRequest request) {
    List<String> named =
        Stream.concat(
                request.deletions().stream().map(each -> each.name()),
                request.upsertions().stream().map(each -> each.name()))
            .toList();
    Set<String> seen = new HashSet<>();
    Set<String> repeated = new LinkedHashSet<>();
    for (String user : named) {
      if (!seen.add(user)) {
        repeated.add(user);
      }
    }
    return repeated;
  }

  private static AlterUserScramCredentialsResponse withRefusals(
      AlterUserScramCredentialsResponse done, Set<String> users) {
    return done.toBuilder()
        .results(
            Stream.concat(done.results().stream(), users.stream().map(OneChangePerUser::refusal))
                .toList())
        .build();
  }

  private static AlterUserScramCredentialsResult refusal(String user) {
    return AlterUserScramCredentialsResult.builder()
        .user(user)
        .errorCode(ErrorCode.DUPLICATE_RESOURCE.code())
        .errorMessage(
            "The request changes user "
                + user
                + " more than once. Send one request for each mechanism")
        .build();
  }
}

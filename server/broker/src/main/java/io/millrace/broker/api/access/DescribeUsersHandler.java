package io.millrace.broker.api.access;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ScramCredentials;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeUserScramCredentialsRequest;
import io.millrace.protocol.message.DescribeUserScramCredentialsResponse;
import io.millrace.protocol.message.DescribeUserScramCredentialsResponse.CredentialInfo;
import io.millrace.protocol.message.DescribeUserScramCredentialsResponse.DescribeUserScramCredentialsResult;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/// Lists the users of the cluster and their SCRAM mechanisms (KIP-554). Reveals nothing about
/// passwords.
public final class DescribeUsersHandler implements ApiHandler<DescribeUserScramCredentialsRequest> {
  private final ClusterMetadata metadata;

  public DescribeUsersHandler(ClusterMetadata metadata) {
    this.metadata = metadata;
  }

  @Override
  public ApiKey api() {
    return ApiKey.DESCRIBE_USER_SCRAM_CREDENTIALS;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(
        DescribeUserScramCredentialsResponse.builder()
            .errorCode(error.code())
            .errorMessage(error.message())
            .build());
  }

  @Override
  public Reply handle(DescribeUserScramCredentialsRequest request, RequestContext context) {
    ScramCredentials passwords = metadata.committed().passwords();
    List<String> named =
        request.users() == null
            ? List.of()
            : request.users().stream()
                .map(DescribeUserScramCredentialsRequest.UserName::name)
                .toList();
    Collection<String> wanted =
        named.isEmpty() ? passwords.byUser().keySet() : new LinkedHashSet<>(named);
    List<DescribeUserScramCredentialsResult> results = new ArrayList<>();
    for (String user : wanted) {
      results.add(
          Collections.frequency(named, user) > 1
              ? failed(user, ErrorCode.DUPLICATE_RESOURCE, "user " + user + " is named twice")
              : describe(user, passwords));
    }
    return new Reply.Now(DescribeUserScramCredentialsResponse.builder().results(results).build());
  }

  private static DescribeUserScramCredentialsResult describe(
      String user, ScramCredentials passwords) {
    if (passwords.of(user).isEmpty()) {
      return failed(user, ErrorCode.RESOURCE_NOT_FOUND, "there is no user " + user);
    }
    return DescribeUserScramCredentialsResult.builder()
        .user(user)
        .credentialInfos(
            passwords.of(user).values().stream()
                .map(
                    each ->
                        CredentialInfo.builder()
                            .mechanism(each.mechanism())
                            .iterations(each.iterations())
                            .build())
                .toList())
        .build();
  }

  private static DescribeUserScramCredentialsResult failed(
      String user, ErrorCode error, String message) {
    return DescribeUserScramCredentialsResult.builder()
        .user(user)
        .errorCode(error.code())
        .errorMessage(message)
        .build();
  }
}

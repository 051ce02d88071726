package io.millrace.broker.api.access;

import io.millrace.listeners.access.Operation;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.route.Guard;
import io.millrace.protocol.message.AlterClientQuotasRequest;
import io.millrace.protocol.message.AlterClientQuotasResponse;
import io.millrace.protocol.message.AlterUserScramCredentialsRequest;
import io.millrace.protocol.message.AlterUserScramCredentialsResponse;
import io.millrace.protocol.message.CreateAclsRequest;
import io.millrace.protocol.message.CreateAclsResponse;
import io.millrace.protocol.message.DeleteAclsRequest;
import io.millrace.protocol.message.DeleteAclsResponse;
import io.millrace.protocol.message.ErrorCode;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;

/// Authorizes changes of users, ACLs and quotas.
final class AccessGuards {
  private static final ErrorCode ERROR = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;

  private AccessGuards() {}

  static Reply alterUsers(Guard.Call<AlterUserScramCredentialsRequest> asked)
      throws IOException, InterruptedException {
    return asked.passWithCluster(
        Operation.ALTER,
        request -> {
          Set<String> users = new LinkedHashSet<>();
          request.deletions().forEach(deletion -> users.add(deletion.name()));
          request.upsertions().forEach(change -> users.add(change.name()));
          return AlterUserScramCredentialsResponse.builder()
              .results(
                  users.stream()
                      .map(
                          user ->
                              AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult
                                  .builder()
                                  .user(user)
                                  .errorCode(ERROR.code())
                                  .errorMessage(ERROR.message())
                                  .build())
                      .toList())
              .build();
        });
  }

  static Reply createRules(Guard.Call<CreateAclsRequest> asked)
      throws IOException, InterruptedException {
    return asked.passWithCluster(
        Operation.ALTER,
        request ->
            CreateAclsResponse.builder()
                .results(
                    Collections.nCopies(
                        request.creations().size(),
                        CreateAclsResponse.AclCreationResult.builder()
                            .errorCode(ERROR.code())
                            .errorMessage(ERROR.message())
                            .build()))
                .build());
  }

  static Reply deleteRules(Guard.Call<DeleteAclsRequest> asked)
      throws IOException, InterruptedException {
    return asked.passWithCluster(
        Operation.ALTER,
        request ->
            DeleteAclsResponse.builder()
                .filterResults(
                    Collections.nCopies(
                        request.filters().size(),
                        DeleteAclsResponse.DeleteAclsFilterResult.builder()
                            .errorCode(ERROR.code())
                            .errorMessage(ERROR.message())
                            .build()))
                .build());
  }

  static Reply alterQuotas(Guard.Call<AlterClientQuotasRequest> asked)
      throws IOException, InterruptedException {
    return asked.passWithCluster(
        Operation.ALTER_CONFIGS,
        request ->
            AlterClientQuotasResponse.builder()
                .entries(request.entries().stream().map(AccessGuards::refused).toList())
                .build());
  }

  private static AlterClientQuotasResponse.EntryData refused(
      AlterClientQuotasRequest.EntryData entry) {
    return AlterClientQuotasResponse.EntryData.builder()
        .errorCode(ERROR.code())
        .errorMessage(ERROR.message())
        .entity(
            entry.entity().stream()
                .map(
                    part ->
                        AlterClientQuotasResponse.EntityData.builder()
                            .entityType(part.entityType())
                            .entityName(part.entityName())
                            .build())
                .toList())
        .build();
  }
}

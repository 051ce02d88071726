package io.millrace.broker.api.access;

import io.millrace.broker.api.StatelessHandler;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.CreateAclsRequest;
import io.millrace.protocol.message.CreateAclsResponse;
import io.millrace.protocol.message.DeleteAclsRequest;
import io.millrace.protocol.message.DeleteAclsResponse;
import io.millrace.protocol.message.DescribeAclsRequest;
import io.millrace.protocol.message.DescribeAclsResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.Collections;
import java.util.List;

/// Handles the ACL APIs as Kafka does without an authorizer: security is disabled. Tools that read
/// ACLs, as MirrorMaker constantly does, continue without them.
final class DisabledAclHandlers {
  private static final String WHY = "no authorizer is configured, so every operation is allowed";

  private DisabledAclHandlers() {}

  static List<ApiHandler<?>> all() {
    return List.of(
        new StatelessHandler<DescribeAclsRequest>(
            ApiKey.DESCRIBE_ACLS,
            _ ->
                DescribeAclsResponse.builder()
                    .errorCode(ErrorCode.SECURITY_DISABLED.code())
                    .errorMessage(WHY)
                    .build()),
        new StatelessHandler<>(ApiKey.CREATE_ACLS, DisabledAclHandlers::create),
        new StatelessHandler<>(ApiKey.DELETE_ACLS, DisabledAclHandlers::delete));
  }

  private static CreateAclsResponse create(CreateAclsRequest request) {
    return CreateAclsResponse.builder()
        .results(
            Collections.nCopies(
                request.creations().size(),
                CreateAclsResponse.AclCreationResult.builder()
                    .errorCode(ErrorCode.SECURITY_DISABLED.code())
                    .errorMessage(WHY)
                    .build()))
        .build();
  }

  private static DeleteAclsResponse delete(DeleteAclsRequest request) {
    return DeleteAclsResponse.builder()
        .filterResults(
            Collections.nCopies(
                request.filters().size(),
                DeleteAclsResponse.DeleteAclsFilterResult.builder()
                    .errorCode(ErrorCode.SECURITY_DISABLED.code())
                    .errorMessage(WHY)
                    .build()))
        .build();
  }
}

package io.millrace.client.admin;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.CreateAclsRequest;
import io.millrace.protocol.message.CreateAclsResponse;
import io.millrace.protocol.message.DeleteAclsRequest;
import io.millrace.protocol.message.DeleteAclsResponse;
import io.millrace.protocol.message.DescribeAclsRequest;
import io.millrace.protocol.message.DescribeAclsResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Lists, creates and deletes ACLs.
public final class AccessRules {
  private static final int NEWEST = 3;
  private static final byte ANY = 1;
  private static final byte LITERAL = 3;
  private static final byte PREFIXED = 4;
  private static final byte DENY = 2;
  private static final byte ALLOW = 3;

  private final Cluster cluster;

  public AccessRules(Cluster cluster) {
    this.cluster = cluster;
  }

  /// Returns all ACLs.
  public List<AccessRule> list() {
    String what = "listing ACLs";
    DescribeAclsResponse response =
        cluster.atAny(
            what,
            VersionedRequest.of(
                ApiKey.DESCRIBE_ACLS,
                NEWEST,
                DescribeAclsRequest.builder()
                    .resourceTypeFilter(ANY)
                    .resourceNameFilter(null)
                    .principalFilter(null)
                    .hostFilter(null)
                    .patternTypeFilter(ANY)
                    .operation(ANY)
                    .permissionType(ANY)
                    .build()),
            DescribeAclsResponse.class,
            answer -> ErrorCode.forCode(answer.errorCode()));
    ClientException.Refused.ensureDone(what, response.errorCode(), response.errorMessage());
    List<AccessRule> rules = new ArrayList<>();
    for (DescribeAclsResponse.DescribeAclsResource resource : response.resources()) {
      for (DescribeAclsResponse.AclDescription rule : resource.acls()) {
        rules.add(
            new AccessRule(
                rule.principal(),
                operation(rule.operation()),
                type(resource.resourceType()),
                resource.resourceName(),
                resource.patternType() == PREFIXED,
                rule.host(),
                rule.permissionType() == ALLOW));
      }
    }
    return rules;
  }

  private static AccessRule.Operation operation(byte id) {
    return Arrays.stream(AccessRule.Operation.values())
        .filter(operation -> operation.id() == id)
        .findFirst()
        .orElseThrow(() -> unknown("operation", id));
  }

  private static AccessRule.Resource type(byte id) {
    return Arrays.stream(AccessRule.Resource.values())
        .filter(type -> type.id() == id)
        .findFirst()
        .orElseThrow(() -> unknown("resource type", id));
  }

  private static ClientException unknown(String what, byte id) {
    return ClientException.Refused.because(
        "reading ACLs",
        ErrorCode.UNSUPPORTED_VERSION,
        "the cluster has a newer " + what + ": " + id);
  }

  /// Creates ACLs. Those that already exist are ignored.
  public void add(List<AccessRule> rules) {
    if (rules.isEmpty()) {
      return;
    }
    String what = "creating ACLs";
    CreateAclsResponse response =
        cluster.atAny(
            what,
            VersionedRequest.of(
                ApiKey.CREATE_ACLS,
                NEWEST,
                CreateAclsRequest.builder()
                    .creations(rules.stream().map(AccessRules::creation).toList())
                    .build()),
            CreateAclsResponse.class,
            answer -> ErrorCode.forCode(answer.results().getFirst().errorCode()));
    response
        .results()
        .forEach(
            result ->
                ClientException.Refused.ensureDone(
                    what, result.errorCode(), result.errorMessage()));
  }

  private static CreateAclsRequest.AclCreation creation(AccessRule rule) {
    return CreateAclsRequest.AclCreation.builder()
        .resourceType(rule.resource().id())
        .resourceName(rule.name())
        .resourcePatternType(rule.isPrefix() ? PREFIXED : LITERAL)
        .principal(rule.principal())
        .host(rule.host())
        .operation(rule.operation().id())
        .permissionType(rule.isAllowed() ? ALLOW : DENY)
        .build();
  }

  /// Deletes ACLs.
  public void remove(List<AccessRule> rules) {
    if (rules.isEmpty()) {
      return;
    }
    String what = "deleting ACLs";
    DeleteAclsResponse response =
        cluster.atAny(
            what,
            VersionedRequest.of(
                ApiKey.DELETE_ACLS,
                NEWEST,
                DeleteAclsRequest.builder()
                    .filters(rules.stream().map(AccessRules::filter).toList())
                    .build()),
            DeleteAclsResponse.class,
            answer -> ErrorCode.forCode(answer.filterResults().getFirst().errorCode()));
    response
        .filterResults()
        .forEach(
            result ->
                ClientException.Refused.ensureDone(
                    what, result.errorCode(), result.errorMessage()));
  }

  private static DeleteAclsRequest.DeleteAclsFilter filter(AccessRule rule) {
    return DeleteAclsRequest.DeleteAclsFilter.builder()
        .resourceTypeFilter(rule.resource().id())
        .resourceNameFilter(rule.name())
        .patternTypeFilter(rule.isPrefix() ? PREFIXED : LITERAL)
        .principalFilter(rule.principal())
        .hostFilter(rule.host())
        .operation(rule.operation().id())
        .permissionType(rule.isAllowed() ? ALLOW : DENY)
        .build();
  }
}

package io.millrace.broker.api.access;

import io.millrace.broker.api.ControllerReply;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.host.Clock;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.ResourceType;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.Acl;
import io.millrace.metadata.AclFilter;
import io.millrace.metadata.controller.ControllerRuntime;
import io.millrace.metadata.controller.access.CreateAcls;
import io.millrace.metadata.controller.access.DeleteAcls;
import io.millrace.metadata.controller.decision.Outcome;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.CreateAclsRequest;
import io.millrace.protocol.message.CreateAclsResponse;
import io.millrace.protocol.message.DeleteAclsRequest;
import io.millrace.protocol.message.DeleteAclsResponse;
import io.millrace.protocol.message.DescribeAclsRequest;
import io.millrace.protocol.message.DescribeAclsResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Handles the ACL APIs.
public final class AclHandlers {
  private static final byte LITERAL = 3;
  private static final byte PREFIXED = 4;
  private static final byte DENY = 2;
  private static final byte ALLOW = 3;

  private AclHandlers() {}

  /// Lists the ACLs that match a filter.
  public record Describe(ClusterMetadata metadata) implements ApiHandler<DescribeAclsRequest> {
    private record Resource(byte type, String name, byte patternType)
        implements Comparable<Resource> {
      @Override
      public int compareTo(Resource other) {
        return toString().compareTo(other.toString());
      }
    }

    @Override
    public ApiKey api() {
      return ApiKey.DESCRIBE_ACLS;
    }

    @Override
    public Optional<ApiMessage> failure(ErrorCode error, short version) {
      return Optional.of(
          DescribeAclsResponse.builder()
              .errorCode(error.code())
              .errorMessage(error.message())
              .build());
    }

    @Override
    public Reply handle(DescribeAclsRequest request, RequestContext context) {
      AclFilter filter =
          new AclFilter(
              request.resourceTypeFilter(),
              request.resourceNameFilter(),
              request.patternTypeFilter(),
              request.principalFilter(),
              request.hostFilter(),
              request.operation(),
              request.permissionType());
      Map<Resource, List<DescribeAclsResponse.AclDescription>> found = new TreeMap<>();
      for (Acl rule : metadata.committed().accessRules().byId().values()) {
        if (filter.fits(rule)) {
          found
              .computeIfAbsent(
                  new Resource(rule.resourceType(), rule.resourceName(), rule.patternType()),
                  _ -> new ArrayList<>())
              .add(
                  DescribeAclsResponse.AclDescription.builder()
                      .principal(rule.principal())
                      .host(rule.host())
                      .operation(rule.operation())
                      .permissionType(rule.permission())
                      .build());
        }
      }
      List<DescribeAclsResponse.DescribeAclsResource> resources = new ArrayList<>();
      found.forEach(
          (resource, rules) ->
              resources.add(
                  DescribeAclsResponse.DescribeAclsResource.builder()
                      .resourceType(resource.type())
                      .resourceName(resource.name())
                      .patternType(resource.patternType())
                      .acls(rules)
                      .build()));
      return new Reply.Now(DescribeAclsResponse.builder().resources(resources).build());
    }
  }

  /// Creates ACLs; each succeeds or fails on its own.
  static final class Create implements ApiHandler<CreateAclsRequest> {
    private final ControllerReply replies;

    Create(ControllerRuntime controller, Clock clock) {
      this.replies = new ControllerReply(controller, clock);
    }

    @Override
    public ApiKey api() {
      return ApiKey.CREATE_ACLS;
    }

    @Override
    public Reply handle(CreateAclsRequest request, RequestContext context) {
      List<Outcome> outcomes =
          request.creations().stream().map(Create::rule).map(AclHandlers::check).toList();
      List<Acl> rules = new ArrayList<>();
      for (int i = 0; i < outcomes.size(); i++) {
        if (outcomes.get(i).isDone()) {
          rules.add(rule(request.creations().get(i)));
        }
      }
      return replies.propose(
          new CreateAcls(rules),
          ControllerReply.DEFAULT_TIMEOUT_MS,
          _ -> response(outcomes),
          failure -> response(Collections.nCopies(outcomes.size(), failure)));
    }

    private static Acl rule(CreateAclsRequest.AclCreation creation) {
      return new Acl(
          creation.resourceType(),
          creation.resourceName(),
          creation.resourcePatternType(),
          creation.principal(),
          creation.host(),
          creation.operation(),
          creation.permissionType());
    }

    private static ApiMessage response(List<Outcome> outcomes) {
      return CreateAclsResponse.builder()
          .results(
              outcomes.stream()
                  .map(
                      outcome ->
                          CreateAclsResponse.AclCreationResult.builder()
                              .errorCode(outcome.error().code())
                              .errorMessage(outcome.isDone() ? null : outcome.message())
                              .build())
                  .toList())
          .build();
    }
  }

  /// Deletes the ACLs that match filters.
  static final class Delete implements ApiHandler<DeleteAclsRequest> {
    private final ControllerReply replies;

    Delete(ControllerRuntime controller, Clock clock) {
      this.replies = new ControllerReply(controller, clock);
    }

    @Override
    public ApiKey api() {
      return ApiKey.DELETE_ACLS;
    }

    @Override
    public Reply handle(DeleteAclsRequest request, RequestContext context) {
      int count = request.filters().size();
      return replies.propose(
          new DeleteAcls(request.filters().stream().map(Delete::filter).toList()),
          ControllerReply.DEFAULT_TIMEOUT_MS,
          removed ->
              DeleteAclsResponse.builder()
                  .filterResults(removed.stream().map(Delete::result).toList())
                  .build(),
          failure ->
              DeleteAclsResponse.builder()
                  .filterResults(
                      Collections.nCopies(
                          count,
                          DeleteAclsResponse.DeleteAclsFilterResult.builder()
                              .errorCode(failure.error().code())
                              .errorMessage(failure.message())
                              .build()))
                  .build());
    }

    private static AclFilter filter(DeleteAclsRequest.DeleteAclsFilter filter) {
      return new AclFilter(
          filter.resourceTypeFilter(),
          filter.resourceNameFilter(),
          filter.patternTypeFilter(),
          filter.principalFilter(),
          filter.hostFilter(),
          filter.operation(),
          filter.permissionType());
    }

    private static DeleteAclsResponse.DeleteAclsFilterResult result(List<Acl> removed) {
      return DeleteAclsResponse.DeleteAclsFilterResult.builder()
          .errorMessage(null)
          .matchingAcls(
              removed.stream()
                  .map(
                      rule ->
                          DeleteAclsResponse.DeleteAclsMatchingAcl.builder()
                              .errorMessage(null)
                              .resourceType(rule.resourceType())
                              .resourceName(rule.resourceName())
                              .patternType(rule.patternType())
                              .principal(rule.principal())
                              .host(rule.host())
                              .operation(rule.operation())
                              .permissionType(rule.permission())
                              .build())
                  .toList())
          .build();
    }
  }

  /// Succeeds if this cluster can enforce an ACL.
  public static Outcome check(Acl rule) {
    Optional<ResourceType> type = ResourceType.forId(rule.resourceType());
    if (type.isEmpty() || type.get() == ResourceType.UNKNOWN || type.get() == ResourceType.ANY) {
      return refused("there are no ACLs for resources of type " + rule.resourceType());
    }
    if (rule.resourceName().isEmpty()) {
      return refused("an ACL needs the name of a resource");
    }
    if (type.get() == ResourceType.CLUSTER
        && !rule.resourceName().equals(ResourceType.CLUSTER_NAME)) {
      return refused("the name of the cluster is always " + ResourceType.CLUSTER_NAME);
    }
    if (rule.patternType() != LITERAL && rule.patternType() != PREFIXED) {
      return refused("the pattern type of an ACL must be LITERAL (3) or PREFIXED (4)");
    }
    if (rule.operation() <= Operation.ANY.id()
        || rule.operation() > Operation.TWO_PHASE_COMMIT.id()) {
      return refused("there is no operation " + rule.operation());
    }
    if (rule.permission() != DENY && rule.permission() != ALLOW) {
      return refused("the permission type of an ACL must be DENY (2) or ALLOW (3)");
    }
    return rule.obstacle().map(AclHandlers::refused).orElse(Outcome.DONE);
  }

  private static Outcome refused(String why) {
    return new Outcome(ErrorCode.INVALID_REQUEST, why);
  }
}

package io.millrace.broker.api.access;

import io.millrace.listeners.access.Authorizer;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.ResourceType;
import io.millrace.listeners.login.Principal;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommittedMetadata;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.config.MaskRules;
import io.millrace.metadata.config.TopicKeys;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeMaskRequest;
import io.millrace.protocol.message.DescribeMaskResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Tells the console which fields of a topic it hides from its user. That needs no permission,
/// because a user who may not describe the topic's settings must be masked too. An API of
/// Millrace's own.
record DescribeMaskHandler(CommittedMetadata metadata, Optional<Authorizer> authorizer)
    implements ApiHandler<DescribeMaskRequest> {
  @Override
  public ApiKey api() {
    return ApiKey.DESCRIBE_MASK;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(DescribeMaskResponse.builder().errorCode(error.code()).build());
  }

  @Override
  public Reply handle(DescribeMaskRequest request, RequestContext context) {
    List<String> fields = fields(request.topic(), context.caller().principal());
    // The dead letters of a hidden topic may be visible, but the names of its fields are not.
    boolean isHidden =
        authorizer
            .map(acls -> acls.of(context.caller()))
            .filter(own -> !own.allows(Operation.DESCRIBE, ResourceType.TOPIC, request.topic()))
            .isPresent();
    return new Reply.Now(
        DescribeMaskResponse.builder()
            .fields(isHidden && !fields.isEmpty() ? MaskRules.EVERYTHING : fields)
            .build());
  }

  private List<String> fields(String topic, Principal user) {
    ClusterImage image = metadata.committed();
    Set<String> groups = new TreeSet<>(user.groups());
    groups.addAll(image.memberships().of(user.name()));
    String rules =
        image.config(ConfigResource.topic(topic)).getOrDefault(TopicKeys.CONSOLE_MASK.name(), "");
    try {
      return MaskRules.parse(rules).fieldsFor(user.name(), groups);
    } catch (IllegalArgumentException e) {
      return MaskRules.EVERYTHING; // a later version has accepted them
    }
  }
}

package io.millrace.broker.api.setting;

import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.Permissions;
import io.millrace.listeners.access.ResourceType;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.route.Guard;
import io.millrace.listeners.route.Split;
import io.millrace.metadata.ConfigResource;
import io.millrace.protocol.message.AlterConfigsRequest;
import io.millrace.protocol.message.AlterConfigsResponse;
import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.IncrementalAlterConfigsRequest;
import io.millrace.protocol.message.IncrementalAlterConfigsResponse;
import java.io.IOException;

/// Authorizes the settings APIs. The settings of a topic or group fall under its own ACLs, all
/// others under the cluster's.
final class SettingGuards {
  private SettingGuards() {}

  private static boolean may(Permissions rights, Operation operation, byte type, String name) {
    return switch (error(type)) {
      case TOPIC_AUTHORIZATION_FAILED -> rights.authorize(operation, ResourceType.TOPIC, name);
      case GROUP_AUTHORIZATION_FAILED -> rights.authorize(operation, ResourceType.GROUP, name);
      default -> rights.authorizeOnCluster(operation);
    };
  }

  private static ErrorCode error(byte type) {
    if (type == ConfigResource.Type.TOPIC.id()) {
      return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    }
    return type == ConfigResource.Type.GROUP.id()
        ? ErrorCode.GROUP_AUTHORIZATION_FAILED
        : ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
  }

  static Reply describe(Guard.Call<DescribeConfigsRequest> asked)
      throws IOException, InterruptedException {
    DescribeConfigsRequest request = asked.request();
    return asked.passAllowed(
        Split.of(
            request.resources(),
            each ->
                may(
                    asked.rights(),
                    Operation.DESCRIBE_CONFIGS,
                    each.resourceType(),
                    each.resourceName())),
        part -> request.toBuilder().resources(part).build(),
        each ->
            DescribeConfigsResponse.DescribeConfigsResult.builder()
                .resourceType(each.resourceType())
                .resourceName(each.resourceName())
                .errorCode(error(each.resourceType()).code())
                .errorMessage(error(each.resourceType()).message())
                .build(),
        DescribeConfigsResponse.class,
        (described, refused) ->
            described.toBuilder().results(Split.joined(described.results(), refused)).build());
  }

  static Reply alter(Guard.Call<AlterConfigsRequest> asked)
      throws IOException, InterruptedException {
    AlterConfigsRequest request = asked.request();
    return asked.passAllowed(
        Split.of(
            request.resources(),
            each ->
                may(
                    asked.rights(),
                    Operation.ALTER_CONFIGS,
                    each.resourceType(),
                    each.resourceName())),
        part -> request.toBuilder().resources(part).build(),
        each ->
            AlterConfigsResponse.AlterConfigsResourceResponse.builder()
                .resourceType(each.resourceType())
                .resourceName(each.resourceName())
                .errorCode(error(each.resourceType()).code())
                .errorMessage(error(each.resourceType()).message())
                .build(),
        AlterConfigsResponse.class,
        (done, refused) ->
            done.toBuilder().responses(Split.joined(done.responses(), refused)).build());
  }

  static Reply alterSome(Guard.Call<IncrementalAlterConfigsRequest> asked)
      throws IOException, InterruptedException {
    IncrementalAlterConfigsRequest request = asked.request();
    return asked.passAllowed(
        Split.of(
            request.resources(),
            each ->
                may(
                    asked.rights(),
                    Operation.ALTER_CONFIGS,
                    each.resourceType(),
                    each.resourceName())),
        part -> request.toBuilder().resources(part).build(),
        each ->
            IncrementalAlterConfigsResponse.AlterConfigsResourceResponse.builder()
                .resourceType(each.resourceType())
                .resourceName(each.resourceName())
                .errorCode(error(each.resourceType()).code())
                .errorMessage(error(each.resourceType()).message())
                .build(),
        IncrementalAlterConfigsResponse.class,
        (done, refused) ->
            done.toBuilder().responses(Split.joined(done.responses(), refused)).build());
  }
}

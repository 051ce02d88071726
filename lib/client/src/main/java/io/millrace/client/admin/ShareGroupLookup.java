package io.millrace.client.admin;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.CoordinatorKind;
import io.millrace.client.error.ClientException;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ShareGroupDescribeRequest;
import io.millrace.protocol.message.ShareGroupDescribeResponse;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Describes a share group (KIP-932) like a consumer group. Its members may have the same
/// partitions.
final class ShareGroupLookup {
  private static final int NEWEST_DESCRIBE = 1;

  private final Cluster cluster;

  ShareGroupLookup(Cluster cluster) {
    this.cluster = cluster;
  }

  /// Empty if there is no share group with this id, or the cluster has no share groups.
  Optional<GroupDescription> find(String id, String what) {
    if (id.isEmpty() || !cluster.versions().has(ApiKey.SHARE_GROUP_DESCRIBE)) {
      return Optional.empty();
    }
    return GroupKindProbe.ask(() -> ask(id, what))
        .map(
            group ->
                new GroupDescription(
                    id,
                    "share",
                    group.groupState(),
                    group.assignorName(),
                    group.members().stream().map(ShareGroupLookup::member).toList()));
  }

  private ShareGroupDescribeResponse.DescribedGroup ask(String id, String what) {
    ShareGroupDescribeResponse.DescribedGroup group =
        cluster
            .atCoordinator(
                CoordinatorKind.GROUP,
                id,
                what,
                VersionedRequest.of(
                    ApiKey.SHARE_GROUP_DESCRIBE,
                    NEWEST_DESCRIBE,
                    ShareGroupDescribeRequest.builder().groupIds(List.of(id)).build()),
                ShareGroupDescribeResponse.class,
                answer -> ErrorCode.forCode(answer.groups().getFirst().errorCode()))
            .groups()
            .getFirst();
    ClientException.Refused.ensureDone(what, group.errorCode(), group.errorMessage());
    return group;
  }

  private static GroupDescription.Member member(ShareGroupDescribeResponse.Member member) {
    Set<TopicPartition> partitions = new TreeSet<>();
    for (var topic : member.assignment().topicPartitions()) {
      topic
          .partitions()
          .forEach(index -> partitions.add(new TopicPartition(topic.topicName(), index)));
    }
    return new GroupDescription.Member(
        member.memberId(), null, member.clientId(), member.clientHost(), partitions, Set.of());
  }
}

package io.millrace.mirror.remote;

import io.millrace.coordinator.group.embedded.EmbeddedProtocol;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ConsumerGroupDescribeRequest;
import io.millrace.protocol.message.ConsumerGroupDescribeResponse;
import io.millrace.protocol.message.DescribeGroupsRequest;
import io.millrace.protocol.message.DescribeGroupsResponse;
import io.millrace.protocol.message.ShareGroupDescribeRequest;
import io.millrace.protocol.message.ShareGroupDescribeResponse;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Asks which topics the members of a consumer or share group read. Its offsets do not tell before
/// its first commit.
public record AssignedTopics(Brokers cluster) {
  public Set<String> of(GroupQueries.Group group) throws IOException, InterruptedException {
    Set<String> topics = new TreeSet<>();
    if (group.isShare()) {
      var request = ShareGroupDescribeRequest.builder().groupIds(List.of(group.id())).build();
      cluster
          .call(
              group.coordinator(),
              ApiKey.SHARE_GROUP_DESCRIBE,
              1,
              request,
              ShareGroupDescribeResponse.class)
          .groups()
          .stream()
          .flatMap(each -> each.members().stream())
          .forEach(member -> topics.addAll(member.subscribedTopicNames()));
      return topics;
    }
    addClassic(group, topics);
    if (cluster.version(group.coordinator(), ApiKey.CONSUMER_GROUP_DESCRIBE, 0) >= 0) {
      var request = ConsumerGroupDescribeRequest.builder().groupIds(List.of(group.id())).build();
      // A group of the other protocol is described with an error, and without members.
      cluster
          .call(
              group.coordinator(),
              ApiKey.CONSUMER_GROUP_DESCRIBE,
              0,
              request,
              ConsumerGroupDescribeResponse.class)
          .groups()
          .stream()
          .flatMap(each -> each.members().stream())
          .flatMap(member -> member.assignment().topicPartitions().stream())
          .forEach(each -> topics.add(each.topicName()));
    }
    return topics;
  }

  private void addClassic(GroupQueries.Group group, Set<String> topics)
      throws IOException, InterruptedException {
    var request = DescribeGroupsRequest.builder().groups(List.of(group.id())).build();
    var described =
        cluster
            .call(
                group.coordinator(),
                ApiKey.DESCRIBE_GROUPS,
                5,
                request,
                DescribeGroupsResponse.class)
            .groups()
            .getFirst();
    for (var member : described.members()) {
      var assignment =
          described.protocolType().equals(EmbeddedProtocol.CONSUMERS)
              ? EmbeddedProtocol.assignment(member.memberAssignment())
              : null;
      if (assignment != null) {
        assignment.assignedPartitions().forEach(each -> topics.add(each.topic()));
      }
    }
  }
}

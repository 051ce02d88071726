package io.millrace.listeners.net;

import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ConsumerGroupDescribeRequest;
import io.millrace.protocol.message.CreateTopicsRequest;
import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.DescribeGroupsRequest;
import io.millrace.protocol.message.DescribeShareGroupOffsetsRequest;
import io.millrace.protocol.message.ListGroupsRequest;
import io.millrace.protocol.message.ListTransactionsRequest;
import io.millrace.protocol.message.OffsetFetchRequest;
import io.millrace.protocol.message.ShareGroupDescribeRequest;
import io.millrace.protocol.message.StreamsGroupDescribeRequest;

/// Requests in which a name of a few bytes asks for kilobytes. With many names they count as
/// [LargeRequests], although they are small.
final class ExpandingRequests {
  private static final int MANY = 100;

  private ExpandingRequests() {}

  static boolean asksForMuch(ApiMessage request) {
    int names =
        switch (request) {
          case DescribeConfigsRequest each -> each.resources().size();
          case CreateTopicsRequest each -> each.topics().size();
          case OffsetFetchRequest each -> each.groups().size();
          case DescribeShareGroupOffsetsRequest each -> each.groups().size();
          case DescribeGroupsRequest each -> each.groups().size();
          case ConsumerGroupDescribeRequest each -> each.groupIds().size();
          case ShareGroupDescribeRequest each -> each.groupIds().size();
          case StreamsGroupDescribeRequest each -> each.groupIds().size();
          // These name everything, and keep their results while they wait for a commit.
          case ListGroupsRequest _, ListTransactionsRequest _ -> Integer.MAX_VALUE;
          default -> 0;
        };
    return names > MANY;
  }
}

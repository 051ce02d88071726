package io.millrace.coordinator.group;

import io.millrace.coordinator.group.context.Group;
import io.millrace.protocol.message.ListGroupsRequest;
import io.millrace.protocol.message.ListGroupsResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Builds the ListGroups response for groups of all kinds.
final class GroupListing {
  private GroupListing() {}

  /// Returns the groups that match the request's filters.
  static List<ListGroupsResponse.ListedGroup> of(
      Collection<Group> groups, ListGroupsRequest request) {
    List<ListGroupsResponse.ListedGroup> listed = new ArrayList<>();
    for (Group group : groups) {
      if (matches(request.statesFilter(), group.state())
          && matches(request.typesFilter(), group.type())) {
        listed.add(
            ListGroupsResponse.ListedGroup.builder()
                .groupId(group.id())
                .protocolType(group.protocolType())
                .groupState(group.state())
                .groupType(group.type())
                .build());
      }
    }
    return listed;
  }

  private static boolean matches(List<String> filter, String value) {
    return filter.isEmpty() || filter.stream().anyMatch(value::equalsIgnoreCase);
  }
}

package io.millrace.broker.api.group;

import io.millrace.broker.api.CoordinatorReply;
import io.millrace.coordinator.Answer;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.CoordinatorException;
import io.millrace.coordinator.group.GroupCommand;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ListGroupsRequest;
import io.millrace.protocol.message.ListGroupsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Lists the groups that this broker coordinates.
///
/// Versions: 1 and 2 are as 0; 3 is the first flexible one; 4 adds states, as a filter too
/// (KIP-518); 5 adds types (KIP-848).
public final class ListGroupsHandler implements ApiHandler<ListGroupsRequest> {
  private final Coordinator<GroupMachine> groups;

  public ListGroupsHandler(Coordinator<GroupMachine> groups) {
    this.groups = groups;
  }

  @Override
  public ApiKey api() {
    return ApiKey.LIST_GROUPS;
  }

  @Override
  public Optional<ApiMessage> failure(ErrorCode error, short version) {
    return Optional.of(failed(error));
  }

  @Override
  public Reply handle(ListGroupsRequest request, RequestContext context) {
    // The list is built when its response is due, so that a connection holds only one at a time.
    return new Reply.Later(
        () -> {
          try {
            return await(groups.submitToAll(new GroupCommand.ListAll(request)));
          } catch (CoordinatorException e) {
            return failed(e.error());
          }
        });
  }

  private static ListGroupsResponse await(
      List<Answer<List<ListGroupsResponse.ListedGroup>>> answers) throws InterruptedException {
    List<ListGroupsResponse.ListedGroup> listed = new ArrayList<>();
    for (Answer<List<ListGroupsResponse.ListedGroup>> answer : answers) {
      try {
        listed.addAll(answer.await(CoordinatorReply.COMMIT_LIMIT));
      } catch (CoordinatorException e) {
        // If another broker leads the partition by now, that broker lists its groups.
        if (e.error() != ErrorCode.NOT_COORDINATOR) {
          return failed(e.error());
        }
      }
    }
    return ListGroupsResponse.builder().groups(listed).build();
  }

  private static ListGroupsResponse failed(ErrorCode error) {
    return ListGroupsResponse.builder().errorCode(error.code()).build();
  }
}

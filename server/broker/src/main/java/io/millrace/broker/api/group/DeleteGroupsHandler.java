package io.millrace.broker.api.group;

import io.millrace.broker.api.GatheredReply;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.group.GroupCommand;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.listeners.request.ApiHandler;
import io.millrace.listeners.request.Reply;
import io.millrace.listeners.request.RequestContext;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DeleteGroupsRequest;
import io.millrace.protocol.message.DeleteGroupsResponse;
import io.millrace.protocol.message.DeleteGroupsResponse.DeletableGroupResult;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/// Deletes groups without members, and their offsets or share state (KIP-229).
///
/// Versions: 1 is as 0; 2 is the first flexible one; 3 adds error messages.
public final class DeleteGroupsHandler implements ApiHandler<DeleteGroupsRequest> {
  private final Coordinator<GroupMachine> groups;
  private final List<GroupDeletionHook> hooks;

  public DeleteGroupsHandler(Coordinator<GroupMachine> groups, List<GroupDeletionHook> hooks) {
    this.groups = groups;
    this.hooks = hooks;
  }

  @Override
  public ApiKey api() {
    return ApiKey.DELETE_GROUPS;
  }

  @Override
  public Reply handle(DeleteGroupsRequest request, RequestContext context)
      throws InterruptedException {
    List<String> names = List.copyOf(new LinkedHashSet<>(request.groupsNames()));
    GatheredReply<ErrorCode> gathered = new GatheredReply<>();
    Map<String, ErrorCode> failures = new HashMap<>();
    for (GroupDeletionHook hook : hooks) {
      failures.putAll(hook.beforeDeleting(names));
    }
    for (String name : names) {
      ErrorCode failure = failures.get(name);
      if (failure == null) {
        gathered.ask(() -> groups.submit(name, new GroupCommand.Delete(name)), error -> error);
      } else {
        gathered.add(failure);
      }
    }
    return gathered.reply(
        errors -> {
          List<DeletableGroupResult> results = new ArrayList<>();
          for (int i = 0; i < names.size(); i++) {
            results.add(result(names.get(i), errors.get(i)));
          }
          return DeleteGroupsResponse.builder().results(results).build();
        });
  }

  private static DeletableGroupResult result(String name, ErrorCode error) {
    return DeletableGroupResult.builder()
        .groupId(name)
        .errorCode(error.code())
        .errorMessage(error == ErrorCode.NONE ? null : error.message())
        .build();
  }
}

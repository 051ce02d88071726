package io.millrace.broker.api.group;

import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Map;

/// Removes the state that groups have outside their coordinator, before they are deleted.
public interface GroupDeletionHook {
  /// Returns the errors of the groups that must stay.
  Map<String, ErrorCode> beforeDeleting(List<String> groupIds) throws InterruptedException;
}

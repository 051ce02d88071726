package io.millrace.ops.offset;

import io.millrace.client.admin.Admin;
import io.millrace.protocol.TopicPartition;
import java.util.Map;

/// The offsets of a group of any type: the committed offsets of a consumer group, or the start
/// offsets of a share group.
public record GroupPosition(Admin admin, String id, boolean isQueue) {
  /// A group that does not exist yet counts as a consumer group.
  public static GroupPosition of(Admin admin, String id) {
    return new GroupPosition(admin, id, admin.queues().exists(id));
  }

  public Map<TopicPartition, Long> offsets() {
    return isQueue ? admin.queues().offsets(id) : admin.groups().offsets(id);
  }

  /// Sets offsets. The group must have no members.
  public void seek(Map<TopicPartition, Long> offsets) {
    if (isQueue) {
      admin.queues().seek(id, offsets);
    } else {
      admin.groups().seek(id, offsets);
    }
  }
}

package io.millrace.coordinator.group.share;

import io.millrace.coordinator.HeapSizes;
import io.millrace.coordinator.group.assignor.Assignment;
import io.millrace.coordinator.group.record.ShareGroupMemberMetadataValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A member of a share group.
///
/// @param previousEpoch which the member uses until it gets the response with `epoch`
/// @param assigned the partitions that it fetches from; other members may have them too
public record ShareMember(
    String id,
    ShareGroupMemberMetadataValue metadata,
    int epoch,
    int previousEpoch,
    Assignment assigned) {
  public static final String INVALID_ID = "The member id must have 1 to 36 characters.";

  private static final int MAX_ID_LENGTH = 36;
  private static final int MEMBER_BYTES = 480;
  private static final int TOPIC_BYTES = 64;

  /// Whether a member may have this id. Clients use a UUID.
  public static boolean isValidId(String id) {
    return !id.isEmpty() && id.length() <= MAX_ID_LENGTH;
  }

  static ShareMember joining(String id) {
    return new ShareMember(
        id, ShareGroupMemberMetadataValue.builder().rackId(null).build(), 0, -1, Assignment.EMPTY);
  }

  ShareMember with(ShareGroupMemberMetadataValue newMetadata) {
    return new ShareMember(id, newMetadata, epoch, previousEpoch, assigned);
  }

  List<String> topics() {
    return metadata.subscribedTopicNames();
  }

  long heapBytes() {
    long bytes = MEMBER_BYTES + 2 * HeapSizes.of(id) + HeapSizes.of(metadata.rackId());
    bytes += HeapSizes.of(metadata.clientId()) + HeapSizes.of(metadata.clientHost());
    for (String topic : topics()) {
      bytes += HeapSizes.of(topic);
    }
    return bytes + heapBytesOf(assigned);
  }

  static long heapBytesOf(@Nullable Assignment assignment) {
    return assignment == null
        ? 0
        : HeapSizes.ENTRY
            + (long) TOPIC_BYTES * assignment.topicCount()
            + (long) Integer.BYTES * assignment.size();
  }
}

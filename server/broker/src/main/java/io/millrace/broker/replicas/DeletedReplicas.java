package io.millrace.broker.replicas;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.Partition;
import io.millrace.metadata.Topic;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.directory.DeletedLogs;
import io.millrace.storage.directory.DirectoryJobs;
import io.millrace.storage.directory.LogDirectories;
import io.millrace.storage.directory.LogDirectory;
import java.io.IOException;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the kept logs of this broker ([DeletedLogs]) match the trash in the metadata. Used by the
/// task that announces images, which runs the directories' [DirectoryJobs] afterwards.
final class DeletedReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(DeletedReplicas.class);

  private final int brokerId;
  private final LogDirectories directories;
  private final boolean mayBeOlderMetadata;
  private boolean hasBegun;
  private boolean wasRegistered;

  /// What becomes of a kept log that the metadata does not know.
  private enum Unknown {
    KEEP,
    SET_ASIDE,
    REMOVE
  }

  DeletedReplicas(int brokerId, LogDirectories directories, boolean mayBeOlderMetadata) {
    this.brokerId = brokerId;
    this.mayBeOlderMetadata = mayBeOlderMetadata;
    this.directories = directories;
  }

  /// Keeps the log of a deleted topic, whose role has ended.
  void keep(TopicPartition name, Uuid topicId) {
    for (LogDirectory directory : directories.online()) {
      directory.jobs().addRemoval(name, topicId, () -> keep(directory, name, topicId));
    }
  }

  private static void keep(LogDirectory directory, TopicPartition name, Uuid topicId) {
    try {
      directory.trashLog(name, topicId);
    } catch (IOException e) {
      LOG.error("Cannot keep the log of {} for an undelete: {}", name, e.getMessage(), e);
    }
  }

  /// Removes the logs of purged topics, and brings back those of undeleted ones.
  ///
  /// @param isRegistered false while the metadata may turn out to be older than the logs
  void follow(ImageDelta delta, boolean isRegistered) {
    ClusterImage image = delta.after();
    boolean isFirst = !hasBegun;
    // Older metadata lack the topics that were created since, and have not purged them.
    Unknown ofRegistered =
        mayBeOlderMetadata && !wasRegistered ? Unknown.SET_ASIDE : Unknown.REMOVE;
    Unknown unknown = isRegistered ? ofRegistered : Unknown.KEEP;
    if (isFirst || delta.changesTrash() || isRegistered != wasRegistered) {
      for (LogDirectory directory : directories.online()) {
        Runnable update = () -> update(directory, image, isFirst, unknown);
        if (isFirst) {
          directory.jobs().addForAllLogs(update);
        } else {
          directory.jobs().add(update);
        }
      }
    }
    hasBegun = true;
    wasRegistered = isRegistered;
  }

  private void update(
      LogDirectory directory, ClusterImage image, boolean isFirst, Unknown unknown) {
    try {
      if (isFirst && !image.topics().trash().isEmpty()) {
        catchUp(directory, image);
      }
      for (DeletedLogs.Key key : directory.deletedLogs().all()) {
        follow(directory.deletedLogs(), key, image, unknown);
      }
      // The registration tells whether the directory was rolled back.
      directory.deletedLogs().markIfRolledBack();
    } catch (IOException e) {
      LOG.error("Cannot update the deleted topics in {}: {}", directory.path(), e.getMessage());
    }
  }

  /// Keeps the logs of topics that were deleted while this broker was down. They may be back under
  /// another name by now.
  private static void catchUp(LogDirectory directory, ClusterImage image) throws IOException {
    for (Map.Entry<TopicPartition, Uuid> log : directory.topicIds().entrySet()) {
      Uuid id = log.getValue();
      boolean isInPlace =
          image.topic(id).filter(topic -> topic.name().equals(log.getKey().topic())).isPresent();
      if (!isInPlace && image.topics().isKept(id)) {
        directory.trashLog(log.getKey(), id);
      }
    }
  }

  private void follow(DeletedLogs logs, DeletedLogs.Key key, ClusterImage image, Unknown unknown)
      throws IOException {
    Topic topic = image.topics().findKept(key.topicId()).orElse(null);
    Partition placement = topic == null ? null : topic.partition(key.partition());
    if (topic == null || placement == null || !placement.isOn(brokerId)) {
      if (unknown == Unknown.REMOVE) {
        logs.remove(key);
      } else if (unknown == Unknown.SET_ASIDE) {
        logs.setAside(key, "it belongs to a deleted topic that the metadata do not know");
      }
    } else if (image.topic(topic.id()).isPresent()) {
      logs.bringBack(new TopicPartition(topic.name(), key.partition()), topic.id());
    }
  }
}

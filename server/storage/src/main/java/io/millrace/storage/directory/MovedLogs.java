package io.millrace.storage.directory;

import io.millrace.host.DiskFullException;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.checkpoint.CheckpointedLog;
import io.millrace.storage.checkpoint.Checkpoints;
import io.millrace.storage.checkpoint.JournalLoss;
import io.millrace.storage.log.LogHome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The logs that are in a directory, although the checkpoint of another one describes them. Usually
/// an operator has moved them by hand. Such a log is read whole, and keeps its log start offset. If
/// it ends too early, the copy was incomplete.
final class MovedLogs {
  private static final Logger LOG = LoggerFactory.getLogger(MovedLogs.class);

  private final LogHome home;
  private final Path path;
  private final Checkpoints checkpoints;
  private final Map<TopicPartition, Origin> origins = new ConcurrentHashMap<>();

  private final Set<TopicPartition> withoutOrigin = ConcurrentHashMap.newKeySet();

  private record Origin(Checkpoints checkpoints, Uuid topicId, long startOffset, long endOffset) {}

  MovedLogs(LogHome home, Path path) {
    this.home = home;
    this.path = path;
    this.checkpoints = home.checkpoints();
  }

  /// Compares the directories of a node, before any log is opened.
  static void find(List<MovedLogs> directories) {
    if (directories.size() < 2) {
      return;
    }
    Map<MovedLogs, Set<String>> names = new LinkedHashMap<>();
    for (MovedLogs each : directories) {
      try {
        names.put(each, new HashSet<>(each.home.host().disk().list(each.path)));
      } catch (IOException e) {
        each.home.failure().happen(e);
      }
    }
    names.forEach(
        (source, present) -> {
          Checkpoints old = source.checkpoints;
          for (TopicPartition partition : old.unopened()) {
            if (!present.contains(partition.toString())) {
              names.entrySet().stream()
                  .filter(each -> each.getValue().contains(partition.toString()))
                  .findFirst()
                  .ifPresent(target -> target.getKey().add(partition, old));
            }
          }
        });
  }

  private void add(TopicPartition partition, Checkpoints source) {
    CheckpointedLog theirs = Objects.requireNonNull(source.state(partition));
    CheckpointedLog own = checkpoints.state(partition);
    if (own != null
        && (!own.topicId().equals(theirs.topicId())
            || own.offsets().end() > theirs.offsets().end())) {
      source.noteGone(partition);
    } else {
      origins.put(
          partition,
          new Origin(
              source,
              theirs.topicId(),
              Math.max(theirs.offsets().start(), own == null ? 0 : own.offsets().start()),
              theirs.offsets().end()));
    }
  }

  /// Reports a log that has come from a disk which the node no longer has. After a crash or its
  /// failure, the journal on that disk had its last records.
  void noteOriginGone(TopicPartition partition, boolean wasUnclean) throws IOException {
    if (withoutOrigin.contains(partition)) {
      return;
    }
    Path log = path.resolve(partition.toString());
    if (wasUnclean) {
      JournalLoss.OF_END.addTo(home.host().disk(), log);
      LOG.error(
          "{} was moved here after a crash or a disk failure, without the journal of its earlier disk. Its last records may be missing",
          log);
    } else {
      LOG.warn(
          "{} was moved here from a disk that this node no longer has. If that disk was not stopped cleanly, the last records are missing",
          log);
    }
    withoutOrigin.add(partition);
  }

  boolean contains(TopicPartition partition) {
    return origins.containsKey(partition);
  }

  long startOffset(TopicPartition partition, Uuid topicId) {
    Origin origin = origins.get(partition);
    return origin != null && origin.topicId.equals(topicId) ? origin.startOffset : 0;
  }

  long endOffset(TopicPartition partition, Uuid topicId) {
    Origin origin = origins.get(partition);
    return origin != null && origin.topicId.equals(topicId) ? origin.endOffset : 0;
  }

  /// Lets the earlier directory forget a log that is now open here.
  void settle(TopicPartition partition) throws IOException {
    Origin origin = origins.remove(partition);
    if (origin != null) {
      try {
        checkpoints.write();
        origin.checkpoints.noteGone(partition);
      } catch (DiskFullException e) {
        // The next start compares the checkpoints again.
      }
    }
  }
}

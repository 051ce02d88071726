package io.millrace.undelete;

import io.millrace.broker.replicas.PartitionListener;
import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.metadata.Deletion;
import io.millrace.metadata.Topics;
import io.millrace.metadata.Trash;
import io.millrace.protocol.record.InvalidBatchException;
import io.millrace.replication.LedPartition;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.producer.ActiveProducer;
import io.millrace.storage.segment.EndMarker;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends the transactions that were open in a topic when it was deleted, once it is back. Each gets
/// the marker that its other partitions got ([Deletion]).
///
/// A transaction without a recorded outcome is still ongoing, and is left to its coordinator.
/// Should its marker never come, [io.millrace.broker.transactions.HangingTransactions] aborts it.
public final class UndeletedTransactions implements PartitionListener {
  private static final Logger LOG = LoggerFactory.getLogger(UndeletedTransactions.class);

  private final ClusterMetadata metadata;

  public UndeletedTransactions(ClusterMetadata metadata) {
    this.metadata = metadata;
  }

  /// Ends what can be ended in a partition before producers can use it, so that their next
  /// transactions stay apart.
  @Override
  public void beforeLeading(LedPartition partition) {
    finish(partition);
    Topics topics = metadata.committed().topics();
    noteRenamed(partition, topics);
    noteUndeleted(partition, topics);
  }

  private static void noteUndeleted(LedPartition partition, Topics topics) {
    int undeletedEpoch = 0;
    int namesakeEpoch = 0;
    for (Deletion each : topics.trash().deletionsOf(partition.topicId())) {
      if (each.key().returnEpoch() <= partition.leaderEpoch()) {
        undeletedEpoch = each.key().returnEpoch();
        if (each.isNameReused() && each.key().name().equals(partition.name().topic())) {
          namesakeEpoch = undeletedEpoch;
        }
      }
    }
    if (undeletedEpoch > 0) {
      partition.log().noteUndeleted(undeletedEpoch, namesakeEpoch);
    }
  }

  private static void noteRenamed(LedPartition partition, Topics topics) {
    int renamedEpoch = topics.renamedEpoch(partition.topicId());
    int withoutAlias = 0;
    // By the epoch at which a name ended. Deletions are kept for longer than clients retry a batch.
    NavigableMap<Integer, Boolean> hadThisName = new TreeMap<>(Map.of(Integer.MAX_VALUE, false));
    for (Deletion each : topics.trash().deletionsOf(partition.topicId())) {
      int epoch = each.key().returnEpoch();
      boolean isThisName = each.key().name().equals(partition.name().topic());
      if (epoch <= renamedEpoch) {
        hadThisName.put(epoch, isThisName);
      } else if (!isThisName) {
        withoutAlias = epoch;
      }
    }
    if (withoutAlias > 0) {
      partition.log().noteRenamed(withoutAlias); // An earlier version has renamed the topic.
    } else if (renamedEpoch > 0) {
      partition
          .log()
          .noteRenamed(
              renamedEpoch, epoch -> hadThisName.tailMap(epoch, false).values().iterator().next());
    }
  }

  /// Writes the markers whose outcomes are known.
  public void finish(LedPartition partition) {
    Trash trash = metadata.committed().topics().trash();
    PartitionLog log = partition.log();
    if (trash.isEmpty() || partition.isMirrored() || log.firstUnstableOffset() == Long.MAX_VALUE) {
      return;
    }
    List<Deletion> deletions = trash.deletionsOf(log.topicId());
    for (ActiveProducer producer :
        deletions.isEmpty() ? List.<ActiveProducer>of() : log.activeProducers()) {
      long start = producer.transactionStartOffset();
      List<Deletion> since =
          deletions.stream()
              .filter(each -> start >= 0 && log.epochAt(start) < each.key().returnEpoch())
              .filter(each -> each.key().returnEpoch() <= partition.leaderEpoch())
              .toList();
      Optional<Deletion.End> end =
          since.stream()
              .flatMap(each -> Stream.ofNullable(each.ends().get(producer.producerId())))
              .findFirst();
      if (end.isPresent()) {
        write(partition, producer, end.get());
      }
    }
  }

  private static void write(LedPartition partition, ActiveProducer producer, Deletion.End end) {
    try {
      EndMarker marker =
          new EndMarker(
              producer.producerId(),
              end.producerEpoch(),
              Math.max(0, producer.coordinatorEpoch()),
              end.isCommit());
      var _ = partition.appendMarker(marker, end.decidedMs(), end.transactionVersion());
      LOG.info(
          "The transaction of producer {} in {} was {} while the topic was deleted",
          producer.producerId(),
          partition.name(),
          end.isCommit() ? "committed" : "aborted");
    } catch (InvalidBatchException | IOException e) {
      LOG.warn(
          "Cannot end the transaction of producer {} in {} yet: {}",
          producer.producerId(),
          partition.name(),
          e.getMessage());
    }
  }
}

package io.millrace.broker.transactions;

import io.millrace.cluster.metadata.ClusterMetadata;
import io.millrace.coordinator.Machine;
import io.millrace.coordinator.transaction.TransactionFollowUps;
import io.millrace.coordinator.transaction.TransactionMarkers;
import io.millrace.metadata.ClusterImage;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;

/// Writes the markers of a transaction, and then runs the [TransactionEndHook]s.
record HookedMarkers(
    TransactionMarkers markers, ClusterMetadata metadata, List<TransactionEndHook> hooks)
    implements TransactionMarkers {
  @Override
  public List<ErrorCode> write(
      List<TopicPartition> partitions, Machine.EndMarker marker, short transactionVersion)
      throws InterruptedException {
    return markers.write(partitions, marker, transactionVersion);
  }

  @Override
  public List<ErrorCode> write(List<TopicPartition> partitions, TransactionFollowUps.Ending ending)
      throws InterruptedException {
    ClusterImage before = metadata.committed();
    List<ErrorCode> errors = markers.write(partitions, ending);
    for (TransactionEndHook hook : hooks) {
      errors = hook.afterMarkers(partitions, ending, before, errors, markers);
    }
    return errors;
  }
}

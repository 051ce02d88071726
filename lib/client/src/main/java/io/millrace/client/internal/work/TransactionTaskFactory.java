package io.millrace.client.internal.work;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.internal.group.GroupOffsets;
import io.millrace.client.internal.produce.ProduceSettings;
import io.millrace.client.internal.produce.TransactionalProducer;
import io.millrace.protocol.TopicPartition;
import java.util.Collection;

/// Creates tasks that handle each partition's records in transactions.
///
/// The transactional id is derived from the partition, so the next owner ends any transaction that
/// this member left open.
record TransactionTaskFactory(
    Cluster cluster,
    ProduceSettings produce,
    GroupOffsets offsets,
    RecordBudget budget,
    HandlerCalls calls,
    TransactionHandler handler)
    implements PartitionTaskFactory {
  @Override
  public PartitionTask create(AssignedPartition held, long start) {
    return new TransactionWork(
        cluster, produce, id(held.partition), start, budget.newShare(), calls, handler, held);
  }

  private String id(TopicPartition partition) {
    return offsets.groupId() + "-" + partition;
  }

  /// A crash between an offset commit and the end of its transaction leaves the offset unstable.
  /// Without fencing, the coordinator would not return it until the transaction times out.
  @Override
  public void takeOver(Collection<TopicPartition> partitions) {
    for (TopicPartition partition : offsets.unstable(partitions)) {
      TransactionalProducer.takeOver(cluster, id(partition), TransactionTimeout.FIRST);
    }
  }
}

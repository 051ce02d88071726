package io.millrace.client.internal.work;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.internal.group.GroupOffsets;
import io.millrace.client.internal.produce.ProduceSettings;
import io.millrace.client.internal.produce.TransactionalProducer;
import io.millrace.client.work.Retry;
import io.millrace.protocol.TopicPartition;
import java.util.Collection;

/// Has the records of each partition handled in transactions.
///
/// The transactional id belongs to the partition. So the partition's next owner ends any
/// transaction that this program has left open.
record TransactionMaker(
    Cluster cluster,
    ProduceSettings produce,
    GroupOffsets offsets,
    Retry retry,
    HandlerCalls calls,
    TransactionHandler handler)
    implements Maker {
  @Override
  public PartitionTask make(Held held, long start) {
    return new TransactionWork(
        cluster, produce, id(held.partition), start, retry, calls, handler, held);
  }

  private String id(TopicPartition partition) {
    return offsets.groupId() + "-" + partition;
  }

  /// A crash between the offsets and the end of their transaction leaves open where to begin. The
  /// group would not say it before the transaction times out.
  @Override
  public void takeOver(Collection<TopicPartition> partitions) {
    for (TopicPartition partition : offsets.undecided(partitions)) {
      TransactionalProducer.takeOver(cluster, id(partition), TransactionLimit.FIRST);
    }
  }
}

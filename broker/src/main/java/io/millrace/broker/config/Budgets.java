package io.millrace.broker.config;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;

/// How the heap and the file descriptors of a node are divided among the things that clients can
/// create. The shares of the heap add up to three quarters; the rest is for requests and for the
/// garbage collector.
///
/// @param groupBytes `group.state.max.bytes`: consumer groups, their members and offsets
/// @param transactionBytes `transaction.state.max.bytes`: transactional ids
/// @param producerBytes `producer.state.max.bytes`: producer state in all partitions
/// @param partitions `max.partitions.per.broker`
/// @param openFiles `log.max.open.files`
/// @param connections the most connections that the descriptors leave room for
public record Budgets(
    long groupBytes,
    long transactionBytes,
    long producerBytes,
    int partitions,
    int openFiles,
    int connections) {
  /// The heap that a partition replica with a few segments takes, its metadata included.
  static final int PARTITION_BYTES = 6 << 10;

  static Budgets of(Config config, Machine machine) {
    long heap = machine.heapBytes();
    int descriptors = machine.descriptors();
    int openFiles = config.find(BrokerKeys.LOG_MAX_OPEN_FILES).orElse(descriptors / 8 * 3);
    return new Budgets(
        config.find(BrokerKeys.GROUP_STATE_MAX_BYTES).orElse(heap / 4),
        config.find(BrokerKeys.TRANSACTION_STATE_MAX_BYTES).orElse(heap / 16),
        config.find(BrokerKeys.PRODUCER_STATE_MAX_BYTES).orElse(heap / 8),
        config
            .find(BrokerKeys.MAX_PARTITIONS_PER_BROKER)
            .orElse((int) (heap * 3 / 10 / PARTITION_BYTES)),
        openFiles,
        descriptors - openFiles - descriptors / 4);
  }
}

package io.millrace.chaos.workload;

import java.time.Duration;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;

/// Closes consumers, whatever state they and the cluster are in.
final class Closing {
  private Closing() {}

  /// @param leaving whether the consumer leaves its group, or just vanishes
  static void close(KafkaConsumer<byte[], byte[]> consumer, boolean leaving) {
    try {
      consumer.close(
          CloseOptions.timeout(Duration.ofMillis(leaving ? 2000 : 0))
              .withGroupMembershipOperation(
                  leaving
                      ? GroupMembershipOperation.LEAVE_GROUP
                      : GroupMembershipOperation.REMAIN_IN_GROUP));
    } catch (KafkaException e) {
      // The consumer is gone in this case too.
    }
  }

  static void await(Thread closing) {
    try {
      closing.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

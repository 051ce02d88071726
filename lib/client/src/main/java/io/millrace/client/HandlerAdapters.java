package io.millrace.client;

import io.millrace.client.internal.observe.Failures;
import io.millrace.client.internal.observe.Observation;
import io.millrace.client.internal.produce.TransactionalProducer;
import io.millrace.client.internal.work.CallMonitor;
import io.millrace.client.internal.work.CheckpointHandler;
import io.millrace.client.internal.work.DoneOffsets;
import io.millrace.client.internal.work.Handler;
import io.millrace.client.internal.work.RecordsHandler;
import io.millrace.client.internal.work.TransactionHandler;
import io.millrace.client.observe.ClientEvent.Kind;
import io.millrace.client.observe.Metric;
import io.millrace.client.record.Header;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import io.millrace.client.work.Checkpoint;
import io.millrace.protocol.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decodes records for the application's handlers, and dead-letters or skips records that have
/// failed permanently.
///
/// @param deadLetters the dead-letter topic, or null to skip such records
record HandlerAdapters<K, V>(
    SubscriptionContext client,
    Sources<K, V> sources,
    String groupId,
    @Nullable String deadLetters) {
  /// An exception may quote the whole record, and the dead letter has to fit into its topic.
  private static final int MAX_REASON_LENGTH = 1000;

  Handler single(Consumption.RecordHandler<K, V> handler) {
    return new Handler() {
      @Override
      public void handle(StoredRecord<byte[], byte[]> record) throws Exception {
        handler.handle(sources.decode(record));
      }

      @Override
      public void giveUp(StoredRecord<byte[], byte[]> record, Throwable reason) {
        deadLetterOrSkip(record, reason);
      }
    };
  }

  RecordsHandler batches(Consumption.BatchHandler<K, V> handler) {
    return new RecordsHandler() {
      @Override
      public void handle(List<StoredRecord<byte[], byte[]>> records) throws Exception {
        handler.handle(records.stream().map(sources::decode).toList());
      }

      @Override
      public void giveUp(StoredRecord<byte[], byte[]> record, Throwable reason) {
        deadLetterOrSkip(record, reason);
      }
    };
  }

  /// @param isRead whether the subscription reads a partition
  TransactionHandler transactional(
      Consumption.TransactionalHandler<K, V> handler, Predicate<TopicPartition> isRead) {
    return new TransactionHandler() {
      @Override
      public void handle(
          StoredRecord<byte[], byte[]> record, TransactionalProducer producer, DoneOffsets done)
          throws Exception {
        Transaction transaction =
            new Transaction(
                producer,
                (group, marked) -> {
                  // An older record would set the task of its partition back.
                  if (!group.equals(groupId)
                      || !isRead.test(new TopicPartition(marked.topic(), marked.partition()))) {
                    done.add(group, marked);
                  }
                });
        try {
          handler.handle(sources.decode(record), transaction);
        } finally {
          transaction.end();
        }
      }

      @Override
      public void giveUp(StoredRecord<byte[], byte[]> record, Throwable reason) {
        deadLetterOrSkip(record, reason);
      }
    };
  }

  CheckpointHandler manual(Consumption.ManualHandler<K, V> handler) {
    return new CheckpointHandler() {
      @Override
      public void handle(StoredRecord<byte[], byte[]> record, Checkpoint checkpoint)
          throws Exception {
        handler.handle(sources.decode(record), checkpoint);
      }

      @Override
      public void giveUp(StoredRecord<byte[], byte[]> record, Throwable reason) {
        deadLetterOrSkip(record, reason);
      }
    };
  }

  private void deadLetterOrSkip(StoredRecord<byte[], byte[]> record, Throwable reason) {
    Observation observation = client.cluster().observation();
    String subject = "group '%s', %s-%d".formatted(groupId, record.topic(), record.partition());
    String why = Failures.describe(reason);
    why = why.length() > MAX_REASON_LENGTH ? why.substring(0, MAX_REASON_LENGTH) + "..." : why;
    if (deadLetters == null) {
      observation.metrics().add(Metric.RECORDS_LEFT_OUT, 1);
      observation
          .events()
          .report(
              Kind.RECORDS_SKIPPED,
              subject,
              "offset " + record.offset() + " was skipped: " + why,
              null);
      return;
    }
    List<Header> headers = new ArrayList<>(record.headers());
    headers.add(Header.of("dead-letter-from", record.place()));
    headers.add(Header.of("dead-letter-group", groupId));
    headers.add(Header.of("dead-letter-reason", why));
    headers.add(Header.of("dead-letter-time", record.time().toString()));
    headers.add(Header.of("dead-letter-attempts", Integer.toString(CallMonitor.attempt())));
    // Use a new timestamp: with the original one, retention could delete the dead letter at once.
    client
        .forward()
        .accept(deadLetters, NewRecord.of(record.key(), record.value()).withHeaders(headers));
    observation.metrics().add(Metric.DEAD_LETTERS, 1);
    observation
        .events()
        .report(
            Kind.DEAD_LETTER_SENT,
            subject,
            "offset %d went to '%s': %s".formatted(record.offset(), deadLetters, why),
            null);
  }
}

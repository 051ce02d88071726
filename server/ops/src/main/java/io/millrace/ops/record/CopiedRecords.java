package io.millrace.ops.record;

import io.millrace.client.Client;
import io.millrace.client.Topic;
import io.millrace.client.fetch.RecordStream;
import io.millrace.client.record.Format;
import io.millrace.client.record.NewRecord;
import io.millrace.client.record.StoredRecord;
import java.time.Duration;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Sends records to another topic, with their keys, headers and times.
///
/// @param keepsPartitions whether they keep their partition numbers; otherwise they are partitioned
///   by key
/// @param oldTimes checks the times that records keep; null gives them the current time
public record CopiedRecords(
    Client to, String topic, boolean keepsPartitions, @Nullable RetentionWarning oldTimes) {
  /// How often to check for failed sends while the source is idle.
  private static final Duration LOOK = Duration.ofSeconds(1);

  /// Copies the rest of a stream, and returns the number of records copied.
  ///
  /// @param most the maximum number of records
  public long copy(RecordStream records, Predicate<StoredRecord<byte[], byte[]>> filter, long most)
      throws InterruptedException {
    Topic<byte[], byte[]> target = to.topic(topic, Format.bytes(), Format.bytes());
    InFlight inFlight = new InFlight();
    long copied = 0;
    while (copied < most) {
      StoredRecord<byte[], byte[]> record = records.next(to.in(LOOK));
      inFlight.check();
      if (record == null) {
        if (records.isAtEnd()) {
          break;
        }
      } else if (filter.test(record)) {
        copied++;
        if (oldTimes != null) {
          oldTimes.check(record.time());
        }
        inFlight.add(
            target.post(
                new NewRecord<>(
                    record.key(),
                    record.value(),
                    record.headers(),
                    keepsPartitions ? record.partition() : null,
                    oldTimes == null ? null : record.time())),
            stored -> {});
      }
    }
    inFlight.await();
    return copied;
  }
}

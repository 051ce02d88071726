package io.millrace.client;

import io.millrace.client.fetch.RecordStream;
import io.millrace.client.record.StoredRecord;
import io.millrace.host.Deadline;
import io.millrace.host.Host;
import java.time.Duration;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// A stream of records, ordered within each partition. Only one thread may read it, but any thread
/// may close it. An iteration that reaches the end closes it automatically.
public final class Records<K, V> implements Iterable<StoredRecord<K, V>>, AutoCloseable {
  private final Codec<K, V> codec;
  private final RecordStream stream;
  private final Host host;

  Records(Codec<K, V> codec, RecordStream stream, Host host) {
    this.codec = codec;
    this.stream = stream;
    this.host = host;
  }

  /// Waits up to `limit` for the next record. Returns null if none arrives.
  public @Nullable StoredRecord<K, V> next(Duration limit) {
    return next(host.clock().deadlineIn(limit));
  }

  private @Nullable StoredRecord<K, V> next(Deadline deadline) {
    StoredRecord<byte[], byte[]> raw = stream.next(deadline);
    if (raw != null) {
      return codec.decode(raw);
    }
    if (stream.isAtEnd()) {
      close();
    }
    return null;
  }

  @Override
  public Iterator<StoredRecord<K, V>> iterator() {
    return new Iterator<>() {
      private @Nullable StoredRecord<K, V> ahead;

      @Override
      public boolean hasNext() {
        if (ahead == null) {
          ahead = Records.this.next(Deadline.NEVER);
        }
        return ahead != null;
      }

      @Override
      public StoredRecord<K, V> next() {
        if (!hasNext() || ahead == null) {
          throw new NoSuchElementException();
        }
        StoredRecord<K, V> record = ahead;
        ahead = null;
        return record;
      }
    };
  }

  @Override
  public void close() {
    stream.close();
  }
}

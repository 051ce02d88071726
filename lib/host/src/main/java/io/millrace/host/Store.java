package io.millrace.host;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.IntConsumer;

/// An object store, such as a bucket of S3. Keys are relative to the store's address, and consist
/// of letters, digits and `-_./` ([StoreKeys]). A key must not also be a folder of other keys, as
/// `a` is of `a/b`. Safe for use by several tasks at once.
///
/// Every call makes one attempt, and ends when it has made no progress for a timeout. A call that
/// failed may still take effect, even later. The message of an exception is one line for the
/// operator.
public interface Store extends Closeable {
  /// Stores the remaining bytes of `content` whole or not at all, without moving its position.
  void put(String key, ByteBuffer content) throws IOException, InterruptedException;

  /// Reads `length` bytes, or fewer if the object ends before.
  ///
  /// @throws java.nio.file.NoSuchFileException if there is no such key
  ByteBuffer get(String key, long position, int length) throws IOException, InterruptedException;

  /// Lists some of the keys that begin with `prefix`, in no particular order.
  ///
  /// @param token that of the previous page; empty for the first
  Page list(String prefix, String token) throws IOException, InterruptedException;

  /// Deletes up to 1,000 keys. Missing ones are ignored.
  void delete(List<String> keys) throws IOException, InterruptedException;

  /// Like [#put(String, ByteBuffer)], and tells `progress` of the bytes that have left.
  default void put(String key, ByteBuffer content, IntConsumer progress)
      throws IOException, InterruptedException {
    put(key, content);
  }

  /// Like [#get(String, long, int)], and tells `progress` of the bytes that have arrived.
  default ByteBuffer get(String key, long position, int length, IntConsumer progress)
      throws IOException, InterruptedException {
    return get(key, position, length);
  }

  /// The time after which a call without progress fails.
  default Duration timeout() {
    return Duration.ofMinutes(1);
  }

  /// Says that an object is there, but in a storage class from which it cannot be read.
  final class Archived extends IOException {
    private static final long serialVersionUID = 1;

    public Archived(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /// A key, and the size of its object.
  ///
  /// @param mayBeArchived whether reads fail with [Archived], unless the object was restored
  record Entry(String key, long bytes, boolean mayBeArchived) {
    public Entry(String key, long bytes) {
      this(key, bytes, false);
    }
  }

  /// A part of a listing, which may be short or empty.
  ///
  /// @param nextToken empty after the last page
  record Page(List<Entry> entries, String nextToken) {}
}

package io.millrace.client.internal.record;

import io.millrace.protocol.record.RecordCursor;
import org.jspecify.annotations.Nullable;

/// Decides whether a thread may take a large record onto the heap. A broker reads for its console
/// and for HTTP through this client, where a few compressed bytes must not fill its heap. Other
/// programs have none, and read any record.
public interface RecordAdmission {
  /// The admission of the current thread, if it has one.
  ThreadLocal<@Nullable RecordAdmission> CURRENT = new ThreadLocal<>();

  /// The heap that a header takes beside its bytes.
  int HEADER_BYTES = 100;

  /// May wait for memory. Returns why the records are refused; null if they are admitted.
  ///
  /// @param bytes the heap that the records take
  @Nullable String admit(long bytes);

  /// Waits for the memory outside the heap that the decompression of a batch takes. It replaces
  /// that of the previous batch, and 0 releases it.
  default void admitWindow(long bytes) {}

  /// The heap of the record at a cursor.
  static long bytesOf(RecordCursor record) {
    return record.sizeInBytes() + (long) HEADER_BYTES * record.headerCount();
  }

  /// Says that a record is not admitted.
  final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1;

    Refused(String reason) {
      super(reason);
    }
  }

  /// Like [RecordCursor#next], but asks before a record is decompressed. Throws [Refused].
  ///
  /// @param heldBytes of earlier records that the caller still holds
  default boolean next(RecordCursor record, long heldBytes) {
    require(heldBytes + record.nextSize());
    if (!record.next()) {
      return false;
    }
    require(heldBytes + bytesOf(record));
    return true;
  }

  private void require(long bytes) {
    String reason = admit(bytes);
    if (reason != null) {
      throw new Refused(reason);
    }
  }
}

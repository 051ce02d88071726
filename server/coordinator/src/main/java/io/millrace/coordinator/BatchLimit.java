package io.millrace.coordinator;

import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MessageWriter;
import io.millrace.protocol.record.RecordBatches;
import java.util.List;
import java.util.function.IntSupplier;

/// Limits how much a decision may write: its records form one batch, which must fit the internal
/// topic's `max.message.bytes`.
public final class BatchLimit {
  /// An upper bound for a record's size in a batch, excluding its key and value.
  static final int RECORD_OVERHEAD = 40;

  private final IntSupplier maxMessageBytes;

  public BatchLimit(IntSupplier maxMessageBytes) {
    this.maxMessageBytes = maxMessageBytes;
  }

  /// The maximum batch size under the topic's current configuration.
  public int bytes() {
    return maxMessageBytes.getAsInt();
  }

  /// Whether a decision with these records would be accepted. As expensive as serializing them.
  public boolean fits(List<StateRecord> records) {
    return fits(records, 0);
  }

  /// Like [#fits], for records that may later grow by `spareBytes`.
  public boolean fits(List<StateRecord> records, int spareBytes) {
    long size = RecordBatches.HEADER_SIZE + (long) spareBytes;
    MessageWriter writer = new MessageWriter();
    for (StateRecord record : records) {
      ApiMessage value = record.value();
      size += RECORD_OVERHEAD + size(writer, record.key(), RecordBatcher.KEY_VERSION);
      size += value == null ? 0 : size(writer, value, record.valueVersion());
    }
    return size <= bytes();
  }

  private static int size(MessageWriter writer, ApiMessage message, short version) {
    writer.reset();
    writer.writeInt16(version);
    message.write(writer, version);
    return writer.toByteBuffer().remaining();
  }
}

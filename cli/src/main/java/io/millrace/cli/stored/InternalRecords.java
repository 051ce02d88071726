package io.millrace.cli.stored;

import io.millrace.coordinator.RecordSchemas;
import io.millrace.coordinator.group.GroupMachine;
import io.millrace.coordinator.share.ShareStateMachine;
import io.millrace.coordinator.transaction.TransactionMachine;
import io.millrace.metadata.log.RecordFrame;
import io.millrace.protocol.MalformedMessageException;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.UnsupportedVersionException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Formats the records of internal topics as text.
final class InternalRecords {
  private InternalRecords() {}

  /// Empty if the topic is not internal, or the record is of an unknown kind.
  static Optional<String> text(String topic, @Nullable ByteBuffer key, @Nullable ByteBuffer value) {
    try {
      return switch (topic) {
        case "__consumer_offsets" -> text(GroupMachine.SCHEMAS, key, value);
        case "__transaction_state" -> text(TransactionMachine.SCHEMAS, key, value);
        case "__share_group_state" -> text(ShareStateMachine.SCHEMAS, key, value);
        case "__cluster_metadata" ->
            Optional.ofNullable(value)
                .map(frame -> RecordFrame.unframe(frame.duplicate()).toString());
        default -> Optional.empty();
      };
    } catch (UnsupportedVersionException | MalformedMessageException e) {
      return Optional.empty();
    }
  }

  private static Optional<String> text(
      RecordSchemas schemas, @Nullable ByteBuffer key, @Nullable ByteBuffer value) {
    if (key == null || key.remaining() < Short.BYTES) {
      return Optional.empty();
    }
    short type = key.getShort(key.position());
    String text = schemas.readKey(type, after(key)).toString();
    if (value == null || value.remaining() < Short.BYTES) {
      return Optional.of(text + " is gone");
    }
    short version = value.getShort(value.position());
    return Optional.of(text + " = " + schemas.readValue(type, version, after(value)));
  }

  private static MessageReader after(ByteBuffer bytes) {
    return new MessageReader(
        bytes.slice(bytes.position() + Short.BYTES, bytes.remaining() - Short.BYTES));
  }
}

package io.millrace.metadata.log;

import io.millrace.metadata.record.MetadataRecord;
import io.millrace.protocol.MalformedMessageException;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.MessageWriter;
import java.nio.ByteBuffer;

/// The frame of a metadata record in the value of a log record, as in Kafka: frame version, record
/// type and record version, each as an unsigned varint, then the record.
public final class RecordFrame {
  private static final int FRAME_VERSION = 1;

  private RecordFrame() {}

  /// Frames a record in its highest version.
  public static ByteBuffer frame(MetadataRecord record) {
    short version = MetadataRecord.highestVersion(record.apiKey());
    MessageWriter writer = new MessageWriter();
    writer.writeUnsignedVarint(FRAME_VERSION);
    writer.writeUnsignedVarint(record.apiKey());
    writer.writeUnsignedVarint(version);
    record.write(writer, version);
    return writer.toByteBuffer();
  }

  /// Reads the record in a frame. Throws [MalformedMessageException] or
  /// `UnsupportedVersionException` if that is not possible.
  public static MetadataRecord unframe(ByteBuffer frame) {
    MessageReader reader = new MessageReader(frame);
    int frameVersion = reader.readUnsignedVarint();
    if (frameVersion != FRAME_VERSION) {
      throw new MalformedMessageException(
          "a metadata record in a frame of version " + frameVersion);
    }
    int kind = reader.readUnsignedVarint();
    int version = reader.readUnsignedVarint();
    MetadataRecord record = MetadataRecord.read((short) kind, (short) version, reader);
    if (reader.remaining() > 0) {
      throw new MalformedMessageException(
          reader.remaining() + " bytes after a metadata record of kind " + kind);
    }
    return record;
  }
}

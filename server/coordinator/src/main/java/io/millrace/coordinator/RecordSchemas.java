package io.millrace.coordinator;

import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MessageReader;

/// Deserializes the keys and values of one internal topic.
public interface RecordSchemas {
  /// Throws [io.millrace.protocol.UnsupportedVersionException] for a type that is not known.
  ApiMessage readKey(short type, MessageReader reader);

  /// Throws [io.millrace.protocol.UnsupportedVersionException] for a version that is not known.
  ApiMessage readValue(short type, short version, MessageReader reader);
}

package io.millrace.protocol;

import java.io.Closeable;
import java.util.function.UnaryOperator;

/// A message generated from one of the protocol's schemas.
///
/// Messages are immutable. Lists passed to a builder are copied. A message that was read owns its
/// lists, but its buffers are slices of the source bytes, which must not change while the message
/// is in use. Every class has a `read(MessageReader, short version)`. It throws
/// [MalformedMessageException] for invalid bytes, and [UnsupportedVersionException] for an unknown
/// version.
public interface ApiMessage extends Closeable {
  /// The key of the API, or of the kind of record, that this message belongs to; -1 if there is
  /// none.
  short apiKey();

  /// Writes this message in `version`. Throws [UnsupportedVersionException] if the version is
  /// unknown, or if it has no field for a value that must not be left out.
  void write(MessageWriter writer, short version);

  /// Returns a request or response with the value of each `topicId` field replaced. It takes over
  /// the record batches.
  default ApiMessage withTopicIds(UnaryOperator<Uuid> change) {
    return this;
  }

  /// Closes the record batches in this message, if its schema has any. The sending connection owns
  /// a message, and closes it whether it was sent or not.
  @Override
  default void close() {}
}

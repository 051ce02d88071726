package io.millrace.listeners.net;

import io.millrace.protocol.message.ApiKey;
import java.nio.ByteBuffer;

/// The slot of a response on its connection: the request that it belongs to, and its format.
/// Created when the request arrives, and dropped when the response is sent.
record ResponseSlot(int correlationId, short headerVersion, short version) {
  private static final int CORRELATION_ID_POSITION = 4;

  /// @param frame the request
  static ResponseSlot of(ByteBuffer frame, ApiKey api, short version) {
    return new ResponseSlot(
        frame.getInt(CORRELATION_ID_POSITION), api.responseHeaderVersion(version), version);
  }
}

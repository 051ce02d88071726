package io.millrace.connection;

import io.millrace.host.Deadline;
import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.MalformedMessageException;
import io.millrace.protocol.MessageReader;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.ResponseHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;

/// The response to a request that was sent on an [ApiConnection]. One task may wait for it.
public final class PendingResponse {
  private static final int CORRELATION_ID_SIZE = 4;

  /// No request has this correlation id before its connection has sent four billion others.
  static final int ANY_REQUEST = -1;

  private final ApiConnection connection;
  final ApiKey api;
  private final short version;
  private final int correlationId;

  /// A condition of the connection's lock, which guards the next fields. Signalled when the
  /// response was read, when its task has to read, and when the connection is closed.
  final Condition changed;

  Deadline deadline;

  /// In a stream or download: the reads of the connection when the deadline was set. Otherwise -1.
  long reads = -1;

  boolean isAwaited;
  @Nullable ByteBuffer frame;

  PendingResponse(
      ApiConnection connection,
      ApiKey api,
      short version,
      int correlationId,
      Deadline deadline,
      Condition changed) {
    this.connection = connection;
    this.api = api;
    this.version = version;
    this.correlationId = correlationId;
    this.deadline = deadline;
    this.changed = changed;
  }

  /// Waits for the response. Its buffers belong to the caller, unless the connection reuses its
  /// own.
  ///
  /// Throws `SocketTimeoutException` once a deadline has passed, `EOFException` if the node closes
  /// the connection, and other `IOException`s for failures of the network or a malformed response.
  public ApiMessage await() throws IOException {
    ByteBuffer received = connection.awaitFrame(this);
    try {
      short written = versionOf(received);
      // The metadata of a large cluster may have millions of elements. Each takes at least one
      // byte.
      MessageReader reader = new MessageReader(received, received.remaining());
      ResponseHeader header = ResponseHeader.read(reader, api.responseHeaderVersion(version));
      if (header.correlationId() == correlationId || correlationId == ANY_REQUEST) {
        return api.readResponse(reader, written);
      }
      throw connection.end(
          new IOException(
              "%s responded with correlation id %d instead of %d"
                  .formatted(connection.remote(), header.correlationId(), correlationId)));
    } catch (MalformedMessageException e) {
      throw connection.end(
          new IOException(
              "the response of " + connection.remote() + " to " + api + " is malformed", e));
    }
  }

  /// The version of the response, which is that of the request. The exception is a node that does
  /// not know the version of an ApiVersions request: it responds in version 0 (KIP-511).
  private short versionOf(ByteBuffer response) {
    boolean isRefusal =
        api == ApiKey.API_VERSIONS
            && response.remaining() > CORRELATION_ID_SIZE + 1
            && response.getShort(CORRELATION_ID_SIZE) == ErrorCode.UNSUPPORTED_VERSION.code();
    return isRefusal ? 0 : version;
  }
}

package io.millrace.listeners.net;

import io.millrace.protocol.message.ApiKey;
import java.nio.ByteBuffer;
import java.util.Set;

/// The requests to a controller that a node needs for its own work.
public final class UrgentApis {
  /// The question for the committed offset is among them because it is brief, and has no time for a
  /// handshake.
  public static final Set<ApiKey> ALL =
      Set.of(
          ApiKey.QUORUM_MESSAGE,
          ApiKey.BROKER_HEARTBEAT,
          ApiKey.BROKER_REGISTRATION,
          ApiKey.CONTROLLER_REGISTRATION,
          ApiKey.ALTER_PARTITION,
          ApiKey.FOLLOW_METADATA,
          ApiKey.ASSIGN_REPLICAS_TO_DIRS,
          ApiKey.ALLOCATE_PRODUCER_IDS);

  private static final Set<ApiKey> HANDSHAKE =
      Set.of(ApiKey.API_VERSIONS, ApiKey.SASL_HANDSHAKE, ApiKey.SASL_AUTHENTICATE);

  private UrgentApis() {}

  static boolean isUrgent(ByteBuffer frame) {
    return isAmong(ALL, frame);
  }

  /// Whether a request does not tell yet what its connection is for.
  static boolean isHandshake(ByteBuffer frame) {
    return isAmong(HANDSHAKE, frame);
  }

  private static boolean isAmong(Set<ApiKey> apis, ByteBuffer frame) {
    return frame.remaining() >= Short.BYTES
        && apis.stream().anyMatch(api -> api.id() == frame.getShort(frame.position()));
  }
}

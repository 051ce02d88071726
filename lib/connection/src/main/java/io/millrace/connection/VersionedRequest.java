package io.millrace.connection;

import io.millrace.protocol.ApiMessage;
import io.millrace.protocol.message.ApiKey;
import java.util.function.IntFunction;

/// A request whose content may depend on the version that a node supports.
///
/// @param newest the newest version that the caller knows
/// @param body builds the request for a version
public record VersionedRequest(ApiKey api, int newest, IntFunction<ApiMessage> body) {
  /// A request that is the same in all versions.
  public static VersionedRequest of(ApiKey api, int newest, ApiMessage request) {
    return new VersionedRequest(api, newest, version -> request);
  }
}

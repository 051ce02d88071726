package io.millrace.broker.config;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;

/// Limits of fetches.
///
/// @param maxBytes `fetch.max.bytes`: the maximum size of a fetch response
/// @param maxSessions `max.incremental.fetch.session.cache.slots`
public record FetchLimits(int maxBytes, int maxSessions) {
  static FetchLimits of(ServerProperties properties) {
    Config config = properties.config();
    return new FetchLimits(
        config.get(BrokerKeys.FETCH_MAX_BYTES),
        config.get(BrokerKeys.MAX_INCREMENTAL_FETCH_SESSION_CACHE_SLOTS));
  }
}

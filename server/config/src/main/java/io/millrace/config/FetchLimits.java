package io.millrace.config;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import java.time.Duration;

/// Limits of fetches.
///
/// @param maxBytes `fetch.max.bytes`: the maximum size of a fetch response
/// @param maxSessions `max.incremental.fetch.session.cache.slots`
/// @param storeTimeout `remote.list.offsets.request.timeout.ms`
/// @param storeCacheBytes `remote.log.cache.bytes`
public record FetchLimits(
    int maxBytes, int maxSessions, Duration storeTimeout, long storeCacheBytes) {
  private static final long USUAL_CACHE_BYTES = 512 << 20;

  static FetchLimits of(ServerProperties properties, Machine machine) {
    Config config = properties.config();
    return new FetchLimits(
        config.get(BrokerKeys.FETCH_MAX_BYTES),
        config.get(BrokerKeys.MAX_INCREMENTAL_FETCH_SESSION_CACHE_SLOTS),
        config.get(BrokerKeys.REMOTE_LIST_OFFSETS_REQUEST_TIMEOUT_MS),
        config
            .find(BrokerKeys.REMOTE_LOG_CACHE_BYTES)
            .orElse(Math.min(USUAL_CACHE_BYTES, machine.heapBytes() / 8)));
  }
}

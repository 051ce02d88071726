package io.millrace.coordinator.transaction;

import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.config.Config;
import java.time.Duration;

/// The transaction settings.
///
/// @param maxTimeoutMs the maximum timeout that a producer may request
/// @param idExpirationMs how long an id without a transaction is kept
/// @param expirationInterval how often to check for expired ids
public record TransactionSettings(
    int maxTimeoutMs, long idExpirationMs, Duration expirationInterval) {
  public static TransactionSettings of(Config config) {
    return new TransactionSettings(
        (int) config.get(BrokerKeys.TRANSACTION_MAX_TIMEOUT_MS).toMillis(),
        config.get(BrokerKeys.TRANSACTIONAL_ID_EXPIRATION_MS).toMillis(),
        config.get(BrokerKeys.TRANSACTION_REMOVE_EXPIRED_TRANSACTION_CLEANUP_INTERVAL_MS));
  }
}

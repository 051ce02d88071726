package io.millrace.queue.window;

import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.GroupKeys;
import java.time.Duration;
import java.util.Locale;

/// The settings of a share group that partition leaders apply.
///
/// @param offsetReset `share.auto.offset.reset`, in lower case
public record QueuePolicy(
    String offsetReset,
    Selection selection,
    Locks locks,
    Retries retries,
    Limits limits,
    DeadLetterTopic deadLetters) {

  /// How records are read. It is fixed for the life of a [Window], whose contents depend on it.
  public record Selection(
      boolean readsCommitted, boolean ordersByKey, boolean honorsDeliveryTimes) {}

  public record Locks(Duration duration, boolean areRenewable) {}

  /// When and how often a record is delivered again.
  public record Retries(int deliveryLimit, long backoffMs, long maxBackoffMs) {
    /// The part of a delay that may be added at random, so that retries spread out.
    private static final double JITTER = 0.2;

    /// The delay after a delivery has failed.
    ///
    /// @param random from 0 up to 1
    long delayMs(int deliveryCount, double random) {
      double nominal =
          Math.min(
              Math.scalb((double) backoffMs, Math.min(deliveryCount - 1, Long.SIZE)),
              (double) Math.max(backoffMs, maxBackoffMs));
      return (long) (nominal * (1 + JITTER * random));
    }

    /// The number of failed deliveries from which a record may be the one that kills its consumers.
    ///
    /// @param wasReleased whether the consumer has survived the last one. Only then does a limit of
    ///   2 repeat a whole delivery, as Kafka always does
    int suspicionCount(boolean wasReleased) {
      return deliveryLimit <= 2 && !wasReleased ? 1 : Math.max(2, Math.ceilDiv(deliveryLimit, 2));
    }
  }

  /// How many unfinished records a share partition may have.
  ///
  /// @param isByDistance whether `locks` limits the distance from the oldest unfinished record
  public record Limits(boolean isByDistance, int locks, int records, long bytes, int scheduled) {}

  /// Where dead letters go.
  ///
  /// @param name empty if dead records are skipped
  public record DeadLetterTopic(String name, boolean copiesRecords) {
    public boolean isSet() {
      return !name.isEmpty();
    }
  }

  /// Reads the effective settings of a group.
  public static QueuePolicy of(Config group) {
    boolean ordersByKey = group.get(GroupKeys.SHARE_ORDER).equals("key");
    long backoffMs = group.get(GroupKeys.SHARE_RETRY_BACKOFF_MS);
    return new QueuePolicy(
        group.get(GroupKeys.SHARE_AUTO_OFFSET_RESET).toLowerCase(Locale.ROOT),
        new Selection(
            group.get(GroupKeys.SHARE_ISOLATION_LEVEL).equals("read_committed"),
            ordersByKey,
            group.get(GroupKeys.SHARE_DELIVER_AT_ENABLE)),
        new Locks(
            group.get(GroupKeys.SHARE_RECORD_LOCK_DURATION_MS),
            group.get(GroupKeys.SHARE_RENEW_ACKNOWLEDGE_ENABLE)),
        new Retries(
            group.get(GroupKeys.SHARE_DELIVERY_COUNT_LIMIT),
            backoffMs,
            group.get(GroupKeys.SHARE_RETRY_BACKOFF_MAX_MS)),
        new Limits(
            group.get(GroupKeys.SHARE_WINDOW).equals("distance") && !ordersByKey && backoffMs == 0,
            group.get(GroupKeys.SHARE_PARTITION_MAX_RECORD_LOCKS),
            group.get(GroupKeys.SHARE_PARTITION_MAX_UNFINISHED_RECORDS),
            group.get(GroupKeys.SHARE_PARTITION_MAX_UNFINISHED_BYTES),
            group.get(GroupKeys.SHARE_PARTITION_MAX_SCHEDULED_RECORDS)),
        new DeadLetterTopic(
            group.get(GroupKeys.ERRORS_DEADLETTERQUEUE_TOPIC_NAME),
            group.get(GroupKeys.ERRORS_DEADLETTERQUEUE_COPY_RECORD_ENABLE)));
  }
}

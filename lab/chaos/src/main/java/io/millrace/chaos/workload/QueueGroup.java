package io.millrace.chaos.workload;

import io.millrace.checker.queue.Message;
import io.millrace.checker.queue.QueueHistory;
import io.millrace.checker.queue.QueueRules;
import io.millrace.checker.queue.QueueRules.Order;
import io.millrace.checker.queue.Span;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/// A share group that consumes the topic of [Queues], with its history.
///
/// @param skewMs how far the clock of a node may be from the true time
record QueueGroup(String name, QueueRules rules, QueueHistory history, long skewMs) {
  private static final int DELIVERY_LIMIT = 3;
  private static final Duration LOCK = Duration.ofSeconds(6);

  static QueueGroup of(String name, Order order, long backoffMs, long skewMs) {
    QueueRules rules = new QueueRules(order, DELIVERY_LIMIT, LOCK, backoffMs, 2 * backoffMs, true);
    QueueHistory history = new QueueHistory(rules);
    // On a busy machine, leaders change even without a fault.
    history.faultsBegin(Long.MIN_VALUE);
    return new QueueGroup(name, rules, history, skewMs);
  }

  String deadLetterTopic() {
    return "dlq." + name;
  }

  Map<String, String> settings() {
    return Map.of(
        "share.auto.offset.reset", "earliest",
        "share.heartbeat.interval.ms", "1000",
        "share.session.timeout.ms", "6000",
        "share.order", rules.order() == Order.NONE ? "none" : "key",
        "share.delivery.count.limit", Integer.toString(rules.deliveryLimit()),
        "share.record.lock.duration.ms", Long.toString(rules.lock().toMillis()),
        "share.retry.backoff.ms", Long.toString(rules.backoffMs()),
        "share.retry.backoff.max.ms", Long.toString(rules.maxBackoffMs()),
        "errors.deadletterqueue.topic.name", deadLetterTopic());
  }

  /// The span of a request that ends now. The nodes run on this machine, and so share its clock.
  Span since(long startNs, long startMs) {
    return new Span(
        startNs, System.nanoTime(), startMs - skewMs, System.currentTimeMillis() + skewMs);
  }

  static Message message(ConsumerRecord<byte[], byte[]> record) {
    Map<String, String> headers = new HashMap<>();
    record
        .headers()
        .forEach(header -> headers.put(header.key(), String.valueOf(text(header.value()))));
    return new Message(text(record.key()), text(record.value()), headers);
  }

  private static @Nullable String text(byte @Nullable [] bytes) {
    return bytes == null ? null : new String(bytes, StandardCharsets.UTF_8);
  }
}

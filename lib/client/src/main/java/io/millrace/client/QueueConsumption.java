package io.millrace.client;

import io.millrace.client.error.ClientException;
import io.millrace.client.internal.Durations;
import io.millrace.client.internal.queue.QueueSettings;
import io.millrace.client.internal.queue.QueueWork;
import java.time.Duration;
import java.util.function.Predicate;

/// Configures and starts a member of a share group (KIP-932). Members with the same group id share
/// the records of their topics, however few partitions there are.
///
/// A handler that returns accepts its record. A handler that throws releases it, and the cluster
/// delivers it again. Order, backoff, the delivery limit, dead letters and the start offset are
/// settings of the group. **A new group starts at the end of its topics**, unless its
/// `share.auto.offset.reset` says otherwise.
///
/// ```java
/// try (Subscription mailing =
///     mails.queue("mailing").concurrency(100).start(mail -> send(mail.value()))) {
///   mailing.join();
/// }
/// ```
public final class QueueConsumption<K, V> {
  private final SubscriptionContext client;
  private final Sources<K, V> sources;
  private final String groupId;
  private int concurrency = 1;
  private long limit = Long.MAX_VALUE;
  private Duration handOver = Duration.ofMinutes(1);
  private Predicate<Throwable> isFinal = failure -> false;

  QueueConsumption(SubscriptionContext client, Sources<K, V> sources, String groupId) {
    if (groupId.isEmpty()) {
      throw new IllegalArgumentException("the id of a share group must not be empty");
    }
    this.client = client;
    this.sources = sources;
    this.groupId = groupId;
  }

  /// Sets the maximum number of concurrent handler calls; the default is one. Handlers run on
  /// virtual threads, so thousands are fine. The member acquires that many records, and further
  /// ones only if it expects to start them within 20 ms.
  public QueueConsumption<K, V> concurrency(int most) {
    if (most < 1) {
      throw new IllegalArgumentException("concurrency " + most + " is below 1");
    }
    concurrency = most;
    return this;
  }

  /// Rejects the records whose handler fails in this way, for example `e -> e instanceof
  /// ValidationException`. They are not delivered again, but go to the group's dead-letter topic,
  /// if it has one. If called several times, a failure has to match only one predicate.
  public QueueConsumption<K, V> rejectIf(Predicate<Throwable> failure) {
    isFinal = isFinal.or(failure);
    return this;
  }

  /// Acquires no more records than this many handler calls need. The member then stays idle until
  /// it is closed.
  public QueueConsumption<K, V> limit(long calls) {
    if (calls < 0) {
      throw new IllegalArgumentException("limit " + calls + " is below 0");
    }
    limit = calls;
    return this;
  }

  /// Sets how long closing waits for the handlers of the acquired records; the default is one
  /// minute. The cluster delivers unfinished records again.
  public QueueConsumption<K, V> handOver(Duration time) {
    handOver = Durations.bounded(time);
    return this;
  }

  /// Joins the group and starts passing records to `handler`. [Delivery#attempt] returns a record's
  /// delivery count there.
  ///
  /// @throws ClientException.Refused if the cluster has no share groups
  public Subscription start(Consumption.RecordHandler<K, V> handler) {
    Subscription subscription = new Subscription(client.cluster(), groupId);
    QueueWork work =
        new QueueWork(
            client.cluster(),
            new QueueSettings(
                groupId,
                sources.names(),
                concurrency,
                limit,
                client.settings().bufferBytes(),
                handOver,
                isFinal),
            record -> handler.handle(sources.decode(record)),
            reason -> subscription.failed(null, reason));
    subscription.begin(work);
    client.register().accept(subscription);
    work.start();
    return subscription;
  }
}

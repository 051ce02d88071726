package io.millrace.client.internal.queue;

import io.millrace.client.cluster.Cluster;
import io.millrace.client.error.ClientException;
import io.millrace.client.internal.observe.RetryTracker;
import io.millrace.client.observe.ClientEvent;
import io.millrace.client.observe.Metric;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Sends the requests of one [Lane], and passes their results on.
final class LaneTask {
  /// The member that the lane belongs to.
  interface Owner {
    /// Records may wait for a handler.
    void acquired();

    void failed(ClientException reason);
  }

  /// A partition whose last fetch has failed.
  private record Trouble(RetryTracker tracker, int failures) {}

  private final Cluster cluster;
  private final QueueSettings settings;
  private final Dispatcher dispatcher;
  private final Lane lane;
  private final Owner owner;
  private final ShareSession session;
  private final RetryTracker trouble;
  private final SortedMap<QueuePartition, Trouble> troubles = new TreeMap<>();
  private int failures;
  private volatile boolean isAborted;

  LaneTask(
      Cluster cluster,
      QueueSettings settings,
      String memberId,
      Dispatcher dispatcher,
      Lane lane,
      Owner owner) {
    this.cluster = cluster;
    this.settings = settings;
    this.dispatcher = dispatcher;
    this.lane = lane;
    this.owner = owner;
    this.session = new ShareSession(cluster, settings, memberId);
    this.trouble =
        cluster.observation().retryTracker(settings.subject() + ", node " + lane.node.id());
  }

  void run() throws InterruptedException {
    try {
      while (!isAborted) {
        Exchange next = dispatcher.awaitExchange(lane, session.isOpen());
        if (next == null) {
          break;
        } else if (next.isClosing()) {
          session.close(next.node());
        } else {
          exchange(next);
        }
        reportLosses();
      }
    } finally {
      session.reset();
      dispatcher.giveUp(lane, "the subscription was closed before the broker responded");
      reportLosses();
    }
  }

  /// Ends the task without waiting for the broker.
  void abort() {
    isAborted = true;
    session.disconnect();
  }

  private void exchange(Exchange exchange) {
    SessionResponse response;
    try {
      response = session.send(exchange);
    } catch (IOException e) {
      session.reset();
      dispatcher.fail(
          lane, exchange, String.valueOf(e.getMessage()), true, cluster.pause(failures++));
      cluster.metadata().refresh();
      trouble.retry(e);
      return;
    }
    cluster.observation().metrics().add(Metric.THROTTLE_MILLIS, response.throttleMs());
    Refusal error = response.error();
    if (!error.isError()) {
      trouble.end();
      take(exchange, response);
      return;
    }
    if (error.isFatal()) {
      owner.failed(error.toException("consuming in " + settings.subject()));
    } else {
      trouble.retry(error.describe(), null);
    }
    dispatcher.fail(lane, exchange, error.describe(), false, cluster.pause(failures++));
    if (error.isFatal()) {
      dispatcher.giveUp(lane, error.describe());
    }
  }

  private void take(Exchange exchange, SessionResponse response) {
    List<Held> acquired = new ArrayList<>();
    SortedSet<QueuePartition> healthy = new TreeSet<>(troubles.keySet());
    healthy.retainAll(exchange.partitions());
    for (SessionResponse.Part part : response.parts()) {
      Refusal error = part.fetched().isError() ? part.fetched() : part.acknowledged();
      if (part.fetched().isError() || error.isMoved() || error.isFatal()) {
        healthy.remove(part.partition());
        refused(part, error);
      }
      if (!part.fetched().isError() && !part.acquired().isEmpty()) {
        acquired.addAll(read(part));
      }
    }
    healthy.forEach(partition -> Objects.requireNonNull(troubles.remove(partition)).tracker.end());
    boolean retries =
        dispatcher.complete(lane, exchange, response, acquired, cluster.pause(failures));
    failures = retries ? failures + 1 : 0;
    if (retries) {
      cluster.observation().metrics().add(Metric.RETRIES, 1);
      cluster
          .observation()
          .events()
          .reportQuietly(
              ClientEvent.Kind.RETRYING, settings.subject(), "retrying acknowledgements", null);
    }
    owner.acquired();
  }

  private List<Held> read(SessionResponse.Part part) {
    cluster.observation().metrics().add(Metric.BYTES_FETCHED, part.batches().remaining());
    try {
      AcquiredReader.Result result =
          AcquiredReader.read(part.partition(), part.batches(), part.acquired());
      if (result.damage() != null) {
        report(
            ClientEvent.Kind.HANDLER_FAILED,
            part.partition(),
            result.damage() + ". They are released, and the group's delivery limit applies");
      }
      return result.held();
    } catch (ClientException e) {
      owner.failed(e);
      return List.of();
    }
  }

  private void refused(SessionResponse.Part part, Refusal error) {
    QueuePartition partition = part.partition();
    if (error.isFatal()) {
      owner.failed(
          error.toException("consuming " + partition.name() + " in " + settings.subject()));
      return;
    }
    Trouble before = troubles.get(partition);
    if (before == null) {
      before = new Trouble(cluster.observation().retryTracker(settings.subject(partition)), 0);
    }
    troubles.put(partition, new Trouble(before.tracker, before.failures + 1));
    before.tracker.retry(error.describe(), null);
    dispatcher.rest(lane, partition, cluster.pause(before.failures));
    if (error.isMoved() && part.leader() >= 0) {
      cluster
          .metadata()
          .note(partition.name(), partition.topicId(), part.leader(), part.leaderEpoch());
    }
    cluster.metadata().refresh();
  }

  private void reportLosses() {
    dispatcher.takeLosses(lane).forEach(loss -> report(loss.kind(), loss.partition(), loss.text()));
  }

  private void report(ClientEvent.Kind kind, QueuePartition partition, String text) {
    cluster.observation().events().report(kind, settings.subject(partition), text, null);
  }
}

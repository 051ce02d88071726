package io.millrace.checker.queue;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/// What the clients of one share group with one topic did and saw, in any order. Thread-safe until
/// it is checked.
public final class QueueHistory {
  final QueueRules rules;

  /// The acknowledged records, with their partitions.
  final List<Map.Entry<Integer, Message>> produced = new ArrayList<>();

  /// The last time at which each share session was certainly open.
  final Map<Integer, Long> openUntilNanos = new HashMap<>();

  /// The final lag by partition.
  final Map<Integer, Long> lags = new TreeMap<>();

  int unansweredFetches;
  long firstFaultMs = Long.MAX_VALUE;

  private final Map<Place, Life> lives = new TreeMap<>();

  public QueueHistory(QueueRules rules) {
    this.rules = rules;
  }

  private Life life(Place place) {
    return lives.computeIfAbsent(place, _ -> new Life(place, rules));
  }

  /// In the order of their places.
  Collection<Life> lives() {
    return lives.values();
  }

  /// Records a record that was acknowledged, or whose transaction was committed.
  public synchronized void produced(int partition, Message message) {
    produced.add(Map.entry(partition, message));
  }

  public synchronized void delivered(Delivery delivery) {
    life(delivery.place()).deliveries.add(delivery);
  }

  /// Records a fetch that is about to be sent. Unless [#fetchAnswered] follows, it may have
  /// acquired records. This matters only in a group without a dead-letter topic.
  public synchronized void fetching() {
    unansweredFetches++;
  }

  public synchronized void fetchAnswered() {
    unansweredFetches--;
  }

  /// Records that a share session has accepted a request that was sent at this time.
  public synchronized void sessionOpen(int session, long nanos) {
    openUntilNanos.merge(session, nanos, Math::max);
  }

  /// Records an acknowledgement that is about to be sent.
  public synchronized void acknowledging(Delivery delivery, Verdict verdict, Request request) {
    life(delivery.place()).acknowledgements.add(new Acknowledgement(delivery, verdict, request));
  }

  /// Records a redrive, unless its response says that the record is not redriven.
  public synchronized void redriven(Place place, Request request) {
    life(place).redrives.add(request);
  }

  /// Records that leaders may change or requests may be lost from now on.
  ///
  /// @param clockMs the lowest time that a broker's clock shows from now on
  public synchronized void faultsBegin(long clockMs) {
    firstFaultMs = Math.min(firstFaultMs, clockMs);
  }

  /// Records a record of the final read of the topic, which has the group's isolation level.
  public synchronized void stored(Place place, Message message) {
    life(place).message = message;
  }

  /// Records a record of the final read of the dead-letter topic.
  public synchronized void deadLetter(Message letter, long timestampMs) {
    DeadLetter parsed = DeadLetter.of(letter, timestampMs);
    life(parsed.place()).letters.add(parsed);
  }

  /// Records the lag after the group has had time to finish everything.
  public synchronized void finalLag(int partition, long lag) {
    lags.put(partition, lag);
  }

  /// The number of deliveries and acknowledgements.
  public synchronized int operations() {
    return sum(life -> life.deliveries.size() + life.acknowledgements.size());
  }

  private int sum(ToIntFunction<Life> count) {
    return lives.values().stream().mapToInt(count).sum();
  }

  /// Says how much has happened.
  public synchronized String summary() {
    return "%d records, %d deliveries (%d by deposed leaders of finished records), %d acknowledgements (%d failed), %d dead letters, %d redrives"
        .formatted(
            sum(life -> life.message == null ? 0 : 1),
            sum(life -> life.deliveries.size()),
            sum(QueueHistory::staleDeliveries),
            sum(life -> life.acknowledgements.size()),
            sum(
                life ->
                    (int)
                        life.acknowledgements.stream()
                            .filter(each -> !each.request().hasSucceeded())
                            .count()),
            sum(life -> life.letters.size()),
            sum(life -> life.redrives.size()));
  }

  private static int staleDeliveries(Life life) {
    long finishedNanos =
        life.stored().stream()
            .filter(each -> each.finishes(life.rules) && life.redrives.isEmpty())
            .mapToLong(each -> each.request().endNanos())
            .min()
            .orElse(Long.MAX_VALUE);
    return (int)
        life.deliveries.stream().filter(each -> each.fetch().startNanos() > finishedNanos).count();
  }
}

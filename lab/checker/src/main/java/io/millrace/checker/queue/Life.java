package io.millrace.checker.queue;

import io.millrace.checker.Anomaly;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Everything that a history says about one offset.
final class Life {
  final Place place;
  final QueueRules rules;
  final List<Delivery> deliveries = new ArrayList<>();
  final List<Acknowledgement> acknowledgements = new ArrayList<>();
  final List<Request> redrives = new ArrayList<>();
  final List<DeadLetter> letters = new ArrayList<>();

  /// Null if the final read has found no record for the group here.
  @Nullable Message message;

  Life(Place place, QueueRules rules) {
    this.place = place;
    this.rules = rules;
  }

  /// The acknowledgements that are certainly stored.
  List<Acknowledgement> stored() {
    return acknowledgements.stream().filter(Acknowledgement::isStored).toList();
  }

  /// Whether a member has sent this verdict, successfully or not.
  boolean wasSent(Verdict verdict) {
    return acknowledgements.stream().anyMatch(each -> each.verdict() == verdict);
  }

  /// Whether the record may have reached the delivery limit. A fetch whose response is lost makes a
  /// delivery that no client sees.
  boolean mayBeExhausted(int unansweredFetches) {
    return rules.hasDeadLetters()
        ? letters.stream().anyMatch(letter -> !letter.isRejected())
        : deliveries.size() + unansweredFetches >= rules.deliveryLimit();
  }

  /// Whether a broker has certainly made a delivery in knowledge of a stored acknowledgement, and
  /// no redrive can have come in between.
  ///
  /// Time alone does not show that, because a deposed leader delivers from an outdated state. But a
  /// leader loads the state before it delivers, and that fences the writes of all earlier leaders.
  boolean follows(Delivery later, Acknowledgement earlier) {
    Delivery before = earlier.delivery();
    long endNanos = later.fetch().endNanos();
    boolean isInformed =
        later.hasLaterLeader(before)
            || (later.hasSameLeader(before)
                && later.fetch().startNanos() > before.fetch().endNanos())
            || stored().stream().anyMatch(each -> each.delivery().equals(later));
    return isInformed
        && endNanos > earlier.request().startNanos()
        && redrives.stream()
            .noneMatch(
                each ->
                    each.startNanos() <= endNanos
                        && each.endNanos() >= earlier.request().startNanos());
  }

  /// An anomaly of this record, with its whole story.
  Anomaly anomaly(Anomaly.Kind kind, String explanation) {
    List<Map.Entry<Long, String>> lines = new ArrayList<>();
    deliveries.forEach(each -> lines.add(Map.entry(each.fetch().endNanos(), each.toString())));
    acknowledgements.forEach(
        each -> lines.add(Map.entry(each.request().startNanos(), each.toString())));
    redrives.forEach(each -> lines.add(Map.entry(each.startNanos(), each + ": redrive")));
    letters.forEach(each -> lines.add(Map.entry(Long.MAX_VALUE, each.toString())));
    lines.sort(Map.Entry.comparingByKey());
    StringBuilder text = new StringBuilder(explanation);
    lines.forEach(line -> text.append("\n    ").append(line.getValue()));
    return new Anomaly(
        kind, place.partition(), List.of(place.offset()), List.of(), text.toString());
  }
}

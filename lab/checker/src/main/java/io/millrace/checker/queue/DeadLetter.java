package io.millrace.checker.queue;

import java.util.Map;
import java.util.TreeMap;

/// A record of the dead-letter topic.
///
/// @param copy its content without the headers that the broker has added
/// @param isRejected whether a member has rejected the record, as opposed to the delivery limit
/// @param writtenMs its timestamp
record DeadLetter(
    Place place, Message copy, boolean isRejected, int deliveryCount, long writtenMs) {
  private static final String KAFKA_PREFIX = "__dlq.errors.";
  private static final String OWN_PREFIX = "millrace.dlq.";

  /// @throws IllegalArgumentException if a header that names the record is missing
  static DeadLetter of(Message letter, long writtenMs) {
    Map<String, String> headers = new TreeMap<>();
    letter
        .headers()
        .forEach(
            (name, value) -> {
              if (name.equals(OWN_PREFIX + "deliver.at")) {
                headers.put(Message.DELIVER_AT, value);
              } else if (!name.startsWith(KAFKA_PREFIX) && !name.startsWith(OWN_PREFIX)) {
                headers.put(name, value);
              }
            });
    return new DeadLetter(
        new Place(
            Integer.parseInt(header(letter, KAFKA_PREFIX + "partition")),
            Long.parseLong(header(letter, KAFKA_PREFIX + "offset"))),
        new Message(letter.key(), letter.value(), headers),
        header(letter, OWN_PREFIX + "reason").equals("rejected"),
        Integer.parseInt(header(letter, KAFKA_PREFIX + "delivery.count")),
        writtenMs);
  }

  private static String header(Message letter, String name) {
    String value = letter.headers().get(name);
    if (value == null) {
      throw new IllegalArgumentException("a dead letter lacks the header " + name + ": " + letter);
    }
    return value;
  }

  @Override
  public String toString() {
    return "dead letter at %d ms: %s in delivery %d"
        .formatted(writtenMs, isRejected ? "rejected" : "given up", deliveryCount);
  }
}

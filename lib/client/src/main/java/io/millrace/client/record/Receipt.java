package io.millrace.client.record;

/// The partition and offset at which a record was stored.
///
/// @param offset -1 if no acknowledgement was requested, or if the broker has recognized a retry as
///   a duplicate but no longer knows its offset
public record Receipt(String topic, int partition, long offset) {
  @Override
  public String toString() {
    return topic + "-" + partition + "@" + offset;
  }
}

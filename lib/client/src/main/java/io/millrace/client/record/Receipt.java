package io.millrace.client.record;

/// The place that a record got in its topic.
///
/// @param offset -1 if the cluster was not asked to acknowledge it
public record Receipt(String topic, int partition, long offset) {
  @Override
  public String toString() {
    return topic + "-" + partition + "@" + offset;
  }
}

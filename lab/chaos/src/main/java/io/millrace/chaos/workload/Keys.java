package io.millrace.chaos.workload;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// Numbers the partitions of the run. These numbers are the keys of the history.
public final class Keys {
  /// The topics of the plain producers, one for each.
  public static final List<String> PLAIN = List.of("plain-1", "plain-2", "pipe-in");

  /// The topic that Millrace's own client writes to.
  static final String OF_OWN_CLIENT = "plain-2";

  static final String TRANSACTIONAL = "transactional";
  static final String PIPE_IN = "pipe-in";
  static final String PIPE_OUT = "pipe-out";
  static final String OWN_PIPE_OUT = "own-pipe-out";
  static final List<String> TOPICS =
      List.of("plain-1", "plain-2", PIPE_IN, TRANSACTIONAL, PIPE_OUT, OWN_PIPE_OUT);
  public static final int PARTITIONS = 4;

  private final List<TopicPartition> partitions = new ArrayList<>();
  private final Map<TopicPartition, Integer> numbers = new HashMap<>();

  public Keys() {
    for (String topic : TOPICS) {
      if (topic.equals(OWN_PIPE_OUT)) {
        continue; // its records are positions, which their pipeline checks itself
      }
      for (int i = 0; i < PARTITIONS; i++) {
        TopicPartition partition = new TopicPartition(topic, i);
        numbers.put(partition, partitions.size());
        partitions.add(partition);
      }
    }
  }

  public int count() {
    return partitions.size();
  }

  List<TopicPartition> all() {
    return List.copyOf(partitions);
  }

  TopicPartition partition(int key) {
    return partitions.get(key);
  }

  public int of(String topic, int partition) {
    return of(new TopicPartition(topic, partition));
  }

  int of(TopicPartition partition) {
    Integer number = numbers.get(partition);
    if (number == null) {
      throw new IllegalArgumentException(partition + " is not of this run");
    }
    return number;
  }
}

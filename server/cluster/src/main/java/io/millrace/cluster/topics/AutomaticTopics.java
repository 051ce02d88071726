package io.millrace.cluster.topics;

import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Creates topics when a client first uses them (`auto.create.topics.enable`).
public interface AutomaticTopics {
  /// Creates topics, and waits until they can be described. Returns an error for each topic that
  /// does not exist then, by name.
  Map<String, ErrorCode> create(List<String> names) throws InterruptedException;

  /// The result if auto-creation is off: all topics are unknown.
  static Map<String, ErrorCode> unknown(List<String> names) {
    Map<String, ErrorCode> errors = new TreeMap<>();
    for (String name : names) {
      errors.put(name, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }
    return errors;
  }
}

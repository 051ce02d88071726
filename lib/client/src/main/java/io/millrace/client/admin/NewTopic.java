package io.millrace.client.admin;

import java.util.Map;
import java.util.TreeMap;

/// A topic to create.
///
/// @param partitions the partition count; -1 for the cluster's default
/// @param replicas the replication factor; -1 for the cluster's default
/// @param settings topic settings that override the cluster's defaults
public record NewTopic(String name, int partitions, int replicas, Map<String, String> settings) {
  public static NewTopic of(String name) {
    return new NewTopic(name, -1, -1, Map.of());
  }

  public NewTopic withPartitions(int count) {
    return new NewTopic(name, count, replicas, settings);
  }

  public NewTopic withReplicas(int count) {
    return new NewTopic(name, partitions, count, settings);
  }

  public NewTopic with(String setting, String value) {
    Map<String, String> all = new TreeMap<>(settings);
    all.put(setting, value);
    return new NewTopic(name, partitions, replicas, all);
  }
}

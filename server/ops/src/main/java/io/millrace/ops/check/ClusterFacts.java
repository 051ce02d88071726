package io.millrace.ops.check;

import io.millrace.ops.cluster.Seen;
import io.millrace.protocol.message.DescribeArchiveResponse;
import io.millrace.protocol.message.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a cluster has told about itself.
///
/// @param isMillrace false for Apache Kafka
/// @param brokers those that serve clients
/// @param downBrokers those that are fenced, or have replicas and do not serve
/// @param topics those that the user may describe
/// @param store empty if the cluster has no object store
public record ClusterFacts(
    boolean isMillrace,
    List<Broker> brokers,
    Set<Integer> downBrokers,
    Seen<Integer> voters,
    List<Topic> topics,
    Seen<Optional<DescribeArchiveResponse>> store) {
  /// The value of a setting that is set, but that the broker does not show.
  public static final String HIDDEN = "[hidden]";

  /// A broker that serves clients.
  ///
  /// @param settings without those that have no value
  public record Broker(
      int id,
      @Nullable String rack,
      Seen<Map<String, String>> settings,
      Seen<List<Directory>> directories) {
    /// Whether it has neither described its log directories nor refused to.
    public boolean isSilent() {
      return directories
          .problem()
          .filter(why -> !why.contains(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.name()))
          .isPresent();
    }
  }

  /// A log directory.
  ///
  /// @param totalBytes the size of its disk; not positive if unknown
  /// @param problem why it cannot take records, or empty
  /// @param replicas the number of its replicas, by topic
  public record Directory(
      String path,
      long totalBytes,
      long usableBytes,
      String problem,
      Map<String, Integer> replicas) {
    static final String OFFLINE = "offline";

    /// Whether it has failed. One that is only full or hangs stays online.
    public boolean isOffline() {
      return problem.startsWith(OFFLINE);
    }
  }

  /// A topic, with its partitions in order, and the settings that the checks need.
  public record Topic(
      String name,
      boolean isInternal,
      List<Partition> partitions,
      Seen<Map<String, String>> settings) {
    /// The smallest number of replicas. A partition that is being moved has more.
    int replicationFactor() {
      return partitions.stream().mapToInt(each -> each.replicas().size()).min().orElse(0);
    }
  }

  /// A partition.
  ///
  /// @param leader -1 if it has none
  public record Partition(int leader, List<Integer> replicas, int inSync) {}
}

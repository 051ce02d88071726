package io.millrace.ops.check;

import io.millrace.host.Net;
import io.millrace.listeners.access.Operation;
import io.millrace.ops.check.ClusterFacts.Broker;
import io.millrace.ops.check.ClusterFacts.Directory;
import io.millrace.ops.check.ClusterFacts.Partition;
import io.millrace.ops.check.ClusterFacts.Topic;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.protocol.message.DescribeClusterResponse;
import io.millrace.protocol.message.DescribeConfigsResponse;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.protocol.message.MetadataResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/// Asks a cluster for its [ClusterFacts], and changes nothing. It sends two requests to each
/// broker, and at most twenty others, however many topics there are.
public final class Survey {
  public static final String MIN_ISR = "min.insync.replicas";
  static final String UNCLEAN_ELECTION = "unclean.leader.election.enable";
  static final String DURABILITY = "durability";

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// The settings of many topics take several requests, because a broker refuses one that needs too
  /// much of its heap.
  private static final int MAX_TOPIC_REQUESTS = 16;

  private static final int MIN_TOPICS_PER_REQUEST = 2000;

  /// The registry's topic is internal in all but its flag.
  private static final String SCHEMAS = "_schemas";

  private final ClusterOperations cluster;

  private Survey(ClusterOperations cluster) {
    this.cluster = cluster;
  }

  /// Throws `IOException` only if the cluster does not even list its brokers. Whatever else fails
  /// is [Seen.Unknown].
  public static ClusterFacts of(ClusterOperations cluster) throws IOException {
    return new Survey(cluster).facts();
  }

  private ClusterFacts facts() throws IOException {
    MetadataResponse metadata = cluster.metadata(true);
    if (metadata.brokers().isEmpty()) {
      throw new IOException("no broker serves clients: see 'millrace cluster status'");
    }
    List<Broker> brokers =
        metadata.brokers().stream()
            .map(this::broker)
            .sorted(Comparator.comparingInt(Broker::id))
            .toList();
    List<Topic> topics = topics(metadata);
    return new ClusterFacts(
        cluster.hasBalancer() || brokers.stream().anyMatch(Survey::hasDurability),
        brokers,
        down(brokers, topics),
        Seen.ask("the quorum", this::voters),
        topics,
        Seen.ask("the store", () -> cluster.backup().describe(TIMEOUT)));
  }

  /// Tells the versions of Millrace without a balancer from Kafka.
  private static boolean hasDurability(Broker broker) {
    return broker.settings() instanceof Seen.Known<Map<String, String>>(var settings)
        && settings.containsKey("log.durability");
  }

  private Set<Integer> down(List<Broker> serving, List<Topic> topics) {
    Set<Integer> down = new TreeSet<>();
    topics.forEach(topic -> topic.partitions().forEach(each -> down.addAll(each.replicas())));
    // Kafka 3 lists no fenced brokers. There, only those with replicas are missed.
    if (Seen.ask("the brokers", cluster::cluster)
        instanceof Seen.Known<DescribeClusterResponse>(var all)) {
      all.brokers().forEach(each -> down.add(each.brokerId()));
    }
    serving.forEach(each -> down.remove(each.id()));
    return down;
  }

  private int voters() throws IOException {
    var log = cluster.quorum(TIMEOUT).topics().getFirst().partitions().getFirst();
    require(log.errorCode());
    return log.currentVoters().size();
  }

  private Broker broker(MetadataResponse.MetadataResponseBroker broker) {
    Net.Endpoint address = new Net.Endpoint(broker.host(), broker.port());
    return new Broker(
        broker.nodeId(),
        broker.rack(),
        Seen.ask("settings", () -> values(cluster.brokerSettings(broker.nodeId(), address))),
        Seen.ask("log directories", () -> directories(cluster.logDirectories(address, TIMEOUT))));
  }

  private static List<Directory> directories(DescribeLogDirsResponse response) throws IOException {
    require(response.errorCode());
    List<Directory> directories = new ArrayList<>();
    for (var directory : response.results()) {
      Map<String, Integer> replicas = new HashMap<>();
      directory.topics().forEach(each -> replicas.put(each.name(), each.partitions().size()));
      ErrorCode error = ErrorCode.forCode(directory.errorCode());
      directories.add(
          new Directory(
              directory.logDir(),
              directory.totalBytes(),
              directory.usableBytes(),
              error == ErrorCode.NONE
                  ? directory.impairment()
                  : Directory.OFFLINE + " (" + error + ")",
              replicas));
    }
    return directories;
  }

  private List<Topic> topics(MetadataResponse metadata) {
    Map<String, MetadataResponse.MetadataResponseTopic> listed = new TreeMap<>();
    metadata.topics().stream()
        .filter(topic -> !topic.partitions().isEmpty())
        .forEach(topic -> listed.put(String.valueOf(topic.name()), topic));
    // The console asks again and again, and each denial would be in the audit log.
    Map<Boolean, List<String>> byPermission =
        listed.values().stream()
            .collect(
                Collectors.partitioningBy(
                    Survey::mayDescribeSettings,
                    Collectors.mapping(
                        topic -> String.valueOf(topic.name()), Collectors.toList())));
    Map<String, Seen<Map<String, String>>> settings =
        topicSettings(byPermission.getOrDefault(true, List.of()));
    IOException denial = new IOException(ErrorCode.TOPIC_AUTHORIZATION_FAILED.toString());
    byPermission
        .getOrDefault(false, List.of())
        .forEach(name -> settings.put(name, Seen.failed("settings", denial)));
    List<Topic> topics = new ArrayList<>();
    listed.forEach(
        (name, topic) ->
            topics.add(
                new Topic(
                    name,
                    topic.isInternal() || name.equals(SCHEMAS),
                    topic.partitions().stream()
                        .sorted(Comparator.comparingInt(each -> each.partitionIndex()))
                        .map(
                            each ->
                                new Partition(
                                    each.leaderId(), each.replicaNodes(), each.isrNodes().size()))
                        .toList(),
                    settings.getOrDefault(name, new Seen.Unknown<>("no settings were returned")))));
    return topics;
  }

  /// A broker that does not tell the permissions sends a negative number.
  private static boolean mayDescribeSettings(MetadataResponse.MetadataResponseTopic topic) {
    int operations = topic.topicAuthorizedOperations();
    return operations < 0 || (operations & Operation.DESCRIBE_CONFIGS.bit()) != 0;
  }

  /// Divides topics among the requests for their settings.
  static List<List<String>> batches(List<String> topics) {
    int size = Math.max(MIN_TOPICS_PER_REQUEST, Math.ceilDiv(topics.size(), MAX_TOPIC_REQUESTS));
    return topics.stream().gather(Gatherers.windowFixed(size)).toList();
  }

  private Map<String, Seen<Map<String, String>>> topicSettings(List<String> topics) {
    Map<String, Seen<Map<String, String>>> settings = new HashMap<>();
    for (List<String> batch : batches(topics)) {
      try {
        for (var result :
            cluster.topicSettings(List.of(MIN_ISR, UNCLEAN_ELECTION, DURABILITY), batch)) {
          settings.put(result.resourceName(), Seen.ask("settings", () -> values(result)));
        }
      } catch (IOException e) {
        batch.forEach(topic -> settings.put(topic, Seen.failed("settings", e)));
      }
    }
    return settings;
  }

  private static Map<String, String> values(DescribeConfigsResponse.DescribeConfigsResult result)
      throws IOException {
    require(result.errorCode());
    Map<String, String> values = new HashMap<>();
    for (var setting : result.configs()) {
      String value = setting.isSensitive() ? ClusterFacts.HIDDEN : setting.value();
      if (value != null) {
        values.put(setting.name(), value.strip());
      }
    }
    return values;
  }

  /// Leaves the broker's message out, so that topics with the same error are listed together.
  private static void require(short errorCode) throws IOException {
    if (errorCode != ErrorCode.NONE.code()) {
      throw new IOException(ErrorCode.forCode(errorCode).toString());
    }
  }
}

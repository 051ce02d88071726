package io.millrace.ops.check;

import io.millrace.host.Deadline;
import io.millrace.host.Net;
import io.millrace.listeners.access.Operation;
import io.millrace.ops.check.ClusterFacts.Broker;
import io.millrace.ops.check.ClusterFacts.Directory;
import io.millrace.ops.check.ClusterFacts.Partition;
import io.millrace.ops.check.ClusterFacts.Topic;
import io.millrace.ops.cluster.ClusterOperations;
import io.millrace.ops.cluster.Pending;
import io.millrace.ops.cluster.Seen;
import io.millrace.ops.cluster.VoterSilence;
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
import java.util.function.Supplier;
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

  /// Throws `IOException` only if the cluster does not even list its brokers. Whatever else fails,
  /// or takes longer than `patience`, is [Seen.Unknown].
  public static ClusterFacts of(ClusterOperations cluster, Duration patience) throws IOException {
    return new Survey(cluster).facts(patience);
  }

  private interface Question<T> {
    T ask(Survey own) throws IOException;
  }

  /// All questions run at once, since each may wait for another silent node.
  private <T> Pending<T> start(String what, Question<T> question) {
    Survey own = new Survey(cluster.fork());
    return new Pending<>(what, () -> question.ask(own));
  }

  private ClusterFacts facts(Duration patience) throws IOException {
    MetadataResponse metadata = cluster.metadata(true);
    if (metadata.brokers().isEmpty()) {
      throw new IOException("no broker serves clients: see 'millrace cluster status'");
    }
    Deadline deadline = new Deadline(System.nanoTime() + patience.toNanos(), false);
    List<Supplier<Broker>> asked =
        metadata.brokers().stream().map(each -> broker(each, deadline)).toList();
    var settings = start("settings", own -> own.topicSettings(metadata));
    var registered = start("the brokers", own -> own.cluster.cluster());
    var voters = start("the quorum", Survey::voters);
    var store = start("the store", own -> own.cluster.backup().describe(TIMEOUT));
    List<Broker> brokers =
        asked.stream().map(Supplier::get).sorted(Comparator.comparingInt(Broker::id)).toList();
    List<Topic> topics = topics(metadata, settings.await(deadline));
    return new ClusterFacts(
        cluster.hasBalancer() || brokers.stream().anyMatch(Survey::hasDurability),
        brokers,
        down(brokers, topics, registered.await(deadline)),
        voters.await(deadline),
        topics,
        store.await(deadline));
  }

  /// Tells the versions of Millrace without a balancer from Kafka.
  private static boolean hasDurability(Broker broker) {
    return broker.settings() instanceof Seen.Known<Map<String, String>>(var settings)
        && settings.containsKey("log.durability");
  }

  private static Set<Integer> down(
      List<Broker> serving, List<Topic> topics, Seen<DescribeClusterResponse> registered) {
    Set<Integer> down = new TreeSet<>();
    topics.forEach(topic -> topic.partitions().forEach(each -> down.addAll(each.replicas())));
    // Kafka 3 lists no fenced brokers. There, only those with replicas are missed.
    registered.known().ifPresent(all -> all.brokers().forEach(each -> down.add(each.brokerId())));
    serving.forEach(each -> down.remove(each.id()));
    return down;
  }

  private int voters() throws IOException {
    var log = cluster.quorum(TIMEOUT).topics().getFirst().partitions().getFirst();
    require(log.errorCode());
    List<Integer> down = VoterSilence.downIn(log);
    if (!down.isEmpty()) {
      throw new IOException("voters " + down + " do not follow the controller");
    }
    return log.currentVoters().size();
  }

  /// Starts to ask a broker. The result waits for its answers.
  private Supplier<Broker> broker(
      MetadataResponse.MetadataResponseBroker broker, Deadline deadline) {
    Net.Endpoint address = new Net.Endpoint(broker.host(), broker.port());
    var settings =
        start("settings", own -> values(own.cluster.brokerSettings(broker.nodeId(), address)));
    var directories =
        start("log directories", own -> directories(own.cluster.logDirectories(address, TIMEOUT)));
    return () ->
        new Broker(
            broker.nodeId(), broker.rack(), settings.await(deadline), directories.await(deadline));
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

  private static Map<String, MetadataResponse.MetadataResponseTopic> listed(
      MetadataResponse metadata) {
    Map<String, MetadataResponse.MetadataResponseTopic> listed = new TreeMap<>();
    metadata.topics().stream()
        .filter(topic -> !topic.partitions().isEmpty())
        .forEach(topic -> listed.put(String.valueOf(topic.name()), topic));
    return listed;
  }

  private static List<Topic> topics(
      MetadataResponse metadata, Seen<Map<String, Seen<Map<String, String>>>> described) {
    Map<String, Seen<Map<String, String>>> settings = described.known().orElse(Map.of());
    Seen<Map<String, String>> missing =
        new Seen.Unknown<>(described.problem().orElse("no settings were returned"));
    List<Topic> topics = new ArrayList<>();
    listed(metadata)
        .forEach(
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
                                        each.leaderId(),
                                        each.replicaNodes(),
                                        each.isrNodes().size()))
                            .toList(),
                        settings.getOrDefault(name, missing))));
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

  private Map<String, Seen<Map<String, String>>> topicSettings(MetadataResponse metadata) {
    Map<String, Seen<Map<String, String>>> settings = new HashMap<>();
    List<String> topics = new ArrayList<>();
    // The console asks again and again, and each denial would be in the audit log.
    IOException denial = new IOException(ErrorCode.TOPIC_AUTHORIZATION_FAILED.toString());
    listed(metadata)
        .forEach(
            (name, topic) -> {
              if (mayDescribeSettings(topic)) {
                topics.add(name);
              } else {
                settings.put(name, Seen.failed("settings", denial));
              }
            });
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

package io.millrace.cli.kafka;

import io.millrace.cli.client.ClientCommand;
import io.millrace.client.admin.Admin;
import io.millrace.client.admin.NewTopic;
import io.millrace.client.admin.Setting;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.cluster.Cluster;
import io.millrace.client.cluster.TopicView;
import io.millrace.client.error.ClientException;
import io.millrace.connection.VersionedRequest;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeTopicPartitionsRequest;
import io.millrace.protocol.message.DescribeTopicPartitionsResponse;
import io.millrace.protocol.message.ErrorCode;
import io.millrace.schema.text.Printable;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// `kafka-topics`
final class TopicsTool {
  private static final String UNDER_REPLICATED = "under-replicated-partitions";
  private static final String UNAVAILABLE = "unavailable-partitions";
  private static final String FLAGS =
      Target.FLAGS
          + " list create describe delete alter topic= partitions= replication-factor= config= if-exists if-not-exists exclude-internal "
          + UNDER_REPLICATED
          + " "
          + UNAVAILABLE;

  private final Flags flags;
  private final PrintStream out;
  private final Cluster cluster;
  private final Admin admin;

  private TopicsTool(Flags flags, PrintStream out, Cluster cluster) {
    this.flags = flags;
    this.out = out;
    this.cluster = cluster;
    this.admin = Admin.of(cluster);
  }

  static int run(Invocation call) {
    Flags flags = new Flags(call.args(), FLAGS);
    String action = flags.oneOf("list", "create", "describe", "delete", "alter");
    check(flags, action);
    Target target = Target.of(call, flags);
    try (Cluster cluster = target.cluster(Target.PATIENCE)) {
      TopicsTool tool = new TopicsTool(flags, call.out(), cluster);
      switch (action) {
        case "list" ->
            call.out()
                .println(
                    tool.matching().stream()
                        .map(TopicView::name)
                        .collect(Collectors.joining("\n")));
        case "create" -> tool.create();
        case "describe" -> tool.existing().forEach(tool::describe);
        case "delete" -> tool.existing().forEach(topic -> tool.admin.topics().delete(topic.name()));
        default ->
            tool.existing()
                .forEach(
                    topic -> tool.admin.topics().grow(topic.name(), flags.number("partitions", 1)));
      }
      return ClientCommand.OK;
    } catch (ClientException | IllegalArgumentException e) {
      // Kafka prints this on standard output, where scripts look for it.
      call.out()
          .println("Error while executing topic command : " + Printable.message(e.getMessage()));
      return ClientCommand.FAILED;
    }
  }

  private static void check(Flags flags, String action) {
    if (!action.equals("create")) {
      flags.forbid(action, "config", "replication-factor", "if-not-exists");
    }
    if (!action.equals("describe")) {
      flags.forbid(action, UNDER_REPLICATED, UNAVAILABLE);
    }
    if (action.equals("alter")) {
      var _ = flags.required("partitions");
    } else if (!action.equals("create")) {
      flags.forbid(action, "partitions");
    }
    if (!action.equals("list") && !action.equals("describe")) {
      var _ = flags.required("topic");
    }
    flags.forbid("create", "if-exists");
  }

  private void create() {
    String name = flags.required("topic");
    if (name.contains(".") || name.contains("_")) {
      out.println(
          "WARNING: In metric names, a period ('.') and an underscore ('_') in a topic name can collide. Use only one of them.");
    }
    Map<String, String> settings = flags.pairs("config");
    settings.replaceAll((_, value) -> value.strip());
    int replicas =
        flags.has("replication-factor")
            ? (int)
                Flags.number(
                    "--replication-factor",
                    flags.required("replication-factor"),
                    1,
                    Short.MAX_VALUE)
            : -1;
    try {
      admin.topics().create(new NewTopic(name, flags.number("partitions", 1), replicas, settings));
      out.println("Created topic " + name + ".");
    } catch (ClientException.Refused e) {
      if (e.code() != ErrorCode.TOPIC_ALREADY_EXISTS) {
        throw e;
      }
      if (!flags.has("if-not-exists")) {
        throw new IllegalArgumentException("Topic '" + name + "' already exists.", e);
      }
    }
  }

  private List<TopicView> matching() {
    Pattern names = flags.topics("topic");
    return admin.topics().list().stream()
        .filter(topic -> names.matcher(topic.name()).matches())
        .filter(topic -> !topic.isInternal() || !flags.has("exclude-internal"))
        .toList();
  }

  private List<TopicView> existing() {
    List<TopicView> topics = matching();
    if (topics.isEmpty() && flags.has("topic") && !flags.has("if-exists")) {
      throw new IllegalArgumentException(
          "Topic '" + flags.required("topic") + "' does not exist as expected");
    }
    return topics;
  }

  private void describe(TopicView topic) {
    boolean isFiltered = flags.has(UNDER_REPLICATED) || flags.has(UNAVAILABLE);
    if (!isFiltered) {
      String settings =
          admin.settings().of(SettingsOf.TOPIC, topic.name()).stream()
              .filter(setting -> setting.origin() != Setting.Origin.DEFAULT)
              .map(setting -> setting.name() + "=" + setting.value())
              .collect(Collectors.joining(","));
      out.printf(
          "Topic: %s\tTopicId: %s\tPartitionCount: %s\tReplicationFactor: %s\tConfigs: %s%n",
          topic.name(),
          topic.id(),
          topic.partitions().size(),
          topic.partition(0).replicas().size(),
          settings);
    }
    for (var partition : partitions(topic.name())) {
      boolean hasLeader = partition.leaderId() >= 0;
      if (!isFiltered
          || (flags.has(UNAVAILABLE) && !hasLeader)
          || (flags.has(UNDER_REPLICATED)
              && partition.isrNodes().size() < partition.replicaNodes().size())) {
        out.printf(
            "\tTopic: %s\tPartition: %s\tLeader: %s\tReplicas: %s\tIsr: %s\tElr: %s\tLastKnownElr: %s%n",
            topic.name(),
            partition.partitionIndex(),
            hasLeader ? String.valueOf(partition.leaderId()) : "none",
            join(partition.replicaNodes()),
            join(partition.isrNodes()),
            join(partition.eligibleLeaderReplicas()),
            join(partition.lastKnownElr()));
      }
    }
  }

  /// Unlike Metadata, this request returns the eligible leader replicas.
  private List<DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponsePartition> partitions(
      String topic) {
    String what = "describing topic '" + topic + "'";
    var all =
        new ArrayList<DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponsePartition>();
    var request =
        DescribeTopicPartitionsRequest.builder()
            .topics(
                List.of(DescribeTopicPartitionsRequest.TopicRequest.builder().name(topic).build()));
    while (true) {
      var page =
          cluster.atAny(
              what,
              VersionedRequest.of(ApiKey.DESCRIBE_TOPIC_PARTITIONS, 0, request.build()),
              DescribeTopicPartitionsResponse.class,
              answer -> ErrorCode.forCode(answer.topics().getFirst().errorCode()));
      ClientException.Refused.ensureDone(what, page.topics().getFirst().errorCode(), null);
      all.addAll(page.topics().getFirst().partitions());
      var next = page.nextCursor();
      if (next == null) {
        return all;
      }
      request.cursor(
          DescribeTopicPartitionsRequest.Cursor.builder()
              .topicName(topic)
              .partitionIndex(next.partitionIndex())
              .build());
    }
  }

  private static String join(@Nullable List<Integer> nodes) {
    return nodes == null
        ? ""
        : nodes.stream().map(String::valueOf).collect(Collectors.joining(","));
  }
}

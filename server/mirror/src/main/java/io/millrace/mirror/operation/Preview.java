package io.millrace.mirror.operation;

import io.millrace.host.Tasks;
import io.millrace.metadata.ConfigResource;
import io.millrace.metadata.TopicNames;
import io.millrace.metadata.config.BrokerKeys;
import io.millrace.metadata.record.AccessControlEntryRecord;
import io.millrace.metadata.record.ClientQuotaRecord;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.metadata.record.MirrorRecord;
import io.millrace.metadata.record.MirroredTopicRecord;
import io.millrace.mirror.remote.Brokers;
import io.millrace.mirror.remote.GroupQueries;
import io.millrace.mirror.remote.Source;
import io.millrace.mirror.remote.SourceSettings;
import io.millrace.mirror.schemas.SchemaCopy;
import io.millrace.mirror.state.MirrorStore;
import io.millrace.mirror.sync.AccessSync;
import io.millrace.mirror.sync.GroupOffsets;
import io.millrace.mirror.sync.TopicSync;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.message.ApiKey;
import io.millrace.protocol.message.DescribeConfigsRequest;
import io.millrace.protocol.message.DescribeConfigsResponse;
import io.millrace.protocol.message.DescribeLogDirsRequest;
import io.millrace.protocol.message.DescribeLogDirsResponse;
import io.millrace.protocol.message.ListTransactionsRequest;
import io.millrace.protocol.message.ListTransactionsResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// `check`: reads the source, and says what a mirror of it would do. It changes nothing.
record Preview(Operation operation, MirrorRecord mirror, Source source) {
  private static final int MAX_NAMES = 20;

  /// Clients that work at the source fail here, or lose their offsets, if one of these is lower.
  private static final List<String> LIMITS =
      List.of(
          "offsets.retention.minutes",
          "offset.metadata.max.bytes",
          "transaction.max.timeout.ms",
          "transactional.id.expiration.ms",
          "group.max.session.timeout.ms",
          "socket.request.max.bytes");

  void run() throws IOException, InterruptedException {
    operation.lines.add(
        "The source is cluster %s, with %s."
            .formatted(
                mirror.clusterId(), Operation.count(source.view().brokers().size(), "broker")));
    TopicSync sync = new TopicSync(operation.services, mirror, source);
    List<MirroredTopicRecord> topics =
        sync.plan(true).stream().filter(each -> each.version() == 0).toList();
    list(
        Operation.count(topics) + " will be copied",
        topics.stream().map(MirroredTopicRecord::name).toList());
    list(
        "Topics that are not selected",
        source.view().topics().keySet().stream()
            .filter(name -> !TopicNames.isInternal(name) && !sync.selects(name))
            .toList());
    operation.warnings.addAll(sync.problems());
    operation.warnings.addAll(sync.notes());
    section("The disk space", () -> disk(topics));
    section("ACLs and quotas", this::access);
    section("The limits of brokers", this::limits);
    section("Groups", () -> groups(topics));
    section("Transactional producers", this::transactions);
    section("Schemas", () -> schemas(topics));
    operation.lines.add(
        topics.stream().anyMatch(each -> each.sourceId().isZero())
            ? "The source has no topic ids, so all clients must be restarted when they move."
            : "Java clients before 4.0 must be restarted when they move, even if their address stays the same.");
    operation.lines.add(
        "Never copied: passwords, delegation tokens, transactional ids, and the settings of brokers and groups.");
  }

  private void section(String subject, Tasks.Body section) throws InterruptedException {
    try {
      section.run();
    } catch (IOException e) {
      operation.warnings.add(subject + ": " + e.getMessage());
    }
  }

  private void list(String heading, Collection<String> names) {
    String shown = names.stream().limit(MAX_NAMES).collect(Collectors.joining(", "));
    operation.lines.add(
        heading
            + ": "
            + (names.isEmpty() ? "none" : shown)
            + (names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : ""));
  }

  private void disk(List<MirroredTopicRecord> topics) throws IOException, InterruptedException {
    Map<TopicPartition, Long> sizes = new HashMap<>();
    for (var directory : directories(source)) {
      directory
          .topics()
          .forEach(
              topic ->
                  topic
                      .partitions()
                      .forEach(
                          each ->
                              sizes.merge(
                                  new TopicPartition(topic.name(), each.partitionIndex()),
                                  each.partitionSize(),
                                  Math::max)));
    }
    long needed =
        topics.stream()
            .mapToLong(
                topic ->
                    topic.replicationFactor()
                        * MirrorStore.partitions(List.of(topic)).stream()
                            .mapToLong(each -> sizes.getOrDefault(each, 0L))
                            .sum())
            .sum();
    long free =
        directories(operation.services.local()).stream()
            .mapToLong(each -> Math.max(0, each.usableBytes()))
            .sum();
    (needed > free ? operation.warnings : operation.lines)
        .add(
            String.format(
                Locale.ROOT,
                "All replicas will take %,d MB, and this cluster has %,d MB free. Records in the source's tiered storage come on top.",
                Math.ceilDiv(needed, 1_000_000),
                free / 1_000_000));
  }

  private static List<DescribeLogDirsResponse.DescribeLogDirsResult> directories(Brokers cluster)
      throws IOException, InterruptedException {
    List<DescribeLogDirsResponse.DescribeLogDirsResult> all = new ArrayList<>();
    for (int broker : cluster.view().brokers().keySet()) {
      var response =
          cluster.call(
              broker,
              ApiKey.DESCRIBE_LOG_DIRS,
              4,
              DescribeLogDirsRequest.builder().topics(null).build(),
              DescribeLogDirsResponse.class);
      cluster.check(response.errorCode(), "its log directories");
      all.addAll(response.results());
    }
    return all;
  }

  private void schemas(List<MirroredTopicRecord> topics) throws IOException {
    String topic = operation.services.settings().get(BrokerKeys.SCHEMA_REGISTRY_TOPIC);
    if (SourceSettings.hasRegistry(mirror)) {
      list(
          "Subjects whose schemas will be copied",
          new SchemaCopy(operation.services, mirror).subjects());
    } else if (topics.stream().anyMatch(each -> each.name().equals(topic))) {
      operation.lines.add("Schemas will be copied with topic '" + topic + "'.");
    } else {
      operation.lines.add(
          "No schemas will be copied: that needs the topic '" + topic + "', or --registry.");
    }
  }

  private void limits() throws IOException, InterruptedException {
    int broker = source.view().responder();
    var resource =
        DescribeConfigsRequest.DescribeConfigsResource.builder()
            .resourceType(ConfigResource.Type.BROKER.id())
            .resourceName(Integer.toString(broker))
            .configurationKeys(LIMITS)
            .build();
    var request = DescribeConfigsRequest.builder().resources(List.of(resource)).build();
    for (var result :
        source
            .call(broker, ApiKey.DESCRIBE_CONFIGS, 4, request, DescribeConfigsResponse.class)
            .results()) {
      source.check(result.errorCode(), "its settings");
      for (var setting : result.configs()) {
        String there = String.valueOf(setting.value());
        String here = operation.services.settings().findText(setting.name()).orElse("").strip();
        if ((there + " " + here).matches("[0-9]{1,18} [0-9]{1,18}")
            && Long.parseLong(there) > Long.parseLong(here)) {
          operation.warnings.add(
              "The source has %s=%s, and this cluster only %s. Raise it here"
                  .formatted(setting.name(), there, here));
        }
      }
    }
  }

  private void access() throws IOException, InterruptedException {
    AccessSync sync = new AccessSync(operation.services, mirror, source);
    List<MetadataRecord> changes = sync.plan();
    operation.lines.add(
        "%s and %s will be copied."
            .formatted(
                Operation.count(
                    changes.stream().filter(AccessControlEntryRecord.class::isInstance).count(),
                    "ACL"),
                Operation.count(
                    changes.stream().filter(ClientQuotaRecord.class::isInstance).count(),
                    "quota")));
    operation.warnings.addAll(sync.notes());
  }

  private void groups(List<MirroredTopicRecord> topics) throws IOException, InterruptedException {
    GroupOffsets offsets = GroupOffsets.read(source, mirror, topics);
    list(
        "Groups whose offsets will be copied",
        offsets.byGroup().keySet().stream().map(GroupQueries.Group::id).toList());
    list("Groups whose members must move before the promotion", offsets.active());
    offsets.complete();
  }

  private void transactions() throws IOException, InterruptedException {
    SortedSet<String> ids = new TreeSet<>();
    for (int broker : source.view().brokers().keySet()) {
      var response =
          source.call(
              broker,
              ApiKey.LIST_TRANSACTIONS,
              0,
              ListTransactionsRequest.builder().build(),
              ListTransactionsResponse.class);
      source.check(response.errorCode(), "its transactions");
      response.transactionStates().forEach(each -> ids.add(each.transactionalId()));
    }
    list(
        "Transactional ids, as far as the mirror may describe them, that must stop before the promotion, and restart here after it",
        ids);
  }
}

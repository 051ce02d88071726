package io.millrace.cli.stored;

import io.millrace.metadata.Acl;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Topic;
import io.millrace.metadata.export.KafkaVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Describes what is exported, but needs the operator's attention in Kafka.
final class ExportWarnings {
  private ExportWarnings() {}

  static List<String> of(ClusterImage image, ExportPlan plan, KafkaVersion version) {
    List<String> lines = new ArrayList<>();
    if (image.brokers().size() > 1) {
      lines.add(
          "The cluster has other brokers. Whatever they accepted after this node stopped is missing: export the node that stopped last.");
    }
    addAcls(image, version, lines);
    addLogs(image, plan, lines);
    // The exported offsets and share groups refer to stored ids, so Kafka cannot get the aliases.
    for (Topic topic : image.topics().all()) {
      if (!image.topics().aliases().swap(topic.id()).equals(topic.id())) {
        lines.add(
            "Topic '%s' was undeleted under this name, and has its first id in Kafka. Before you start Kafka, stop the clients that have used either name: those of the former name could write into it."
                .formatted(topic.name()));
      }
    }
    if (version == KafkaVersion.V3_9) {
      lines.add(
          "Kafka 3.9 has only classic groups: set group.protocol=classic in consumers. They keep their offsets. Share groups need --kafka-version 4.4.");
    } else if (image.topic("__share_group_state").isPresent()) {
      lines.add(
          "Share groups resume at their start offsets. Kafka may repeat later records that were finished, delivers delayed records at once, and may skip redriven ones: drain the queues first if that matters.");
    }
    if (image.topic("_schemas").isPresent()) {
      lines.add("Kafka has no schema registry: run one that reads the topic _schemas.");
    }
    return lines;
  }

  private static void addAcls(ClusterImage image, KafkaVersion version, List<String> lines) {
    Collection<Acl> acls = image.accessRules().byId().values();
    if (!acls.isEmpty()) {
      lines.add("Kafka enforces the ACLs only with authorizer.class.name in server.properties.");
    }
    if (!image.memberships().byUser().isEmpty() || acls.stream().anyMatch(Acl::isForGroup)) {
      lines.add(
          "Kafka has no groups of users, so ACLs for Group: neither allow nor deny: create them for each user.");
    }
    for (String host : acls.stream().map(Acl::host).distinct().toList()) {
      if (host.contains("/") && version == KafkaVersion.V3_9) {
        lines.add(
            "ACLs for the subnet %s neither allow nor deny in Kafka 3.9: create them for each address."
                .formatted(host));
      } else if (!host.contains("/") && host.contains(":")) {
        lines.add(
            "Kafka compares the host %s of an ACL as text: it needs the form 0:0:0:0:0:0:0:1."
                .formatted(host));
      }
    }
  }

  private static void addLogs(ClusterImage image, ExportPlan plan, List<String> lines) {
    List<ExportPlan.Log> open =
        plan.logs().filter(log -> log.source().hasOpenTransaction(log.partition())).toList();
    if (!open.isEmpty()) {
      lines.add(
          "Transactions are open in %d partitions, such as %s. Their producers or their timeouts end them; kafka-transactions.sh finds and aborts any that hang."
              .formatted(open.size(), open.getFirst().partition()));
    }
    List<ExportPlan.Log> restored =
        plan.logs().filter(log -> log.endOffset() < firstUnusedOffset(image, log)).toList();
    if (!restored.isEmpty()) {
      lines.add(
          "%d partitions, such as %s, have had no record since a restore or a failover. Kafka may assign offsets that the lost cluster had used: to prevent that, write a record to each and export again."
              .formatted(restored.size(), restored.getFirst().partition()));
    }
  }

  private static long firstUnusedOffset(ClusterImage image, ExportPlan.Log log) {
    int index = log.partition().partition();
    return Math.max(
        image.archive().of(log.topicId(), index).restored().nextOffset(),
        image.mirrors().partition(log.topicId(), index).map(each -> each.nextOffset()).orElse(-1L));
  }
}

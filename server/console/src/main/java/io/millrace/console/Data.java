package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.client.admin.SettingsOf;
import io.millrace.rest.UserClients;
import io.millrace.schema.Registry;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;

/// Routes the requests under `/api/`. Each responds with lines of JSON.
final class Data {
  private Data() {}

  static void read(String name, UserClients.Lease lease, Parameters given, Lines lines)
      throws IOException, InterruptedException {
    Client cluster = lease.client();
    switch (name) {
      case "overview" -> new Overview(cluster, lines).write();
      case "chart" -> Charts.write(cluster, given, lines);
      case "topics" -> TopicPages.list(cluster, lines);
      case "deletion" ->
          lines.add(
              new JsonLine()
                  .put("finalBecause", cluster.admin().topics().whyDeletionIsFinal().orElse(null)));
      case "deleted-topics" -> TopicPages.listDeleted(cluster, lines);
      case "partitions" -> TopicPages.partitions(cluster, given.text("topic"), lines);
      case "settings" -> TopicPages.settings(cluster, SettingsOf.TOPIC, given.text("topic"), lines);
      case "records" -> RecordPages.read(lease.reader(), given, lines);
      case "newest" -> RecordPages.newest(lease, given, lines);
      case "node-settings" ->
          TopicPages.settings(cluster, SettingsOf.BROKER, given.text("node"), lines);
      case "nodes" -> ClusterPages.list(cluster, lines);
      case "lacking" -> ClusterPages.unhealthy(cluster, lines);
      case "mirrors" -> MirrorPages.list(cluster, lines);
      case "moves" -> MovePages.list(cluster, lines);
      case "users" -> AccessPages.users(cluster, lines);
      case "rules" -> AccessPages.acls(cluster, lines);
      case "allowed" -> AccessPages.decide(cluster, given, lines);
      case "quotas" -> QuotaPages.list(cluster, lines);
      case "groups" -> GroupPages.list(cluster, lines);
      case "members" -> GroupPages.members(cluster, given.text("group"), lines);
      case "history" -> GroupPages.history(cluster, given.text("group"), lines);
      case "group" -> GroupPages.describe(cluster, given.text("group"), lines);
      case "lag" -> GroupPages.explain(cluster, given.text("group"), lines);
      case "queue" -> QueuePages.describe(cluster, given.text("group"), lines);
      case "dead-letter-topic" -> QueuePages.deadLetterTopic(cluster, given.text("group"), lines);
      case "dead-letters" -> QueuePages.redrive(lease.reader(), given.text("group"), true, lines);
      case "subjects" -> SchemaPages.list(lease.schemas().registry(), lines);
      case "subject" ->
          SchemaPages.versions(lease.schemas().registry(), given.text("subject"), lines);
      default -> throw new IllegalArgumentException("there is nothing named " + name);
    }
  }

  /// `page` changes nothing, but its cursor is too long for a URL.
  static void change(
      String name, UserClients.Lease lease, Parameters given, String body, Lines lines)
      throws IOException, InterruptedException {
    Client cluster = lease.client();
    Registry registry = lease.schemas().registry();
    switch (name) {
      case "page" -> new RecordSearch(lease, given).page(body, lines);
      case "create-topic" -> TopicPages.create(cluster, given);
      case "delete-topic" -> cluster.admin().topics().delete(given.text("topic"));
      case "undelete-topic" -> TopicPages.undelete(cluster, given);
      case "set" -> TopicPages.set(cluster, SettingsOf.TOPIC, given.text("topic"), given);
      case "set-node" -> TopicPages.set(cluster, SettingsOf.BROKER, given.text("node"), given);
      case "grow" ->
          cluster.admin().topics().grow(given.text("topic"), given.number("partitions", -1));
      case "trim" -> TopicPages.trim(cluster, given, lines);
      case "move" -> MovePages.move(cluster, given);
      case "copy" -> RecordPages.copy(cluster, given, lines);
      case "delete-group" -> cluster.admin().groups().delete(given.text("group"));
      case "send" -> RecordPages.send(cluster, lease.schemas(), given, body, lines);
      case "set-user" -> cluster.admin().users().set(given.text("user"), body);
      case "delete-user" -> cluster.admin().users().delete(given.text("user"));
      case "add-rule" -> cluster.admin().accessRules().add(AccessPages.named(given));
      case "delete-rule" -> cluster.admin().accessRules().remove(AccessPages.named(given));
      case "set-quota" -> QuotaPages.set(cluster, body);
      case "seek" -> GroupPages.seek(cluster, given, lines);
      case "redrive" -> QueuePages.redrive(cluster, given.text("group"), false, lines);
      case "check-schema" -> SchemaPages.check(registry, given, body, lines);
      case "add-schema" -> SchemaPages.add(registry, given, body, lines);
      case "set-level" -> SchemaPages.setLevel(registry, given);
      case "delete-schema" ->
          registry.delete(
              given.text("subject"),
              given.text("version", ""),
              given.text("permanent", "").equals("true"));
      default -> throw new IllegalArgumentException("nothing named " + name + " can be done");
    }
  }
}

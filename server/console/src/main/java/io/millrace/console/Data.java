package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.client.admin.SettingsOf;
import io.millrace.rest.UserClients;
import io.millrace.schema.Registry;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Routes the requests under `/api/`. Each responds with lines of JSON.
final class Data {
  private record Call(UserClients.Lease lease, Parameters given, String body, Lines lines) {
    Client cluster() {
      return lease.client();
    }

    Registry registry() {
      return lease.schemas().registry();
    }
  }

  private interface Handler {
    void answer(Call at) throws IOException, InterruptedException;
  }

  private static final Map<String, Handler> READS = new LinkedHashMap<>();
  private static final Map<String, Handler> CHANGES = new LinkedHashMap<>();

  static {
    READS.put("overview", at -> new Overview(at.cluster(), at.lines).write(at.given));
    READS.put("attention", at -> new Attention(at.cluster(), at.lines).write());
    READS.put("names", at -> Names.write(at.cluster(), at.registry(), at.given, at.lines));
    READS.put("chart", at -> Charts.write(at.cluster(), at.given, at.lines));
    READS.put("topics", at -> TopicPages.list(at.cluster(), at.lines));
    READS.put("topic", at -> TopicLinks.summary(at.cluster(), at.given.text("topic"), at.lines));
    READS.put(
        "consumers", at -> TopicLinks.consumers(at.cluster(), at.given.text("topic"), at.lines));
    READS.put(
        "producers", at -> TopicLinks.producers(at.cluster(), at.given.text("topic"), at.lines));
    READS.put(
        "topic-subjects",
        at -> TopicLinks.subjects(at.registry(), at.given.text("topic"), at.lines));
    READS.put(
        "deletion",
        at ->
            at.lines.add(
                new JsonLine()
                    .put(
                        "finalBecause",
                        at.cluster().admin().topics().whyDeletionIsFinal().orElse(null))));
    READS.put("deleted-topics", at -> TopicPages.listDeleted(at.cluster(), at.lines));
    READS.put(
        "partitions", at -> TopicPages.partitions(at.cluster(), at.given.text("topic"), at.lines));
    READS.put(
        "settings",
        at ->
            TopicPages.settings(at.cluster(), SettingsOf.TOPIC, at.given.text("topic"), at.lines));
    READS.put("records", at -> RecordPages.read(at.lease.reader(), at.given, at.lines));
    READS.put("page-at", at -> new RecordSearch(at.lease, at.given).pageAt(at.lines));
    READS.put("newest", at -> RecordPages.newest(at.lease, at.given, at.lines));
    READS.put(
        "node-settings",
        at ->
            TopicPages.settings(at.cluster(), SettingsOf.BROKER, at.given.text("node"), at.lines));
    READS.put("nodes", at -> ClusterPages.list(at.cluster(), at.lines));
    READS.put("lacking", at -> ClusterPages.unhealthy(at.cluster(), at.lines));
    READS.put("mirrors", at -> MirrorPages.list(at.cluster(), at.lines));
    READS.put("tables", at -> TablePages.list(at.cluster(), at.lines));
    READS.put("moves", at -> MovePages.list(at.cluster(), at.lines));
    READS.put("users", at -> AccessPages.users(at.cluster(), at.lines));
    READS.put("memberships", at -> AccessPages.memberships(at.cluster(), at.lines));
    READS.put("whoami", at -> AccessPages.caller(at.cluster(), at.lines));
    READS.put("rules", at -> AccessPages.acls(at.cluster(), at.given, at.lines));
    READS.put("allowed", at -> AccessPages.decide(at.cluster(), at.given, at.lines));
    READS.put("quotas", at -> QuotaPages.list(at.cluster(), at.lines));
    READS.put("groups", at -> GroupPages.list(at.cluster(), at.lines));
    READS.put(
        "group-state", at -> GroupPages.summary(at.cluster(), at.given.text("group"), at.lines));
    READS.put("seek-preview", at -> OffsetResets.preview(at.cluster(), at.given, at.lines));
    READS.put("members", at -> GroupPages.members(at.cluster(), at.given.text("group"), at.lines));
    READS.put("history", at -> GroupPages.history(at.cluster(), at.given.text("group"), at.lines));
    READS.put("group", at -> GroupPages.describe(at.cluster(), at.given.text("group"), at.lines));
    READS.put("lag", at -> GroupPages.explain(at.cluster(), at.given.text("group"), at.lines));
    READS.put("queue", at -> QueuePages.describe(at.cluster(), at.given.text("group"), at.lines));
    READS.put(
        "dead-letter-topic",
        at -> QueuePages.deadLetterTopic(at.cluster(), at.given.text("group"), at.lines));
    READS.put(
        "dead-letters",
        at -> QueuePages.redrive(at.lease.reader(), at.given.text("group"), true, at.lines));
    READS.put("schema-uses", at -> SchemaPages.uses(at.registry(), at.given.text("id"), at.lines));
    READS.put("subjects", at -> SchemaPages.list(at.registry(), at.lines));
    READS.put(
        "subject", at -> SchemaPages.versions(at.registry(), at.given.text("subject"), at.lines));

    // This one changes nothing, but its cursor is too long for a URL.
    CHANGES.put("page", at -> new RecordSearch(at.lease, at.given).page(at.body, at.lines));
    CHANGES.put("create-topic", at -> TopicPages.create(at.cluster(), at.given, at.body));
    CHANGES.put("delete-topic", at -> at.cluster().admin().topics().delete(at.given.text("topic")));
    CHANGES.put("undelete-topic", at -> TopicPages.undelete(at.cluster(), at.given));
    CHANGES.put(
        "set",
        at -> TopicPages.set(at.cluster(), SettingsOf.TOPIC, at.given.text("topic"), at.given));
    CHANGES.put(
        "set-node",
        at -> TopicPages.set(at.cluster(), SettingsOf.BROKER, at.given.text("node"), at.given));
    CHANGES.put(
        "grow",
        at ->
            at.cluster()
                .admin()
                .topics()
                .grow(at.given.text("topic"), at.given.number("partitions", -1)));
    CHANGES.put("trim", at -> TopicPages.trim(at.cluster(), at.given, at.lines));
    CHANGES.put("move", at -> MovePages.move(at.cluster(), at.given));
    CHANGES.put("copy", at -> RecordPages.copy(at.cluster(), at.given, at.lines));
    CHANGES.put("delete-group", at -> at.cluster().admin().groups().delete(at.given.text("group")));
    CHANGES.put(
        "send",
        at -> RecordPages.send(at.cluster(), at.lease.schemas(), at.given, at.body, at.lines));
    CHANGES.put("set-user", at -> at.cluster().admin().users().set(at.given.text("user"), at.body));
    CHANGES.put("delete-user", at -> at.cluster().admin().users().delete(at.given.text("user")));
    CHANGES.put(
        "join",
        at ->
            at.cluster()
                .admin()
                .users()
                .join(at.given.text("user"), List.of(at.given.text("group"))));
    CHANGES.put(
        "leave",
        at ->
            at.cluster()
                .admin()
                .users()
                .leave(at.given.text("user"), List.of(at.given.text("group"))));
    CHANGES.put(
        "add-rule", at -> at.cluster().admin().accessRules().add(AccessPages.named(at.given)));
    CHANGES.put(
        "delete-rule",
        at -> at.cluster().admin().accessRules().remove(AccessPages.named(at.given)));
    CHANGES.put("set-quota", at -> QuotaPages.set(at.cluster(), at.body));
    CHANGES.put("seek", at -> OffsetResets.seek(at.cluster(), at.given, at.body, at.lines));
    CHANGES.put(
        "redrive", at -> QueuePages.redrive(at.cluster(), at.given.text("group"), false, at.lines));
    CHANGES.put(
        "check-schema", at -> SchemaPages.check(at.registry(), at.given, at.body, at.lines));
    CHANGES.put("add-schema", at -> SchemaPages.add(at.registry(), at.given, at.body, at.lines));
    CHANGES.put("set-level", at -> SchemaPages.setLevel(at.registry(), at.given));
    CHANGES.put(
        "delete-schema",
        at ->
            at.registry()
                .delete(
                    at.given.text("subject"),
                    at.given.text("version", ""),
                    at.given.text("permanent", "").equals("true")));
  }

  private Data() {}

  static Stream<String> routes() {
    return Stream.concat(
        READS.keySet().stream().map(name -> "GET /api/" + name),
        CHANGES.keySet().stream().map(name -> "POST /api/" + name));
  }

  static void read(String name, UserClients.Lease lease, Parameters given, Lines lines)
      throws IOException, InterruptedException {
    Handler handler = READS.get(name);
    if (handler == null) {
      throw new IllegalArgumentException("there is nothing named " + name);
    }
    handler.answer(new Call(lease, given, "", lines));
  }

  static void change(
      String name, UserClients.Lease lease, Parameters given, String body, Lines lines)
      throws IOException, InterruptedException {
    Handler handler = CHANGES.get(name);
    if (handler == null) {
      throw new IllegalArgumentException("nothing named " + name + " can be done");
    }
    handler.answer(new Call(lease, given, body, lines));
  }
}

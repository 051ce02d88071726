package io.millrace.console;

import io.millrace.client.Client;
import io.millrace.client.admin.SettingsOf;
import io.millrace.client.error.ClientException;
import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import io.millrace.http.Pages;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Serves the console: static files, and their data under `/api/`.
///
/// Every visitor has the permissions of the console's `Client`, so it is served to this machine
/// only. Other web sites in the same browser can neither read nor change anything: a request must
/// name this machine as its host, and a change must carry a header that browsers do not let other
/// sites send.
public final class Console implements Pages {
  static final String GUARD = "x-millrace-console";

  private static final String LOCAL = "(localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d{1,5})?";

  /// The names of static files. They have no directory, so no other resource can be requested.
  private static final Pattern FILE = Pattern.compile("/[a-z]+\\.(css|js|svg)");

  private static final Map<String, String> CONTENT_TYPES =
      Map.of(
          "css",
          "text/css; charset=utf-8",
          "js",
          "text/javascript; charset=utf-8",
          "svg",
          "image/svg+xml");

  private final Supplier<Client> client;

  /// @param client supplies the connection to the cluster on demand
  public Console(Supplier<Client> client) {
    this.client = client;
  }

  @Override
  public void answer(HttpRequest request, HttpReply reply)
      throws IOException, InterruptedException {
    String path = request.path();
    Matcher file = FILE.matcher(path);
    if (!isFromHere(request)) {
      reply.text(HttpReply.FORBIDDEN, "The console is for the browsers of this machine only.\n");
    } else if (path.startsWith("/api/")) {
      answerData(path.substring("/api/".length()), request, reply);
    } else if (path.equals("/")) {
      reply.file("text/html; charset=utf-8", file("/console.html"));
    } else if (file.matches() && Console.class.getResource(path.substring(1)) != null) {
      reply.file(CONTENT_TYPES.getOrDefault(file.group(1), ""), file(path));
    } else {
      reply.text(HttpReply.NOT_FOUND, "There is no such page.\n");
    }
  }

  private static boolean isFromHere(HttpRequest request) {
    Map<String, String> headers = request.headers();
    return headers.getOrDefault("host", "localhost").matches(LOCAL)
        && !headers.getOrDefault("sec-fetch-site", "none").equals("cross-site")
        && (request.isReadOnly() || headers.containsKey(GUARD));
  }

  private static byte[] file(String name) throws IOException {
    try (InputStream in = Console.class.getResourceAsStream(name.substring(1))) {
      if (in == null) {
        throw new IOException("the console has no file " + name);
      }
      return in.readAllBytes();
    }
  }

  /// Sends lines of JSON. An error is reported in the last line.
  private void answerData(String name, HttpRequest request, HttpReply reply)
      throws IOException, InterruptedException {
    try (OutputStream out = reply.stream("application/x-ndjson; charset=utf-8")) {
      Lines lines = new Lines(out);
      try {
        answerData(name, request, lines);
      } catch (ClientException | IllegalArgumentException e) {
        lines.add(new JsonLine().put("error", String.valueOf(e.getMessage())));
      }
    }
  }

  private void answerData(String name, HttpRequest request, Lines lines)
      throws IOException, InterruptedException {
    Parameters given = new Parameters(request.query());
    Client cluster = client.get();
    if (request.isReadOnly()) {
      switch (name) {
        case "topics" -> TopicPages.list(cluster, lines);
        case "partitions" -> TopicPages.partitions(cluster, given.text("topic"), lines);
        case "settings" ->
            TopicPages.settings(cluster, SettingsOf.TOPIC, given.text("topic"), lines);
        case "records" -> RecordPages.read(cluster, given, lines);
        case "newest" -> RecordPages.newest(cluster, given, lines);
        case "node-settings" ->
            TopicPages.settings(cluster, SettingsOf.BROKER, given.text("node"), lines);
        case "nodes" -> ClusterPages.list(cluster, lines);
        case "lacking" -> ClusterPages.unhealthy(cluster, lines);
        case "users" -> AccessPages.users(cluster, lines);
        case "rules" -> AccessPages.acls(cluster, lines);
        case "groups" -> GroupPages.list(cluster, lines);
        case "allowed" -> AccessPages.decide(cluster, given, lines);
        case "members" -> GroupPages.members(cluster, given.text("group"), lines);
        case "history" -> GroupPages.history(cluster, given.text("group"), lines);
        case "group" -> GroupPages.describe(cluster, given.text("group"), lines);
        case "lag" -> GroupPages.explain(cluster, given.text("group"), lines);
        case "queue" -> QueuePages.describe(cluster, given.text("group"), lines);
        case "dead-letters" -> QueuePages.redrive(cluster, given.text("group"), true, lines);
        default -> throw new IllegalArgumentException("there is nothing named " + name);
      }
      return;
    }
    String body = StandardCharsets.UTF_8.decode(request.body()).toString();
    switch (name) {
      case "create-topic" -> TopicPages.create(cluster, given);
      case "delete-topic" -> cluster.admin().topics().delete(given.text("topic"));
      case "set" -> TopicPages.set(cluster, SettingsOf.TOPIC, given.text("topic"), given);
      case "set-node" -> TopicPages.set(cluster, SettingsOf.BROKER, given.text("node"), given);
      case "grow" ->
          cluster.admin().topics().grow(given.text("topic"), given.number("partitions", -1));
      case "trim" -> TopicPages.trim(cluster, given, lines);
      case "copy" -> RecordPages.copy(cluster, given, lines);
      case "delete-group" -> cluster.admin().groups().delete(given.text("group"));
      case "send" -> RecordPages.send(cluster, given.text("topic"), body, lines);
      case "set-user" -> cluster.admin().users().set(given.text("user"), body);
      case "delete-user" -> cluster.admin().users().delete(given.text("user"));
      case "add-rule" -> cluster.admin().accessRules().add(AccessPages.named(given));
      case "delete-rule" -> cluster.admin().accessRules().remove(AccessPages.named(given));
      case "seek" -> GroupPages.seek(cluster, given, lines);
      case "redrive" -> QueuePages.redrive(cluster, given.text("group"), false, lines);
      default -> throw new IllegalArgumentException("nothing named " + name + " can be done");
    }
    lines.add(new JsonLine().put("done", true));
  }
}

package io.millrace.cli.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.cli.schema.RegistrySettings.Node;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;

/// Asks a registry for schemas, by the REST API of Confluent's. `HttpURLConnection` does it because
/// it is in `java.base`, and starts faster than `HttpClient`. Not for several threads at once.
final class Registry {
  /// A larger answer is refused.
  private static final int MAX_ANSWER_BYTES = 4 << 20;

  /// The codes for no such subject, version and schema. A 404 without one of them comes from
  /// something that is no registry.
  private static final List<Integer> MISSING = List.of(40401, 40402, 40403);

  /// @param id 0 if it was asked for by its ID, which the answer does not repeat
  /// @param type `AVRO`, `JSON` or `PROTOBUF`
  record Entry(int id, String type, String text, List<Reference> references) {}

  record Reference(String subject, int version) {}

  /// @param isWhole false if it is too large, and `body` is only its beginning
  private record Answer(int status, String body, boolean isWhole) {}

  private final RegistrySettings settings;
  private final Duration limit;

  /// The node that is asked first: the last one that answered.
  private int current;

  /// @param limit for a whole request to one node. Then the next node is asked
  Registry(RegistrySettings settings, Duration limit) {
    this.settings = settings;
    this.limit = limit;
  }

  /// @param subject lets the registry find the context that the number belongs to; may be empty
  Entry byId(SchemaId id, String subject) throws IOException {
    String what = "schema " + id;
    if (id.guid() != null) {
      return get("/schemas/guids/" + id, what, subject);
    }
    String path = "/schemas/ids/" + id;
    if (subject.isEmpty()) {
      return get(path, what, "");
    }
    try {
      return get(path + "?subject=" + encoded(subject), what, subject);
    } catch (SchemaException e) {
      // Subjects need not be named after topics, and some registries insist on the one that is
      // asked for.
      String context = context(subject);
      return get(context.isEmpty() ? path : path + "?subject=" + encoded(context), what, context);
    }
  }

  /// The `:.NAME:` that a subject begins with; empty in the default context.
  private static String context(String subject) {
    return subject.startsWith(":.") ? subject.substring(0, subject.indexOf(':', 1) + 1) : "";
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  Entry latest(String subject) throws IOException {
    return get(versions(subject) + "latest", "subject '" + subject + "'", subject);
  }

  /// With versions that are marked as deleted, since records outlive them.
  Entry referenced(Reference reference) throws IOException {
    return get(
        versions(reference.subject) + reference.version + "?deleted=true",
        "version " + reference.version + " of subject '" + Json.excerpt(reference.subject) + "'",
        reference.subject);
  }

  private static String versions(String subject) {
    return "/subjects/" + encoded(subject) + "/versions/";
  }

  /// @param subject has the context of the schema, unless the answer names another
  private Entry get(String path, String what, String subject) throws IOException {
    List<Node> nodes = settings.nodes();
    for (int left = nodes.size() - 1; ; left--) {
      Node node = nodes.get(current);
      try {
        return entry(node, ask(node, path), what, subject);
      } catch (SchemaException | InterruptedIOException e) {
        throw e;
      } catch (IOException e) {
        if (left == 0) {
          throw e;
        }
        current = (current + 1) % nodes.size();
      }
    }
  }

  private static Entry entry(Node node, Answer answer, String what, String subject)
      throws IOException {
    String who = "the registry at " + node;
    if (answer.status == 401 || answer.status == 403) {
      throw new IOException(
          "%s refuses %s %s (HTTP %d). The file of --config needs a basic.auth.user.info that it"
                  .formatted(
                      who,
                      what,
                      node.authorization() == null ? "without a login" : "to this login",
                      answer.status)
              + " accepts, and no other schema.registry.url");
    }
    if (!answer.isWhole) {
      throw new IOException(
          "%s sends more than %d bytes for %s. Check its address"
              .formatted(who, MAX_ANSWER_BYTES, what));
    }
    JsonNode body;
    try {
      body = Json.tree(answer.body);
    } catch (SchemaException e) {
      body = Json.tree("{}");
    }
    if (answer.status == 404 && MISSING.contains(body.path("error_code").asInt())) {
      throw new SchemaException(who + " has no " + what);
    }
    if (answer.status != 200 || !body.path("schema").isTextual()) {
      String message = Json.excerpt(body.path("message").asText());
      throw new IOException(
          "%s answers HTTP %d%s in place of %s. %s"
              .formatted(
                  who,
                  answer.status,
                  message.isEmpty() ? "" : " (" + message + ")",
                  what,
                  answer.status >= 500 || answer.status == 429
                      ? "Try again later"
                      : "Check its address"));
    }
    List<Reference> references = new ArrayList<>();
    // A reference without a context is in that of the schema that has it.
    String context = context(body.path("subject").asText(subject));
    for (JsonNode each : body.path("references")) {
      String other = each.path("subject").asText();
      references.add(
          new Reference(
              context(other).isEmpty() ? context + other : other, each.path("version").asInt()));
    }
    // Registries leave the type out for Avro, which was the only one at first.
    return new Entry(
        body.path("id").asInt(),
        body.path("schemaType").asText("AVRO"),
        body.path("schema").asText(),
        references);
  }

  /// The time limits of a connection are for each read, and do not end an answer that trickles. An
  /// interrupt does, since it closes the socket of a virtual thread.
  private Answer ask(Node node, String path) throws IOException {
    FutureTask<Answer> request = new FutureTask<>(() -> exchange(node, path));
    Thread.ofVirtual().name("schema registry").start(request);
    try {
      return request.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new IOException(
          "the registry at %s has not answered in %d ms. Check its address, and that it runs"
              .formatted(node, limit.toMillis()),
          e);
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      throw new IOException(
          "the registry at %s cannot be reached: %s. Check %s"
              .formatted(
                  node,
                  cause instanceof UnknownHostException
                      ? "its name is unknown"
                      : Json.excerpt(String.valueOf(cause == null ? null : cause.getMessage())),
                  cause instanceof SSLException
                      ? "schema.registry.ssl.truststore.location in the file of --config"
                      : "its address, and that it runs"),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while asking the registry at " + node);
    } finally {
      request.cancel(true);
    }
  }

  private Answer exchange(Node node, String path) throws IOException {
    var connection = (HttpURLConnection) URI.create(node.url() + path).toURL().openConnection();
    SSLSocketFactory tls = settings.tls();
    if (tls != null && connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(tls);
    }
    // A redirect could take the login elsewhere.
    connection.setInstanceFollowRedirects(false);
    connection.setRequestProperty(
        "Accept", "application/vnd.schemaregistry.v1+json, application/json");
    if (node.authorization() != null) {
      connection.setRequestProperty("Authorization", node.authorization());
    }
    int status = connection.getResponseCode();
    try (InputStream in =
        status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
      byte[] body = in == null ? new byte[0] : in.readNBytes(MAX_ANSWER_BYTES + 1);
      return new Answer(
          status, new String(body, StandardCharsets.UTF_8), body.length <= MAX_ANSWER_BYTES);
    }
  }
}

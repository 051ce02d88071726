package io.millrace.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.host.Http;
import io.millrace.schema.RegistrySettings.Node;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLException;

/// Fetches schemas with the REST API of Confluent's schema registry. Not thread-safe.
final class Registry {
  /// A larger response is rejected.
  private static final int MAX_RESPONSE_BYTES = 4 << 20;

  /// The codes for no such subject, version and schema. A 404 without one of them comes from
  /// something that is no registry.
  private static final List<Integer> MISSING = List.of(40401, 40402, 40403);

  /// @param id 0 if it was requested by its ID, which the response does not repeat
  /// @param type `AVRO`, `JSON` or `PROTOBUF`
  record Entry(int id, String type, String text, List<Reference> references) {}

  record Reference(String subject, int version) {}

  private final Http http;
  private final RegistrySettings settings;
  private final Duration limit;

  /// The node to try first: the last one that responded.
  private int current;

  /// @param limit the timeout of a request to one node, after which the next node is tried
  Registry(Http http, RegistrySettings settings, Duration limit) {
    this.http = http;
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

  /// Includes soft-deleted versions, because records outlive them.
  Entry referenced(Reference reference) throws IOException {
    return get(
        versions(reference.subject) + reference.version + "?deleted=true",
        "version " + reference.version + " of subject '" + Json.excerpt(reference.subject) + "'",
        reference.subject);
  }

  private static String versions(String subject) {
    return "/subjects/" + encoded(subject) + "/versions/";
  }

  /// @param subject has the context of the schema, unless the response names another
  private Entry get(String path, String what, String subject) throws IOException {
    List<Node> nodes = settings.nodes();
    for (int left = nodes.size() - 1; ; left--) {
      Node node = nodes.get(current);
      try {
        return entry(node, send(node, path), what, subject);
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

  private static Entry entry(Node node, Http.Response response, String what, String subject)
      throws IOException {
    String who = "the registry at " + node;
    if (response.status() == 401 || response.status() == 403) {
      throw new IOException(
          "%s refuses %s %s (HTTP %d). The file of --config needs a basic.auth.user.info that it"
                  .formatted(
                      who,
                      what,
                      node.authorization() == null
                          ? "without credentials"
                          : "with these credentials",
                      response.status())
              + " accepts, and no other schema.registry.url");
    }
    JsonNode body;
    try {
      body = Json.tree(response.text());
    } catch (SchemaException e) {
      body = Json.tree("{}");
    }
    if (response.status() == 404 && MISSING.contains(body.path("error_code").asInt())) {
      throw new SchemaException(who + " has no " + what);
    }
    if (response.status() != 200 || !body.path("schema").isTextual()) {
      String message = Json.excerpt(body.path("message").asText());
      throw new IOException(
          "%s returns HTTP %d%s instead of %s. %s"
              .formatted(
                  who,
                  response.status(),
                  message.isEmpty() ? "" : " (" + message + ")",
                  what,
                  response.status() >= 500 || response.status() == 429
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

  private Http.Response send(Node node, String path) throws IOException {
    Map<String, String> headers = new HashMap<>();
    headers.put("Accept", "application/vnd.schemaregistry.v1+json, application/json");
    if (node.authorization() != null) {
      headers.put("Authorization", node.authorization());
    }
    try {
      return http.send(
          new Http.Request(
              "GET",
              withValidHost(URI.create(node.url() + path)),
              headers,
              ByteBuffer.allocate(0),
              settings.tls(),
              limit,
              MAX_RESPONSE_BYTES));
    } catch (SocketTimeoutException e) {
      throw new IOException(
          "the registry at %s has not responded in %d ms. Check its address, and that it runs"
              .formatted(node, limit.toMillis()),
          e);
    } catch (IOException e) {
      boolean isUnreachable =
          e instanceof SocketException
              || e instanceof UnknownHostException
              || e instanceof SSLException;
      throw new IOException(
          "the registry at %s %s: %s. Check %s"
              .formatted(
                  node,
                  isUnreachable ? "cannot be reached" : "sent no usable response",
                  e instanceof UnknownHostException
                      ? "its name is unknown"
                      : Json.excerpt(String.valueOf(e.getMessage())),
                  e instanceof SSLException
                      ? "schema.registry.ssl.truststore.location in the file of --config"
                      : "its address, and that it runs"),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the registry at " + node);
    }
  }

  /// The JDK's client rejects host names with an underscore, which containers often have. Without
  /// TLS, the address can replace such a name.
  private static URI withValidHost(URI uri) throws UnknownHostException {
    if (uri.getHost() != null || !uri.getScheme().equals("http")) {
      return uri;
    }
    String name = uri.getRawAuthority().replaceFirst(":\\d+$", "");
    String address = InetAddress.getByName(name).getHostAddress();
    return URI.create(
        "http://"
            + (address.contains(":") ? "[" + address + "]" : address)
            + uri.toString().substring("http://".length() + name.length()));
  }
}

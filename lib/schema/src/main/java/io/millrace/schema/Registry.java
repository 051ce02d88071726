package io.millrace.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.millrace.host.Http;
import io.millrace.schema.RegistrySettings.Node;
import io.millrace.schema.model.Json;
import io.millrace.schema.model.Reference;
import io.millrace.schema.model.SchemaException;
import io.millrace.schema.model.SchemaType;
import io.millrace.schema.text.Printable;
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
import org.jspecify.annotations.Nullable;

/// A client of the REST API of Confluent's schema registry. Several threads may use it.
public final class Registry {
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(15);

  /// A larger response is rejected.
  private static final int MAX_RESPONSE_BYTES = 4 << 20;

  /// The codes for no such subject, version and schema. A 404 without one of them comes from
  /// something that is no registry.
  private static final List<Integer> MISSING = List.of(40401, 40402, 40403);

  /// A registered schema.
  ///
  /// @param id 0 if it was requested by its ID, which the response does not repeat
  /// @param version 0 if it was requested by its ID
  /// @param type `AVRO`, `JSON` or `PROTOBUF`
  public record Entry(int id, int version, String type, String text, List<Reference> references) {}

  /// The registry has understood a request, and refuses it.
  public static final class Refused extends SchemaException {
    private static final long serialVersionUID = 1;

    private final int status;

    Refused(int status, String message) {
      super(message);
      this.status = status;
    }

    /// The status of the HTTP response.
    public int status() {
      return status;
    }
  }

  private final Http http;
  private final RegistrySettings settings;
  private final Duration limit;

  /// The node to try first: the last one that responded.
  private volatile int current;

  public Registry(Http http, RegistrySettings settings) {
    this(http, settings, REQUEST_LIMIT);
  }

  /// @param limit the timeout of a request to one node, after which the next node is tried
  Registry(Http http, RegistrySettings settings, Duration limit) {
    this.http = http;
    this.settings = settings;
    this.limit = limit;
  }

  /// Whether this is the registry of a Millrace cluster, reached through its Kafka listener.
  public boolean isBuiltIn() {
    return settings.isBuiltIn();
  }

  /// The body of a request that registers, looks up or checks a schema.
  public static ObjectNode request(SchemaType type, String text, List<Reference> references) {
    ObjectNode body =
        JsonNodeFactory.instance.objectNode().put("schemaType", type.name()).put("schema", text);
    return body.set("references", Reference.toJson(references));
  }

  /// Registers a schema unless the subject has it, and returns its ID.
  @CanIgnoreReturnValue
  public int register(String subject, ObjectNode request) throws IOException {
    return call("POST", path(subject) + "/versions", request).path("id").asInt();
  }

  /// Returns the version of a subject that has this schema.
  public Entry lookUp(String subject, ObjectNode request) throws IOException {
    return entry(call("POST", path(subject), request), subject);
  }

  /// Deletes a subject or one of its versions.
  ///
  /// @param version empty for all
  /// @param isPermanent whether it is removed for good, after a soft deletion if it needs one
  public void delete(String subject, String version, boolean isPermanent) throws IOException {
    String path = path(subject) + (version.isEmpty() ? "" : "/versions/" + encoded(version));
    try {
      call("DELETE", path, null);
    } catch (Refused e) {
      if (!isPermanent || e.status != 404) {
        throw e;
      }
    }
    if (isPermanent) {
      call("DELETE", path + "?permanent=true", null);
    }
  }

  /// Receives the schemas of a list.
  public interface Visitor {
    void visit(JsonNode schema) throws IOException;
  }

  /// Lists the schemas of all contexts. Pages shrink until their texts fit into a response.
  public void forEachSchema(String query, Visitor visitor) throws IOException {
    for (int offset = 0, limit = 500; ; ) {
      JsonNode page;
      try {
        page =
            call(
                "GET",
                "/schemas?subjectPrefix=%3A*%3A&" + query + "&offset=" + offset + "&limit=" + limit,
                null);
      } catch (Refused e) {
        if (limit == 1 || e.status != 422) {
          throw e;
        }
        limit = Math.max(1, limit / 8);
        continue;
      }
      for (JsonNode each : page) {
        visitor.visit(each);
      }
      if (page.size() != limit) {
        return;
      }
      offset += limit;
    }
  }

  /// Sends any request, and returns the response.
  ///
  /// @throws Refused if the registry responds with one of its own errors
  @CanIgnoreReturnValue
  public JsonNode call(String method, String path, @Nullable JsonNode body) throws IOException {
    return call(new Request(method, path, body == null ? "" : body.toString(), "", "the request"));
  }

  /// @param missing what the registry lacks if it responds with 404; empty to show its own message
  /// @param what is asked for, for messages
  private record Request(String method, String path, String body, String missing, String what) {}

  /// Returns the schema with an ID.
  ///
  /// @param subject lets the registry find the context that the number belongs to; may be empty
  public Entry byId(SchemaId id, String subject) throws IOException {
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

  /// Escapes a part of a path or of a query.
  public static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /// Returns a version of a subject.
  ///
  /// @param version a number, or `latest`
  public Entry version(String subject, String version) throws IOException {
    String what =
        (version.equals("latest") ? "" : "version " + version + " of ")
            + "subject '"
            + subject
            + "'";
    return get(path(subject) + "/versions/" + encoded(version), what, subject);
  }

  /// Includes soft-deleted versions, because records outlive them.
  Entry referenced(Reference reference) throws IOException {
    return get(
        path(reference.subject()) + "/versions/" + reference.version() + "?deleted=true",
        "version "
            + reference.version()
            + " of subject '"
            + Json.excerpt(reference.subject())
            + "'",
        reference.subject());
  }

  /// The path of a subject.
  public static String path(String subject) {
    return "/subjects/" + encoded(subject);
  }

  /// @param subject has the context of the schema, unless the response names another
  private Entry get(String path, String what, String subject) throws IOException {
    return entry(call(new Request("GET", path, "", what, what)), subject);
  }

  private JsonNode call(Request request) throws IOException {
    List<Node> nodes = settings.nodes();
    int index = current;
    for (int left = nodes.size() - 1; ; left--) {
      try {
        JsonNode body = body(nodes.get(index), send(nodes.get(index), request), request);
        current = index;
        return body;
      } catch (SchemaException | InterruptedIOException e) {
        throw e;
      } catch (IOException e) {
        if (left == 0) {
          throw e;
        }
        index = (index + 1) % nodes.size();
      }
    }
  }

  private JsonNode body(Node node, Http.Response response, Request request) throws IOException {
    String who = isBuiltIn() ? "the cluster's registry" : "the registry at " + node;
    int status = response.status();
    if (!isBuiltIn() && (status == 401 || status == 403)) {
      throw new IOException(
          "%s refuses %s %s (HTTP %d). The file of --config needs a basic.auth.user.info that it"
                  .formatted(
                      who,
                      request.what,
                      node.authorization() == null
                          ? "without credentials"
                          : "with these credentials",
                      status)
              + " accepts, and no other schema.registry.url");
    }
    JsonNode body;
    try {
      body = Json.tree(response.text());
    } catch (SchemaException e) {
      body = MissingNode.getInstance();
    }
    boolean wantsSchema = !request.missing.isEmpty();
    if (status == 200 && (wantsSchema ? body.path("schema").isTextual() : !body.isMissingNode())) {
      return body;
    } else if (wantsSchema && status == 404 && MISSING.contains(body.path("error_code").asInt())) {
      throw new Refused(status, who + " has no " + request.missing);
    } else if ((!wantsSchema || isBuiltIn()) && status / 100 == 4 && body.has("error_code")) {
      throw new Refused(status, Printable.message(body.path("message").asText()));
    } else if (isBuiltIn()) {
      throw new IOException(Printable.message(body.path("message").asText()));
    }
    String message = Json.excerpt(body.path("message").asText());
    throw new IOException(
        "%s returns HTTP %d%s instead of %s. %s"
            .formatted(
                who,
                status,
                message.isEmpty() ? "" : " (" + message + ")",
                wantsSchema ? request.what : "a result",
                status >= 500 || status == 429 ? "Try again later" : "Check its address"));
  }

  private static Entry entry(JsonNode body, String subject) {
    // A reference without a context is in that of the schema that has it.
    String context = context(body.path("subject").asText(subject));
    List<Reference> references = new ArrayList<>(Reference.listOf(body.path("references")));
    references.replaceAll(
        each ->
            context(each.subject()).isEmpty()
                ? new Reference(each.name(), context + each.subject(), each.version())
                : each);
    // Registries leave the type out for Avro, which was the only one at first.
    return new Entry(
        body.path("id").asInt(),
        body.path("version").asInt(),
        body.path("schemaType").asText("AVRO"),
        body.path("schema").asText(),
        references);
  }

  private Http.Response send(Node node, Request request) throws IOException {
    Map<String, String> headers = new HashMap<>();
    headers.put("Accept", "application/vnd.schemaregistry.v1+json, application/json");
    if (!request.body.isEmpty()) {
      headers.put("Content-Type", "application/vnd.schemaregistry.v1+json");
    }
    if (node.authorization() != null) {
      headers.put("Authorization", node.authorization());
    }
    try {
      return http.send(
          new Http.Request(
              request.method,
              withValidHost(URI.create(node.url() + request.path)),
              headers,
              ByteBuffer.wrap(request.body.getBytes(StandardCharsets.UTF_8)),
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

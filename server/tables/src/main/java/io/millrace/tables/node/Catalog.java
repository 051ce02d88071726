package io.millrace.tables.node;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.millrace.host.StoreAddress;
import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import io.millrace.listeners.access.Operation;
import io.millrace.listeners.access.Permissions;
import io.millrace.listeners.access.ResourceType;
import io.millrace.metadata.record.TableRecord;
import io.millrace.metadata.table.Tables;
import io.millrace.schema.model.Json;
import io.millrace.tables.state.TableNames;
import io.millrace.tables.work.TableServices;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Serves Iceberg's REST catalog, read-only and with one namespace. Loading a table needs `READ` on
/// its topic.
///
/// @param rights empty if ACLs are off
public record Catalog(TableServices services, Optional<Permissions> rights) {
  private static final String NAMESPACE = "topics";

  /// Clients call nothing that is not listed.
  private static final List<String> ENDPOINTS =
      List.of(
          "GET /v1/{prefix}/namespaces",
          "GET /v1/{prefix}/namespaces/{namespace}",
          "HEAD /v1/{prefix}/namespaces/{namespace}",
          "GET /v1/{prefix}/namespaces/{namespace}/tables",
          "GET /v1/{prefix}/namespaces/{namespace}/tables/{table}",
          "HEAD /v1/{prefix}/namespaces/{namespace}/tables/{table}");

  /// The routes, as method and path.
  public static List<String> routes() {
    return Stream.concat(Stream.of("GET /v1/config"), ENDPOINTS.stream())
        .map(each -> each.replace("/{prefix}", "").replace("/v1", "/iceberg/v1"))
        .toList();
  }

  HttpReply answer(HttpRequest request) throws InterruptedException {
    List<String> path = request.target().segments();
    if (!request.isReadOnly()) {
      return error(
          HttpReply.FORBIDDEN,
          "ForbiddenException",
          "This catalog is read-only, and issues no tokens. Tables change with their topics.");
    }
    String route = path.size() > 2 && path.get(1).equals("v1") ? path.get(2) : "";
    if (route.equals("config") && path.size() == 3) {
      return ok(request, config());
    } else if (!route.equals("namespaces")
        || path.size() > 6
        || (path.size() > 4 && !path.get(4).equals("tables"))) {
      return error(
          HttpReply.NOT_FOUND, "NotFoundException", "The catalog's routes begin with /iceberg/v1.");
    }
    String namespace = path.size() > 3 ? path.get(3) : request.target().text("parent", NAMESPACE);
    if (!namespace.equals(NAMESPACE)) {
      return error(
          HttpReply.NOT_FOUND,
          path.size() == 6 ? "NoSuchTableException" : "NoSuchNamespaceException",
          "There is no namespace '%s', only '%s'.".formatted(Json.excerpt(namespace), NAMESPACE));
    }
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    switch (path.size()) {
      case 3 -> {
        ArrayNode namespaces = body.putArray("namespaces");
        if (request.target().text("parent", "").isEmpty()) {
          namespaces.addArray().add(NAMESPACE);
        }
      }
      case 4 -> {
        body.putArray("namespace").add(NAMESPACE);
        body.putObject("properties");
      }
      case 5 -> list(body.putArray("identifiers"));
      default -> {
        return load(request, path.get(5));
      }
    }
    return ok(request, body);
  }

  /// These are defaults, because an engine may reach the store at another address.
  private ObjectNode config() {
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    ObjectNode defaults = body.putObject("defaults");
    Optional<StoreAddress> store = services.warehouse().own();
    store
        .flatMap(StoreAddress::endpoint)
        .ifPresent(
            endpoint ->
                defaults
                    .put("s3.endpoint", endpoint.toString())
                    .put("s3.path-style-access", "true")
                    .put("client.region", "us-east-1"));
    store.flatMap(StoreAddress::region).ifPresent(region -> defaults.put("client.region", region));
    body.putObject("overrides");
    ENDPOINTS.forEach(body.putArray("endpoints")::add);
    return body;
  }

  private void list(ArrayNode identifiers) {
    TableNames.of(services.image())
        .forEach(
            (name, table) -> {
              if (Tables.hasBegun(table) && mayDescribe(table.topic())) {
                identifiers.addObject().put("name", name).putArray("namespace").add(NAMESPACE);
              }
            });
  }

  private boolean mayDescribe(String topic) {
    return rights
        .map(each -> each.allows(Operation.DESCRIBE, ResourceType.TOPIC, topic))
        .orElse(true);
  }

  private HttpReply load(HttpRequest request, String name) throws InterruptedException {
    TableRecord table = TableNames.of(services.image()).get(name);
    String topic = table == null ? name : table.topic();
    // Also for a missing table, so that the answer does not show which exist.
    if (!rights
        .map(each -> each.authorize(Operation.READ, ResourceType.TOPIC, topic))
        .orElse(true)) {
      return error(
          HttpReply.FORBIDDEN,
          "ForbiddenException",
          "Table '%s' needs READ on its topic.".formatted(Json.excerpt(name)));
    } else if (table == null || !Tables.hasBegun(table)) {
      return error(
          HttpReply.NOT_FOUND,
          "NoSuchTableException",
          "There is no table '%s'. Set table.enable=true on the topic."
              .formatted(Json.excerpt(name)));
    }
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    if (!request.method().equals("HEAD")) {
      try {
        byte[] metadata = services.warehouse().get(table.metadata());
        body.put("metadata-location", table.metadata())
            .putRawValue("metadata", new RawValue(new String(metadata, StandardCharsets.UTF_8)));
      } catch (IOException e) {
        return error(
            HttpReply.UNAVAILABLE, "ServiceUnavailableException", String.valueOf(e.getMessage()));
      }
    }
    return ok(request, body);
  }

  private static HttpReply ok(HttpRequest request, ObjectNode body) {
    return request.method().equals("HEAD")
        ? HttpReply.of(HttpReply.NO_CONTENT, HttpReply.JSON, "")
        : HttpReply.of(HttpReply.OK, HttpReply.JSON, body.toString());
  }

  private static HttpReply error(int status, String type, String message) {
    return HttpReply.of(status, HttpReply.JSON, errorJson(status, type, message));
  }

  static String errorJson(int status, String type, String message) {
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    body.putObject("error").put("message", message).put("type", type).put("code", status);
    return body.toString();
  }
}

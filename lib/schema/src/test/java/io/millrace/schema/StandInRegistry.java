package io.millrace.schema;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.millrace.schema.text.JsonLine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// The part of a schema registry that the commands ask, on the loopback address.
public final class StandInRegistry implements AutoCloseable {
  private record Answer(int status, String body) {}

  private final HttpServer server;
  private final Map<String, Answer> answers = new ConcurrentHashMap<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private volatile @Nullable String required;

  public StandInRegistry() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /// Makes a schema the only version of a subject. Apostrophes in it stand for quotes.
  ///
  /// @param references subjects whose first versions it needs
  public void add(int id, String subject, String type, String schema, String... references) {
    JsonLine body = new JsonLine().put("schema", schema.replace('\'', '"'));
    if (!type.equals("AVRO")) {
      body.put("schemaType", type);
    }
    body.put(
        "references",
        List.of(references).stream()
            .map(each -> new JsonLine().put("name", each).put("subject", each).put("version", 1))
            .map(JsonLine::toString)
            .toList());
    answer("/schemas/ids/" + id, 200, body.toString());
    body.put("subject", subject).put("version", 1).put("id", id);
    answer("/subjects/" + subject + "/versions/1", 200, body.toString());
    answer("/subjects/" + subject + "/versions/latest", 200, body.toString());
  }

  /// Sets the answer for a path. If the path has a query, the answer is only for that.
  public void answer(String path, int status, String body) {
    answers.put(path, new Answer(status, body));
  }

  /// Refuses requests without this header `Authorization`.
  public void require(String authorization) {
    required = authorization;
  }

  List<String> requests() {
    return requests;
  }

  private void handle(HttpExchange exchange) throws IOException {
    requests.add(exchange.getRequestURI().toString());
    String path = exchange.getRequestURI().getPath();
    int code = path.startsWith("/schemas") ? 40403 : 40401;
    String wanted = required;
    Answer answer =
        wanted != null && !wanted.equals(exchange.getRequestHeaders().getFirst("Authorization"))
            ? new Answer(401, "{\"error_code\":401}")
            : answers.getOrDefault(
                path + "?" + exchange.getRequestURI().getQuery(),
                answers.getOrDefault(path, new Answer(404, "{\"error_code\":" + code + "}")));
    byte[] body = answer.body.getBytes(StandardCharsets.UTF_8);
    try (exchange) {
      // On a connection that stays, each answer would wait for a delayed acknowledgement.
      exchange.getResponseHeaders().set("Connection", "close");
      exchange.getResponseHeaders().set("Location", url() + "/moved");
      exchange.sendResponseHeaders(answer.status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}

package io.millrace.registry.node;

import io.millrace.broker.fixture.InProcessBroker;
import io.millrace.broker.fixture.MetricsPage;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/// A broker whose registry is called over HTTP.
record RegistryNode(InProcessBroker broker, HttpClient http) implements Closeable {
  static RegistryNode start(Path directory, String... settings) throws Exception {
    return new RegistryNode(
        InProcessBroker.startWith(
            directory, "http.listeners=http://127.0.0.1:0\n" + String.join("\n", settings)),
        HttpClient.newHttpClient());
  }

  /// Returns the status.
  int call(String method, String path, String body) throws Exception {
    return http.send(
            HttpRequest.newBuilder(URI.create("http://" + broker.web().getFirst() + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }

  /// The body of a call with a primitive type of Avro as its schema.
  static String schema(String type) {
    return "{\"schema\":\"\\\"" + type + "\\\"\"}";
  }

  int register(String subject, String type) throws Exception {
    return call("POST", "/subjects/" + subject + "/versions", schema(type));
  }

  MetricsPage page() throws Exception {
    return MetricsPage.of(broker);
  }

  /// The samples above zero that begin with a prefix, without it.
  Map<String, Double> counted(String prefix) throws Exception {
    Map<String, Double> found = new TreeMap<>();
    page()
        .samples()
        .forEach(
            (name, value) -> {
              if (name.startsWith(prefix) && value > 0) {
                found.put(name.substring(prefix.length()).replace("\"", ""), value);
              }
            });
    return found;
  }

  @Override
  public void close() throws IOException {
    http.close();
    broker.close();
  }
}

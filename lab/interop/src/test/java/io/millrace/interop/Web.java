package io.millrace.interop;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.regex.Pattern;

/// Calls the HTTP address of a node. Apostrophes stand for quotes, in requests and in responses.
public record Web(HttpClient http, int port) {
  public Web(int port) {
    this(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(), port);
  }

  public HttpRequest.Builder request(String path, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    return headers.length == 0 ? request : request.headers(headers);
  }

  public HttpResponse<String> send(String method, String path, String body, String... headers)
      throws IOException, InterruptedException {
    return http.send(
        request(path, headers)
            .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /// Returns the status, a space and the body.
  public String call(String method, String path, String body, String... headers)
      throws IOException, InterruptedException {
    HttpResponse<String> response = send(method, path, body, headers);
    return response.statusCode() + " " + response.body().replace('"', '\'').strip();
  }

  public String get(String path, String... headers) throws IOException, InterruptedException {
    return call("GET", path, "", headers);
  }

  public String post(String path, String body, String... headers)
      throws IOException, InterruptedException {
    return call("POST", path, body, headers);
  }

  /// The body of a request that registers a schema.
  public static String schema(String type, String text) {
    return "{'schemaType':'" + type + "','schema':'" + text.replace("'", "\\'") + "'}";
  }

  /// The first group of a pattern in a text.
  public static String find(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .findFirst()
        .orElseThrow(() -> new AssertionError(text))
        .group(1);
  }
}

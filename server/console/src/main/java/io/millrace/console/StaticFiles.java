package io.millrace.console;

import io.millrace.http.HttpReply;
import io.millrace.http.HttpRequest;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The files of the console: its own, and those of two libraries, which come as WebJars.
final class StaticFiles {
  /// The names of own files. They have no directory, so no other resource can be requested.
  private static final Pattern FILE = Pattern.compile("/[a-z-]+\\.(css|js|svg)");

  /// Each has the name of a WebJar, and a path in it.
  private static final Map<String, List<String>> LIBRARIES =
      Map.of(
          "/uplot.js", List.of("uplot", "dist/uPlot.esm.js"),
          "/uplot.css", List.of("uplot", "dist/uPlot.min.css"),
          "/diff.js", List.of("diff", "dist/diff.min.js"));

  private static final Map<String, String> CONTENT_TYPES =
      Map.of(
          "html",
          "text/html; charset=utf-8",
          "css",
          "text/css; charset=utf-8",
          "js",
          "text/javascript; charset=utf-8",
          "svg",
          "image/svg+xml");

  private final Map<String, byte[]> loaded = new ConcurrentHashMap<>();

  HttpReply answer(HttpRequest request) throws IOException {
    String path = request.target().path().equals("/") ? "/console.html" : request.target().path();
    byte[] content =
        path.equals("/console.html") || FILE.matcher(path).matches() ? content(path) : null;
    if (content == null || !request.isReadOnly()) {
      return HttpReply.text(
          HttpReply.NOT_FOUND, "There is no such page. /openapi.json lists the routes.\n");
    }
    CRC32C checksum = new CRC32C();
    checksum.update(content);
    String tag = "\"" + checksum.getValue() + "\"";
    String type = CONTENT_TYPES.getOrDefault(path.substring(path.lastIndexOf('.') + 1), "");
    return HttpReply.of(
            request.header("if-none-match").equals(tag) ? HttpReply.NOT_MODIFIED : HttpReply.OK,
            type,
            content)
        .with("ETag", tag)
        .with("Cache-Control", "no-cache");
  }

  private byte @Nullable [] content(String path) throws IOException {
    if (!loaded.containsKey(path)) {
      List<String> library = LIBRARIES.get(path);
      try (InputStream in =
          StaticFiles.class.getResourceAsStream(
              library == null
                  ? path.substring(1)
                  : inWebJar(library.getFirst(), library.getLast()))) {
        if (in != null) {
          loaded.put(path, in.readAllBytes());
        }
      }
    }
    return loaded.get(path);
  }

  private static String inWebJar(String name, String path) throws IOException {
    Properties build = new Properties();
    try (InputStream in =
        StaticFiles.class.getResourceAsStream(
            "/META-INF/maven/org.webjars.npm/" + name + "/pom.properties")) {
      build.load(Objects.requireNonNull(in, name));
    }
    return "/META-INF/resources/webjars/" + name + "/" + build.getProperty("version") + "/" + path;
  }
}

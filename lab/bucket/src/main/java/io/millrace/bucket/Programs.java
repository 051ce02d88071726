package io.millrace.bucket;

import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds the programs of the S3 servers, and probes them.
final class Programs {
  private Programs() {}

  /// The folder where `build/test` and the tests install programs.
  static Path cache() {
    String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
    return Path.of(System.getenv().getOrDefault("XDG_CACHE_HOME", home + "/.cache"), "millrace");
  }

  static Optional<Path> weed() {
    Stream<Path> path =
        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)).map(Path::of);
    return Stream.concat(path, Stream.of(cache().resolve("seaweedfs/bin")))
        .map(folder -> folder.resolve("weed").toAbsolutePath())
        .filter(Files::isExecutable)
        .findFirst();
  }

  /// Sends an unsigned request to 127.0.0.1. Returns its status, or 0 if there is no response.
  static int status(String method, int port, String path) {
    try {
      URI uri = URI.create("http://127.0.0.1:" + port + path);
      HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
      try {
        connection.setRequestMethod(method);
        connection.setReadTimeout(20_000);
        return connection.getResponseCode();
      } finally {
        connection.disconnect();
      }
    } catch (IOException e) {
      return 0;
    }
  }
}

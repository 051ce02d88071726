package io.millrace.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A Maven repository that shares all groups but `io.millrace` with the developer's, by symbolic
/// links. Nothing is downloaded twice, and no earlier install can hide a broken one.
final class LocalRepository implements AutoCloseable {
  private final List<Path> links = new ArrayList<>();
  private final Path root;

  LocalRepository(Path shared, Path root) throws IOException {
    this.root = root;
    link(shared, root, "io");
    link(shared.resolve("io"), root.resolve("io"), "millrace");
  }

  Path root() {
    return root;
  }

  /// Moves away what a page has installed, so that the next one cannot rely on it.
  void moveInstalledTo(Path directory) throws IOException {
    Path installed = root.resolve("io/millrace");
    if (Files.exists(installed)) {
      Files.move(installed, directory.resolve("installed"));
    }
  }

  private void link(Path shared, Path own, String except) throws IOException {
    Files.createDirectories(own);
    if (Files.isDirectory(shared)) {
      try (Stream<Path> groups = Files.list(shared.toAbsolutePath())) {
        for (Path group : groups.filter(each -> !each.endsWith(except)).toList()) {
          links.add(Files.createSymbolicLink(own.resolve(group.getFileName()), group));
        }
      }
    }
  }

  /// JUnit warns of each link that leads out of a temporary directory.
  @Override
  public void close() throws IOException {
    for (Path link : links) {
      Files.delete(link);
    }
  }
}

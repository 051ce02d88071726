import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Lists the files of a checkout.
final class SourceFiles {
  /// Running tests and brokers create and delete files in some of these folders.
  private static final Set<String> SKIPPED =
      Set.of("target", ".git", "node_modules", "millrace-data");

  private SourceFiles() {}

  static List<Path> in(Path directory) throws IOException {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> children = Files.list(directory)) {
      for (Path child : children.sorted().toList()) {
        if (!Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)) {
          files.add(child);
        } else if (!SKIPPED.contains(child.getFileName().toString())) {
          files.addAll(in(child));
        }
      }
    }
    return files;
  }
}

package io.millrace.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What a clone would have if the work tree were committed: no ignored files, so nothing built.
final class FreshCopy {
  private final Path root;
  private final Set<Path> topLevel = new HashSet<>();

  FreshCopy(Path checkout, Path root) throws IOException, InterruptedException {
    this.root = root;
    Process git =
        new ProcessBuilder("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard")
            .directory(checkout.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String names = new String(git.getInputStream().readAllBytes(), UTF_8);
    assertThat(git.waitFor()).as("the exit code of git ls-files in %s", checkout).isZero();
    for (String name : Pattern.compile("\0").splitAsStream(names).distinct().toList()) {
      // Git lists a deleted file until that is staged.
      if (Files.exists(checkout.resolve(name), NOFOLLOW_LINKS)) {
        Files.createDirectories(root.resolve(name).getParent());
        Files.copy(checkout.resolve(name), root.resolve(name), COPY_ATTRIBUTES, NOFOLLOW_LINKS);
        topLevel.add(root.resolve(Path.of(name).getName(0)));
      }
    }
    topLevel.add(root.resolve("target"));
  }

  Path root() {
    return root;
  }

  /// Moves away the data and files that a page has made, so that the next one cannot rely on them.
  /// What Maven has built stays.
  void moveNewFilesTo(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(root)) {
      for (Path file : files.filter(each -> !topLevel.contains(each)).toList()) {
        Files.move(file, directory.resolve(file.getFileName()));
      }
    }
  }
}

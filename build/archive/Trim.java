import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Removes the native libraries for other platforms from the jars in a directory. The archive's
/// Java runtime is for one platform anyway, and they are a sixth of its size.
final class Trim {
  /// The names that the codecs have for the folder of a platform.
  private static final Map<String, String> FOLDERS =
      Map.of("Linux amd64", "linux/(amd64|x86_64)", "Linux aarch64", "linux/aarch64");

  private Trim() {}

  public static void main(String[] args) throws IOException {
    String own = FOLDERS.get(System.getProperty("os.name") + " " + System.getProperty("os.arch"));
    if (own == null) {
      return;
    }
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(Path.of(args[0]), "*.jar")) {
      for (Path jar : jars) {
        trim(jar, own);
      }
    }
  }

  /// Netty's libraries all go: the consensus engine brings them, but uses our transport.
  private static void trim(Path jar, String own) throws IOException {
    try (FileSystem content = FileSystems.newFileSystem(jar)) {
      List<Path> foreign;
      try (Stream<Path> files = Files.walk(content.getPath("/"))) {
        foreign =
            files
                .filter(file -> file.toString().matches(".*\\.(so|a|dll|dylib|jnilib)"))
                .filter(file -> !file.toString().matches("(?i).*/" + own + "/.*"))
                .toList();
      }
      for (Path file : foreign) {
        Files.delete(file);
      }
    }
  }
}

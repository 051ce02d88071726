import com.google.googlejavaformat.java.Formatter;
import com.google.googlejavaformat.java.FormatterException;
import com.google.googlejavaformat.java.ImportOrderer;
import com.google.googlejavaformat.java.JavaFormatterOptions;
import com.google.googlejavaformat.java.RemoveUnusedImports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Checks or applies the format of every Java source and Markdown file of the project. Needs JDK
/// 25, because google-java-format parses with the compiler that it runs on.
///
/// Usage: `Format check` (exit code 1 and a list of files if something differs) or `Format apply`.
/// Further arguments limit it to these folders.
public final class Format {
  public static void main(String[] args) throws Exception {
    boolean apply = args[0].equals("apply");
    List<Path> differing =
        sources(Path.of("")).parallelStream()
            .filter(file -> args.length == 1 || Stream.of(args).skip(1).anyMatch(file::startsWith))
            .filter(file -> differs(file, apply))
            .toList();
    differing.forEach(
        file -> System.err.println((apply ? "formatted " : "not formatted: ") + file));
    if (!apply && !differing.isEmpty()) {
      System.err.println("Run `mvn -N validate -Dformat=apply` to format them.");
      System.exit(1);
    }
  }

  /// Returns whether a file is misformatted, and formats it if `apply` is set.
  private static boolean differs(Path file, boolean apply) {
    try {
      String source = Files.readString(file);
      String formatted =
          file.toString().endsWith(".md") ? Markdown.wrap(source) : formatJava(source);
      if (apply && !formatted.equals(source)) {
        Files.writeString(file, formatted);
      }
      return !formatted.equals(source);
    } catch (IOException | FormatterException e) {
      throw new IllegalStateException("cannot format " + file + ": " + e.getMessage(), e);
    }
  }

  private static String formatJava(String source) throws FormatterException {
    String ordered = ImportOrderer.reorderImports(source, JavaFormatterOptions.Style.GOOGLE);
    return new Formatter().formatSource(RemoveUnusedImports.removeUnusedImports(ordered));
  }

  private static List<Path> sources(Path root) throws IOException {
    return SourceFiles.in(root).stream()
        .filter(path -> path.toString().matches("(build|.*/src)/.*\\.java|.*\\.md"))
        .toList();
  }
}

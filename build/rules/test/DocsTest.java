import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that the names in the project's Markdown files exist: linked pages and their headings,
/// and the classes, members and settings in code spans.
final class DocsTest {
  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```$");
  private static final Pattern CODE_SPAN = Pattern.compile("`[^`]+`");
  private static final Pattern LINK = Pattern.compile("]\\((?!\\w+:)(([^)#]*)(?:#([^)]*))?)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

  /// A class, with a member if one follows.
  private static final Pattern CLASS =
      Pattern.compile("(?<![\\w.$/*-])([A-Z]\\w*[a-z]\\w*)(?:\\.([a-z]\\w*))?");

  /// A setting has at least three parts. With fewer it looks like a file.
  private static final Pattern SETTING = Pattern.compile("(?<![\\w./-])[a-z]+(?:\\.[a-z]+){2,}");

  private static final Pattern COMMENT = Pattern.compile("(?m)//.*$");
  private static final Pattern DECLARATION =
      Pattern.compile("(?:class|interface|record|enum) ([A-Z]\\w*)");
  private static final Pattern WORD = Pattern.compile("[A-Za-z_]\\w*");
  private static final Pattern DOTTED = Pattern.compile("(?<![a-z])[a-z]\\w*+(?:\\.\\w++){2,}");

  /// The words in the sources that declare a class, by its name.
  private final Map<String, Set<String>> members = new HashMap<>();

  private final Set<String> words = new HashSet<>();
  private final TreeSet<String> dotted = new TreeSet<>();
  private final List<String> missing = new ArrayList<>();

  @Test
  void namesInTheDocsExist() throws IOException {
    assertThat(missing(Path.of("../.."))).isEmpty();
  }

  @Test
  void missingNamesAreFound(@TempDir Path root) throws IOException {
    Files.writeString(
        root.resolve("Log.java"),
        """
        // class Gone
        class Log { void read() {} String name = "log.segment.bytes"; List<String> names; }
        """);
    Files.writeString(
        root.resolve("good.md"),
        """
        # Log, and *more*
        `Log`, `Log.read(offset)`, `List`, `log.segment.bytes=1`, `log.segment.*`, `a/Path.md`
        [here](#log-and-more) [there](good.md#log-and-more) [elsewhere](https://example.org/x)
        ```
        Gone.whatever
        ```
        """);
    assertThat(missing(root)).isEmpty();
    Files.writeString(
        root.resolve("bad.md"),
        "`Gone` `Log.write()` `log.segment.size` [one](gone.md) [two](good.md#gone)");
    assertThat(missing(root))
        .containsExactly(
            "bad.md: the link to gone.md",
            "bad.md: the link to good.md#gone",
            "bad.md: Gone",
            "bad.md: Log.write",
            "bad.md: log.segment.size");
  }

  private static List<String> missing(Path root) throws IOException {
    var names = new DocsTest();
    for (Path source :
        files(root, "(.*\\.java|pom\\.xml|(broker|topic|group|client-metrics)\\.txt)")) {
      names.read(Files.readString(source));
    }
    for (Path page : files(root, ".*\\.md")) {
      names.check(page, root.relativize(page).toString());
    }
    return names.missing;
  }

  private static List<Path> files(Path root, String name) throws IOException {
    return SourceFiles.in(root).stream()
        .filter(file -> file.getFileName().toString().matches(name))
        .toList();
  }

  private void read(String source) {
    String code = COMMENT.matcher(source).replaceAll("");
    Set<String> inFile = new HashSet<>();
    WORD.matcher(code).results().map(MatchResult::group).forEach(inFile::add);
    words.addAll(inFile);
    DOTTED.matcher(code).results().map(MatchResult::group).forEach(dotted::add);
    DECLARATION
        .matcher(code)
        .results()
        .forEach(
            type -> members.computeIfAbsent(type.group(1), _ -> new HashSet<>()).addAll(inFile));
  }

  private void check(Path page, String name) throws IOException {
    String text = CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
    Matcher links = LINK.matcher(text);
    while (links.find()) {
      Path target = links.group(2).isEmpty() ? page : page.resolveSibling(links.group(2));
      // What the build makes, such as the API reference, may not be there yet.
      if (links.group(2).contains("/target/")) {
        continue;
      }
      if (!Files.exists(target) || !hasHeading(target, links.group(3))) {
        missing.add(name + ": the link to " + links.group(1));
      }
    }
    Matcher spans = CODE_SPAN.matcher(text);
    while (spans.find()) {
      String span = spans.group();
      CLASS
          .matcher(span)
          .results()
          .filter(type -> !isKnown(type.group(1), type.group(2)))
          .forEach(type -> missing.add(name + ": " + type.group()));
      SETTING
          .matcher(span)
          .results()
          .filter(setting -> !isKnown(setting.group()))
          .forEach(setting -> missing.add(name + ": " + setting.group()));
    }
  }

  private static boolean hasHeading(Path page, String anchor) throws IOException {
    return anchor == null
        || HEADING
            .matcher(Files.readString(page))
            .results()
            .anyMatch(heading -> anchorOf(heading.group(1)).equals(anchor));
  }

  /// Returns the anchor that GitHub generates for a heading.
  private static String anchorOf(String heading) {
    return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
  }

  /// Classes of the JDK and of libraries are known if a source uses them.
  private boolean isKnown(String type, String member) {
    Set<String> own = members.get(type);
    return own == null ? words.contains(type) : member == null || own.contains(member);
  }

  private boolean isKnown(String setting) {
    String next = dotted.ceiling(setting);
    return next != null && next.startsWith(setting);
  }
}

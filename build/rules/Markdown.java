import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Wraps the paragraphs and list items of a Markdown file at the width of the Java sources.
///
/// Code blocks, tables, headings and HTML stay as they are. A line never breaks inside a code span,
/// so that commands and names can be searched for.
final class Markdown {
  private static final int WIDTH = 100;
  private static final Pattern ITEM = Pattern.compile("( *)([-*]|\\d+\\.) +");
  private static final Pattern VERBATIM = Pattern.compile(" *([|#<].*|\\[[^]]+]:.*|-{3,}|)");
  private static final Pattern WORD = Pattern.compile("(?:`[^`]*`|[^\\s`])+|`");

  /// Words that would begin a list, a quotation or a heading at the start of a line.
  private static final Pattern MARKER = Pattern.compile("[-+*>#|]+|\\d+[.)]");

  private final List<String> result = new ArrayList<>();
  private final StringBuilder block = new StringBuilder();
  private String firstIndent = "";
  private String indent = "";

  static String wrap(String text) {
    Markdown markdown = new Markdown();
    boolean isFenced = false;
    boolean isIndentedCode = false;
    boolean isAfterBlank = true;
    for (String line : text.lines().toList()) {
      boolean isFence = line.stripLeading().startsWith("```");
      isIndentedCode = line.startsWith("    ") && (isAfterBlank || isIndentedCode);
      if (isFence || isFenced || isIndentedCode || VERBATIM.matcher(line).matches()) {
        markdown.endBlock();
        markdown.result.add(line);
      } else {
        markdown.add(line);
      }
      isFenced ^= isFence;
      isAfterBlank = line.isBlank();
    }
    markdown.endBlock();
    return String.join("\n", markdown.result) + "\n";
  }

  private void add(String line) {
    Matcher item = ITEM.matcher(line);
    if (item.lookingAt()) {
      endBlock();
      firstIndent = item.group();
      indent = " ".repeat(firstIndent.length());
      block.append(line, item.end(), line.length());
      return;
    }
    if (block.isEmpty()) {
      indent = " ".repeat(line.length() - line.stripLeading().length());
      firstIndent = indent;
    }
    block.append(' ').append(line.strip());
  }

  private void endBlock() {
    StringBuilder line = new StringBuilder(firstIndent);
    boolean isEmpty = true;
    Matcher words = WORD.matcher(block);
    while (words.find()) {
      String word = words.group().replaceAll("\\s+", " ");
      boolean isFull = line.length() + 1 + word.length() > WIDTH;
      if (!isEmpty && isFull && !MARKER.matcher(word).matches()) {
        result.add(line.toString());
        line = new StringBuilder(indent);
        isEmpty = true;
      }
      line.append(isEmpty ? "" : " ").append(word);
      isEmpty = false;
    }
    if (!isEmpty) {
      result.add(line.toString());
    }
    block.setLength(0);
  }
}

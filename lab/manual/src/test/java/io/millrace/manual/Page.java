package io.millrace.manual;

import io.millrace.manual.Example.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the examples of a Markdown page, in the order in which a reader meets them.
final class Page {
  private static final Pattern FENCE = Pattern.compile("( *)(`{3,}|~{3,}) *(.*)");
  private static final Pattern INDENTED = Pattern.compile("( {4}|\t).*\\S.*");
  private static final Pattern QUOTED_CODE = Pattern.compile(" *>[ >]*(```|~~~| {5}\\S).*");
  private static final Pattern SPAN = Pattern.compile("`([^`]+)`");
  private static final Pattern HERE_DOCUMENT = Pattern.compile("(?<!<)<< *['\"]?(\\w+)");
  private static final Pattern CONTINUED = Pattern.compile("(\\\\|\\||&&)$");
  private static final String PROMPT = "$ ";

  private final List<String> lines;
  private final List<Example> examples = new ArrayList<>();
  private String section = "";

  /// Whether only blank lines have followed a block, so that a plain block is its output.
  private boolean isAfterCode;

  private Page(String markdown) {
    lines = markdown.lines().toList();
  }

  static List<Example> examples(String markdown) {
    Page page = new Page(markdown);
    int next = 0;
    while (next < page.lines.size()) {
      Matcher fence = FENCE.matcher(page.lines.get(next));
      next = fence.matches() ? page.readBlock(next + 1, fence) : page.readProse(next);
    }
    return page.examples;
  }

  private int readProse(int index) {
    String line = lines.get(index);
    isAfterCode &= line.isBlank();
    if (line.startsWith("#")) {
      section = line.replaceFirst("#+ *", "");
    }
    boolean isAfterBlank = index == 0 || lines.get(index - 1).isBlank();
    if ((isAfterBlank && INDENTED.matcher(line).matches()) || QUOTED_CODE.matcher(line).matches()) {
      // Such a block has no language, so it fails unless it has a rule.
      add("", List.of(new Text(index + 1, line.strip())));
    }
    for (Matcher span = SPAN.matcher(line); span.find(); ) {
      add(Example.SPAN, List.of(new Text(index + 1, span.group(1))));
    }
    return index + 1;
  }

  private int readBlock(int start, Matcher fence) {
    List<String> block =
        lines.stream()
            .skip(start)
            .takeWhile(line -> !line.strip().equals(fence.group(2)))
            .map(line -> line.replaceFirst("^" + fence.group(1), ""))
            .toList();
    String language = fence.group(3);
    Text whole = text(block, 0, block.size(), start);
    if (whole.text().startsWith(PROMPT)) {
      readTranscript(block, start);
    } else if (language.isEmpty() && isAfterCode) {
      Example code = examples.removeLast();
      examples.add(new Example(section, code.language(), code.steps(), whole));
    } else {
      add(language, language.equals("sh") ? commands(block, start) : List.of(whole));
    }
    isAfterCode = !language.isEmpty() && examples.getLast().output() == null;
    return start + block.size() + 1;
  }

  private void add(String language, List<Text> steps) {
    examples.add(new Example(section, language, steps, null));
  }

  private void readTranscript(List<String> block, int start) {
    int from = 0;
    while (from < block.size()) {
      int output = endOfCommand(block, from);
      int end = output;
      while (end < block.size() && !block.get(end).startsWith(PROMPT)) {
        end++;
      }
      Text typed = text(block, from, output, start);
      Text command = new Text(typed.line(), typed.text().substring(PROMPT.length()));
      examples.add(new Example(section, "sh", List.of(command), text(block, output, end, start)));
      from = end;
    }
  }

  private static List<Text> commands(List<String> block, int start) {
    List<Text> commands = new ArrayList<>();
    int from = 0;
    while (from < block.size()) {
      int end = endOfCommand(block, from);
      commands.add(text(block, from, end, start));
      from = end;
    }
    return commands;
  }

  private static int endOfCommand(List<String> block, int first) {
    int end = first + 1;
    while (end < block.size() && CONTINUED.matcher(block.get(end - 1)).find()) {
      end++;
    }
    Matcher document = HERE_DOCUMENT.matcher(block.get(end - 1));
    if (document.find()) {
      end += block.subList(end, block.size()).indexOf(document.group(1)) + 1;
    }
    return end;
  }

  private static Text text(List<String> block, int from, int to, int start) {
    return new Text(start + from + 1, String.join("\n", block.subList(from, to)));
  }
}

package io.millrace.manual;

import io.millrace.manual.Example.Text;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// The examples of a page that are to be run, with their [Rule]s. A rule that no longer fits the
/// page fails at once.
final class Plan {
  /// Most code spans are names. These are commands with arguments, or addresses to open.
  private static final Pattern RUNNABLE_SPAN =
      Pattern.compile("(bin/millrace|kcat|curl|mvn) |http://localhost");

  private final String name;
  private final List<Example> examples;
  private final Map<Text, Rule> rules = new HashMap<>();

  private Plan(String name, String markdown, boolean hasSpans) {
    this.name = name;
    examples = new ArrayList<>(Page.examples(markdown));
    examples.removeIf(
        each ->
            each.language().equals(Example.SPAN)
                && !(hasSpans
                    && RUNNABLE_SPAN.matcher(each.steps().getFirst().text()).lookingAt()));
  }

  static Plan ofBlocks(String name, String markdown) {
    return new Plan(name, markdown, false);
  }

  static Plan ofBlocksAndSpans(String name, String markdown) {
    return new Plan(name, markdown, true);
  }

  /// Returns the rule of the one step that contains a text, so that no rule covers a later addition
  /// to the page.
  Rule step(String text) {
    List<Text> steps =
        examples.stream()
            .flatMap(example -> example.steps().stream())
            .filter(step -> step.text().contains(text))
            .toList();
    if (steps.size() != 1) {
      throw new AssertionError(
          "%s: the rule for '%s' must fit one step, but fits %s. Change or remove it."
              .formatted(name, text, steps.stream().map(this::place).toList()));
    }
    return rule(steps.getFirst());
  }

  void exemptSection(String heading, String reason) {
    if (!examples.removeIf(example -> example.section().equals(heading))) {
      throw new AssertionError(
          "%s: the section '%s' has nothing to run. Remove its exemption (%s)."
              .formatted(name, heading, reason));
    }
  }

  List<Example> examples() {
    return examples;
  }

  Rule rule(Text step) {
    return rules.computeIfAbsent(step, _ -> new Rule());
  }

  String place(Text text) {
    return name + ":" + text.line();
  }
}

package io.millrace.cli.completion;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Writes the completions for fish, which picocli does not know.
final class FishCompletion {
  /// `__millrace_in` tests whether the line begins with a command's words. `__millrace_at` also
  /// requires that no word follows them.
  private static final String FUNCTIONS =
      """
      function __millrace_in
          set -l words (commandline -opc)
          string match -q -- "$argv *" "$words[2..] "
      end
      function __millrace_at
          set -l words (commandline -opc)
          test "$argv" = "$words[2..]"
      end
      """;

  private FishCompletion() {}

  static String script(CommandSpec root) {
    StringBuilder script = new StringBuilder(FUNCTIONS);
    add(root, "", script);
    return script.toString();
  }

  private static void add(CommandSpec command, String path, StringBuilder script) {
    String test = command.subcommands().isEmpty() ? "__millrace_in" : "__millrace_at";
    String start = "complete -c millrace -n " + quoted(test + path);
    for (OptionSpec option : command.options()) {
      if (!option.hidden()) {
        script.append(start).append(flags(option)).append(described(option.description()));
      }
    }
    command
        .subcommands()
        .forEach(
            (name, line) -> {
              CommandSpec inner = line.getCommandSpec();
              script.append(start).append(" -f -a ").append(name);
              script.append(described(inner.usageMessage().description()));
              add(inner, path + " " + name, script);
            });
  }

  private static String flags(OptionSpec option) {
    StringBuilder flags = new StringBuilder();
    for (String name : option.names()) {
      flags.append(name.startsWith("--") ? " -l " + name.substring(2) : " -s " + name.substring(1));
    }
    if (option.completionCandidates() != null) {
      flags.append(" -x -a ").append(quoted(String.join(" ", option.completionCandidates())));
    } else if (option.arity().min() > 0) {
      flags.append(option.paramLabel().matches(".*(FILE|DIR).*") ? " -r" : " -x");
    }
    return flags.toString();
  }

  /// Ends a line with the first sentence of a description.
  private static String described(String[] description) {
    String sentence = String.join(" ", description).split("\\.( |$)", 2)[0];
    return " -d " + quoted(sentence.replace("%%", "%")) + "\n";
  }

  private static String quoted(String text) {
    return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }
}

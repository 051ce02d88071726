package io.millrace.manual;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// How one command or block is run, if that differs from the usual: as it stands, without input,
/// until it ends with exit code 0.
final class Rule {
  /// Turns the text of a block into the shell command that tries it.
  interface Runner {
    String command(String text) throws IOException;
  }

  @Nullable String exemption;
  @Nullable String preparation;
  @Nullable String lastOutput;
  @Nullable Runner runner;
  boolean stopsServer;
  String input = "";
  int exitCode;
  final List<String> printed = new ArrayList<>();
  final List<String> omitted = new ArrayList<>();
  final List<Pattern> varying = new ArrayList<>();

  /// The step is not run.
  void exempt(String reason) {
    exemption = reason;
  }

  /// A script first makes what the page takes for granted, such as a file of the reader's.
  Rule given(String script) {
    preparation = script;
    return this;
  }

  /// The page tells the reader to stop the server first.
  Rule afterStoppingTheServer() {
    stopsServer = true;
    return this;
  }

  Rule runBy(Runner other) {
    runner = other;
    return this;
  }

  Rule withInput(String line) {
    input = line + "\n";
    return this;
  }

  /// The step never ends, and is stopped when it has printed this text.
  Rule runsUntil(String text) {
    lastOutput = text;
    return this;
  }

  Rule exitsWith(int code) {
    exitCode = code;
    return this;
  }

  /// The output has these texts, which the page's prose or pictures promise.
  Rule prints(String... texts) {
    printed.addAll(List.of(texts));
    return this;
  }

  Rule omits(String... texts) {
    omitted.addAll(List.of(texts));
    return this;
  }

  /// Where the output that the page shows has a match of this expression, the real output may have
  /// another match.
  Rule varies(String regex) {
    varying.add(Pattern.compile(regex));
    return this;
  }
}

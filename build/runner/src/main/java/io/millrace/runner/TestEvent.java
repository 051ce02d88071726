package io.millrace.runner;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A line that a [TestJvm] writes for the runner. It is written at once, so that a failure counts
/// even if the JVM is stopped later.
record TestEvent(Kind kind, long millis, String text) {
  enum Kind {
    PASSED,
    FAILED,
    SKIPPED,
    /// A test class has ended.
    CLASS,
    /// A test has published a line through JUnit's `TestReporter`.
    REPORT,
    /// All tests have ended.
    END
  }

  /// The file for the events of the job that has this log.
  static Path fileBeside(Path log) {
    return Path.of(log.toString().replaceFirst("\\.log$", "") + ".tsv");
  }

  String toLine() {
    return kind + "\t" + millis + "\t" + text.replace("\t", "  ").replaceAll("\\R", "\t") + "\n";
  }

  static List<TestEvent> read(Path file) throws IOException {
    String text =
        Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
    return text.lines()
        .map(line -> line.split("\t", 3))
        // A JVM that is stopped may leave half a line.
        .filter(fields -> fields.length == 3)
        .map(
            fields ->
                new TestEvent(
                    Kind.valueOf(fields[0]),
                    Long.parseLong(fields[1]),
                    fields[2].replace('\t', '\n')))
        .toList();
  }
}

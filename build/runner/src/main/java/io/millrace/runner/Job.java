package io.millrace.runner;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A process to run.
///
/// @param log the file for its output
/// @param hasTests whether it is a [TestJvm]
record Job(
    String name,
    List<String> command,
    Path directory,
    Map<String, String> environment,
    Path log,
    boolean hasTests) {
  /// The path of a program of this JDK.
  static String tool(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }
}

package io.millrace.cli.stored;

/// How a command prints what it finds.
enum Output {
  /// For users.
  table,

  /// For scripts: an object of JSON in each line.
  jsonl
}

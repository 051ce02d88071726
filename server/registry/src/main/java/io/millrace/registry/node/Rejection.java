package io.millrace.registry.node;

/// Why validation has refused a batch. With several bad records, it is the reason of the first.
enum Rejection {
  NO_SCHEMA_ID,
  /// The registry lacks the ID.
  UNKNOWN_SCHEMA,
  /// The schema is no version of the subject that the topic requires.
  WRONG_SUBJECT,
  /// The key or value does not match its schema.
  MISMATCH,
  /// A record needs more memory than validation may take.
  TOO_LARGE,
  /// The batch is damaged, or cannot be decompressed within the limits.
  UNREADABLE,
  /// The registry has no leader, or is turned off.
  REGISTRY_UNAVAILABLE
}

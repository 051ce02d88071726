package io.millrace.checker;

/// How often a consumer or group must have received each committed record when a history ends.
public enum Guarantee {
  AT_MOST_ONCE,
  AT_LEAST_ONCE,
  EXACTLY_ONCE
}

package io.millrace.checker.queue;

/// How a member acknowledges a record.
public enum Verdict {
  ACCEPT,
  RELEASE,
  REJECT,
  RENEW
}

package io.millrace.scenarios.oracle;

/// The offsets among which a record is that a broker has written for a client, such as a commit.
/// The client does not learn the offset, but the ends of the log before the request and after the
/// response enclose it.
///
/// @param nanos when the request was sent
/// @param to the first offset after the span
public record Span(long nanos, long from, long to) {
  /// A span whose end is not known yet.
  public static Span open(long nanos, long from) {
    return new Span(nanos, from, Long.MAX_VALUE);
  }

  boolean isOpen() {
    return to == Long.MAX_VALUE;
  }

  public Span until(long end) {
    return new Span(nanos, from, Math.min(to, end));
  }
}

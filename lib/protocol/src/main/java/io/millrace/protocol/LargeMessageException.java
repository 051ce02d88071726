package io.millrace.protocol;

/// A message would take more memory on the heap than its reader was allowed to use.
///
/// It may still be well-formed, which a reader with a higher limit would show.
public final class LargeMessageException extends MalformedMessageException {
  private static final long serialVersionUID = 1L;

  public LargeMessageException(String message) {
    super(message);
  }
}

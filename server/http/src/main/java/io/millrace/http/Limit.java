package io.millrace.http;

/// A limit because of which a request or a connection is refused.
public enum Limit {
  CONNECTIONS,
  /// Long-lived responses.
  STREAMS,
  REQUEST_RATE,
  BODY_SIZE,
  BODY_MEMORY,
  /// Requests that read records at the same time, and the memory for their large records.
  READERS,
  /// Pairs of user and address with requests in progress.
  USERS,
  WRONG_PASSWORDS
}

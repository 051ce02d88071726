package io.millrace.connection;

import java.io.IOException;

/// The connection pool is closed, and opens no more connections.
public final class PoolClosedException extends IOException {
  private static final long serialVersionUID = 1L;

  PoolClosedException() {
    super("no more connections are opened: the pool is closed");
  }
}

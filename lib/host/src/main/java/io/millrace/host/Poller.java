package io.millrace.host;

import java.io.Closeable;
import java.io.IOException;

/// Lets one task wait for the bytes of many connections. One task at a time uses it, except where a
/// method says otherwise.
public interface Poller extends Closeable {
  /// Waits until a watched connection can be read, [#wake] is called, or `deadline` passes. Runs
  /// the listeners of the connections that can be read, which include those that have ended.
  void poll(Deadline deadline) throws IOException;

  /// Ends the present or the next [#poll]. Any task may call this.
  void wake();

  /// The side of a [Net.Connection] that a poller can watch.
  interface Source {
    /// Opens a poller for connections of this kind.
    Poller newPoller() throws IOException;

    /// Has a poller watch the connection, which no other task may be reading or writing. From now
    /// on a read returns 0 instead of waiting, and a write keeps what it cannot send.
    Watch watch(Poller poller, Runnable onReadable) throws IOException;

    /// Whether a write has kept bytes. Only [#resumeBlocking] sends them.
    boolean hasUnsent();

    /// Makes reads and writes wait again, after the end of the watch, and sends the bytes that were
    /// kept.
    void resumeBlocking() throws IOException;
  }

  /// The watch of one connection.
  interface Watch {
    /// Any task may call this, and more than once.
    void end();
  }
}

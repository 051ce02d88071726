package io.millrace.storage.segment;

import io.millrace.storage.flush.Journal;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// A copy of the last bytes of a log, until its next flush begins. The [Journal] takes small
/// flushes from here. Reading them from the segment would cost a system call for each log of a
/// round.
///
/// Used under the lock of the log.
public final class TailCopy {
  /// Above this size, the system call is the smaller part of the cost.
  public static final int MAX_BYTES = 2 << 10;

  private static final byte[] NONE = {};

  private byte[] bytes = NONE;

  /// Notes bytes that were written to the end of the log. Their position does not change.
  public void add(ByteBuffer written) {
    int known = bytes.length;
    if (written.remaining() > MAX_BYTES - known) {
      clear();
      return;
    }
    bytes = Arrays.copyOf(bytes, known + written.remaining());
    written.get(written.position(), bytes, known, written.remaining());
  }

  public void clear() {
    bytes = NONE;
  }

  /// Returns the last bytes that were written, and forgets them. They may be fewer than were
  /// written since the last call.
  public ByteBuffer take() {
    ByteBuffer taken = ByteBuffer.wrap(bytes);
    clear();
    return taken;
  }
}

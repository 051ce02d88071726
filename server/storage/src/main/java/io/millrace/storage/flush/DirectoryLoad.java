package io.millrace.storage.flush;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;

/// Measures the bytes that are appended in a log directory, in windows of 0.1 s, and tells which
/// logs are busy.
public final class DirectoryLoad {
  private static final long WINDOW_NANOS = 100_000_000;

  /// A busy log has at least this part of the directory's bytes, so few are forced by themselves.
  private static final int MAX_BUSY_LOGS = 32;

  /// Longer than the first pause of a [BypassChoice].
  private static final int MAX_QUIET_WINDOWS = 10;

  /// How a directory writes under load.
  ///
  /// @param busyBytesPerSecond `log.busy.bytes.per.second`; negative if it is never busy
  /// @param usesDirectIo `log.direct.io.enable`
  public record Options(long busyBytesPerSecond, boolean usesDirectIo) {
    public static final Options DEFAULT = new Options(32 << 20, true);
  }

  /// @param bypassBytes a log that has appended as much in the window before bypasses the journal
  private record Window(long number, long beginNanos, boolean isBusy, long bypassBytes) {}

  private final Options options;
  private final LongAdder bytes = new LongAdder();
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final BypassChoice choice = new BypassChoice();

  @GuardedBy("lock")
  private int quietWindows;

  private volatile Window window;

  DirectoryLoad(Options options, long nowNanos) {
    this.options = options;
    this.window = new Window(0, nowNanos, false, Long.MAX_VALUE);
  }

  /// The part of the load that one log has. Used under the lock of that log.
  final class Share {
    private long number;
    private long appended;
    private boolean bypassesJournal;

    void noteAppended(int count, long nowNanos) {
      Window now = windowAt(nowNanos);
      bytes.add(count);
      if (now.number != number) {
        bypassesJournal = now.number == number + 1 && appended >= now.bypassBytes;
        number = now.number;
        appended = 0;
      }
      appended += count;
    }

    boolean bypassesJournal() {
      return bypassesJournal;
    }

    /// Whether the page cache costs too much to fill it for no reader.
    boolean prefersDirectIo() {
      return options.usesDirectIo && window.isBusy;
    }
  }

  private Window windowAt(long nowNanos) {
    if (nowNanos - window.beginNanos >= WINDOW_NANOS && lock.tryLock()) {
      try {
        Window last = window;
        if (nowNanos - last.beginNanos >= WINDOW_NANOS) {
          window = after(last, nowNanos);
        }
      } finally {
        lock.unlock();
      }
    }
    return window;
  }

  @GuardedBy("lock")
  private Window after(Window last, long nowNanos) {
    long total = bytes.sumThenReset();
    double rate = total * 1e9 / (nowNanos - last.beginNanos);
    boolean isBusy = options.busyBytesPerSecond >= 0 && rate >= options.busyBytesPerSecond;
    // The bypass itself may have slowed the load below the limit, which the next trial has to see.
    boolean staysBusy =
        isBusy || (last.bypassBytes != Long.MAX_VALUE && ++quietWindows <= MAX_QUIET_WINDOWS);
    quietWindows = isBusy ? 0 : quietWindows;
    boolean bypasses = staysBusy && choice.next(rate);

    return new Window(
        last.number + 1, nowNanos, isBusy, bypasses ? total / MAX_BUSY_LOGS : Long.MAX_VALUE);
  }
}

package io.millrace.cli.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A server's standard error, which a thread of its own writes. If its reader stalls, as a stuck
/// log collector does, every task that logs would otherwise stall too, with the locks that it
/// holds.
///
/// A write normally returns when its bytes are out, so that a crash loses no line. Once one has
/// timed out, writes only fill a buffer until the reader has caught up. What does not fit is
/// dropped and counted. Writing allocates nothing, so it works when the heap is full.
public final class DetachedOutput extends OutputStream {
  private static final int BUFFER_BYTES = 256 << 10;
  private static final Duration WRITE_TIMEOUT = Duration.ofMillis(500);
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(2);

  private static final byte[] SHORT_NOTICE =
      "\nmillrace: a part of this log was dropped\n".getBytes(StandardCharsets.UTF_8);

  private static volatile @Nullable DetachedOutput standardError;

  private final OutputStream target;
  private final byte[] ring;
  private final Duration timeout;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition filled = lock.newCondition();
  private final Condition emptied = lock.newCondition();

  /// The number of bytes that have entered the ring, and that have left it.
  @GuardedBy("lock")
  private long accepted;

  @GuardedBy("lock")
  private long written;

  @GuardedBy("lock")
  private long dropped;

  @GuardedBy("lock")
  private boolean isBehind;

  DetachedOutput(OutputStream target, int bufferBytes, Duration timeout) {
    this.target = target;
    this.ring = new byte[bufferBytes];
    this.timeout = timeout;
  }

  /// Replaces `System.err`. To be called before the first logger is created.
  public static void replaceStandardError() {
    PrintStream direct = System.err;
    DetachedOutput output = new DetachedOutput(direct, BUFFER_BYTES, WRITE_TIMEOUT);
    output.start();
    standardError = output;
    System.setErr(new PrintStream(output, false, direct.charset()));
  }

  /// Gives the last lines some time to leave, before the process ends.
  public static void drainStandardError() {
    DetachedOutput output = standardError;
    if (output != null) {
      output.drain(EXIT_TIMEOUT);
    }
  }

  void start() {
    Thread.ofPlatform().daemon().name("standard error").start(this::run);
  }

  @Override
  public void write(int b) {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    lock.lock();
    try {
      // After a drop nothing is accepted until the notice, which marks the place of the gap.
      if (dropped > 0 || length > ring.length - (accepted - written)) {
        dropped += length;
        filled.signal();
        return;
      }
      accept(bytes, offset, length);
      if (!isBehind && !awaitWritten(timeout)) {
        isBehind = true;
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void accept(byte[] bytes, int offset, int length) {
    int at = (int) (accepted % ring.length);
    int first = Math.min(length, ring.length - at);
    System.arraycopy(bytes, offset, ring, at, first);
    System.arraycopy(bytes, offset + first, ring, 0, length - first);
    accepted += length;
    filled.signal();
  }

  void drain(Duration limit) {
    lock.lock();
    try {
      var _ = awaitWritten(limit);
    } finally {
      lock.unlock();
    }
  }

  /// Tasks also log while they are being cancelled, so an interrupt does not end the wait.
  @GuardedBy("lock")
  private boolean awaitWritten(Duration limit) {
    long end = System.nanoTime() + limit.toNanos();
    boolean isInterrupted = false;
    for (long left = limit.toNanos();
        written < accepted && left > 0;
        left = end - System.nanoTime()) {
      try {
        var _ = emptied.awaitNanos(left);
      } catch (InterruptedException e) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
    return written == accepted;
  }

  private void run() {
    int length = 0;
    while (true) {
      int at;
      lock.lock();
      try {
        written += length;
        awaitBytes();
        at = (int) (written % ring.length);
        length = (int) Math.min(accepted - written, ring.length - at);
      } finally {
        lock.unlock();
      }
      try {
        target.write(ring, at, length);
        target.flush();
      } catch (IOException e) {
        // There is nowhere to report that.
      }
    }
  }

  @GuardedBy("lock")
  private void awaitBytes() {
    while (written == accepted) {
      if (dropped > 0) {
        acceptNotice();
      } else {
        isBehind = false;
        emptied.signalAll();
        filled.awaitUninterruptibly();
      }
    }
  }

  @GuardedBy("lock")
  private void acceptNotice() {
    byte[] notice = SHORT_NOTICE;
    try {
      notice =
          ("\nmillrace: "
                  + dropped
                  + " bytes of this log were dropped, because nothing read them\n")
              .getBytes(StandardCharsets.UTF_8);
    } catch (OutOfMemoryError e) {
      // This thread must go on, or all later lines would be lost.
    }
    dropped = 0;
    accept(notice, 0, notice.length);
  }
}

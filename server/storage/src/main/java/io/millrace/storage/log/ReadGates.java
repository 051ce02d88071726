package io.millrace.storage.log;

import io.millrace.host.Lane;
import io.millrace.host.Tasks;
import java.util.concurrent.locks.ReentrantLock;

/// Bounds the reads of a directory that hold a buffer while they wait for the disk. Otherwise each
/// connection could hold one.
///
/// @param nearEnd for large reads near the end of a log that is being written. They usually come
///   from memory, and need not wait behind the readers of old records
/// @param lookups for searches that load whole batches. They may pass the other gates meanwhile
/// @param hugeBatch held by the one search that has loaded a batch above the default size
public record ReadGates(
    Lane small, Lane large, Lane nearEnd, Lane lookups, ReentrantLock hugeBatch) {
  private static final int SMALL_BYTES = 64 << 10;
  private static final int WIDTH = 16;

  public static ReadGates of(Tasks tasks) {
    return new ReadGates(
        tasks.newGate(WIDTH),
        tasks.newGate(WIDTH),
        tasks.newGate(WIDTH / 2),
        tasks.newGate(WIDTH / 2),
        new ReentrantLock(true));
  }

  Lane forBytes(int count, boolean isNearEnd) {
    return count <= SMALL_BYTES ? small : isNearEnd ? nearEnd : large;
  }
}

package io.millrace.storage.log;

import io.millrace.host.Lane;
import io.millrace.host.Tasks;

/// Bounds the reads of a directory that hold a buffer while they wait for the disk. Otherwise each
/// connection could hold one.
///
/// @param lookups for searches that load whole batches. They may pass the other gates meanwhile
public record ReadGates(Lane small, Lane large, Lane lookups) {
  private static final int SMALL_BYTES = 64 << 10;
  private static final int WIDTH = 16;

  public static ReadGates of(Tasks tasks) {
    return new ReadGates(tasks.newGate(WIDTH), tasks.newGate(WIDTH), tasks.newGate(WIDTH / 2));
  }

  Lane forBytes(int count) {
    return count <= SMALL_BYTES ? small : large;
  }
}

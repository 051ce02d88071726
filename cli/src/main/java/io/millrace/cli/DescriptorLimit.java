package io.millrace.cli;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

/// The number of files and sockets that this process may have open.
final class DescriptorLimit {
  private static final String ROW = "Max open files";

  /// Stands for "unlimited", and is the kernel's usual ceiling.
  private static final int MAX = 1 << 20;

  private DescriptorLimit() {}

  static int read() {
    try {
      // The management beans report the same limit, but add 30 ms to the start.
      String limits = Files.readString(Path.of("/proc/self/limits"));
      String row = limits.substring(limits.indexOf(ROW) + ROW.length()).stripLeading();
      return (int) Math.min(MAX, Long.parseLong(row.substring(0, row.indexOf(' '))));
    } catch (IOException | NumberFormatException | IndexOutOfBoundsException notLinux) {
      return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
          ? Math.clamp(unix.getMaxFileDescriptorCount(), 1, MAX)
          : MAX;
    }
  }
}

package io.millrace.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Makes the wall clocks of the nodes jump, by libfaketime (Debian package `libfaketime`, or the
/// library in `MILLRACE_FAKETIME`). The monotonic clock does not jump, as on a real machine.
///
/// The library slows down every use of a clock, so only a node whose clock is to jump is started
/// with it.
public final class Clocks {
  private static final List<String> PLACES =
      List.of(
          "/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1",
          "/usr/lib/aarch64-linux-gnu/faketime/libfaketimeMT.so.1",
          "/usr/lib64/faketime/libfaketimeMT.so.1",
          "/usr/local/lib/faketime/libfaketimeMT.so.1");

  private final Optional<Path> library;
  private final Path directory;

  private Clocks(Optional<Path> library, Path directory) {
    this.library = library;
    this.directory = directory;
  }

  static Clocks none() {
    return new Clocks(Optional.empty(), Path.of("."));
  }

  static Clocks find(Path directory) {
    String named = System.getenv("MILLRACE_FAKETIME");
    List<String> places = named == null ? PLACES : List.of(named);
    return new Clocks(places.stream().map(Path::of).filter(Files::exists).findFirst(), directory);
  }

  boolean haveFaults() {
    return library.isPresent();
  }

  /// The environment variables that let [#jump] affect a node's process within a second. The clock
  /// starts out correct.
  public Map<String, String> environment(int node) throws IOException {
    jump(node, 0);
    return Map.of(
        "LD_PRELOAD",
        library.orElseThrow().toString(),
        "FAKETIME_TIMESTAMP_FILE",
        file(node).toString(),
        "FAKETIME_CACHE_DURATION",
        "1",
        "FAKETIME_DONT_FAKE_MONOTONIC",
        "1",
        // Without this, every timed wait returns at once, and the node spins.
        "FAKETIME_FORCE_MONOTONIC_FIX",
        "0",
        "FAKETIME_DONT_RESET",
        "1");
  }

  /// Sets the difference between a node's clock and the true time.
  public void jump(int node, long seconds) throws IOException {
    Files.writeString(file(node), (seconds < 0 ? "" : "+") + seconds + "\n");
  }

  private Path file(int node) {
    return directory.resolve("clock-" + node).toAbsolutePath();
  }
}

package io.millrace.protocol.record;

import com.github.luben.zstd.util.Native;
import io.millrace.protocol.message.ErrorCode;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.xerial.snappy.OSInfo;
import org.xerial.snappy.Snappy;

/// Loads the native libraries of zstd and snappy, which must first be extracted from their jars.
///
/// That needs a writable directory that allows execution. On a hardened host the temporary
/// directory often does not, and a codec that has failed to load stays unusable until the process
/// exits. So directories are tested before a codec is used. The extracted files are deleted as soon
/// as they are loaded.
///
/// Without its library, zstd is rejected with `UNSUPPORTED_COMPRESSION_TYPE`. Snappy can be read in
/// plain Java ([SnappyBlock]), but not written. LZ4 and gzip need no library.
///
/// A JVM loads a library once, so this state is process-wide.
public final class NativeCodecs {
  private static final ReentrantLock LOCK = new ReentrantLock();

  /// Guarded by `LOCK`.
  private static List<Path> directories = List.of();

  private static volatile @Nullable Loaded loaded;

  /// Which codecs can be used.
  ///
  /// @param error why a codec cannot be used; null if all can
  private record Loaded(boolean zstd, boolean snappy, @Nullable String error) {}

  private NativeCodecs() {}

  /// Adds directories to try after the temporary one. Has to be called before the first use.
  public static void alsoTry(List<Path> more) {
    LOCK.lock();
    try {
      directories = List.copyOf(more);
    } finally {
      LOCK.unlock();
    }
  }

  /// Loads the libraries that are not loaded yet. Returns a message for the operator if a codec is
  /// unusable, including how to fix that.
  public static Optional<String> load() {
    return Optional.ofNullable(loaded().error());
  }

  private static Loaded loaded() {
    Loaded done = loaded;
    if (done != null) {
      return done;
    }
    LOCK.lock();
    try {
      done = loaded;
      if (done == null) {
        done = loadFrom(candidates());
        loaded = done;
      }
      return done;
    } finally {
      LOCK.unlock();
    }
  }

  static void requireZstd() {
    require(loaded().zstd(), "zstd");
  }

  static void requireSnappy() {
    require(loaded().snappy(), "snappy");
  }

  static boolean hasSnappy() {
    return loaded().snappy();
  }

  private static void require(boolean isLoaded, String codec) {
    if (!isLoaded) {
      throw new InvalidBatchException(
          ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
          codec + " cannot be used here: its native library is missing or does not load");
    }
  }

  private static List<Path> candidates() {
    List<Path> all = new ArrayList<>();
    all.add(Path.of(System.getProperty("java.io.tmpdir", "/tmp")));
    all.addAll(directories);
    all.add(Path.of("/var/tmp"));
    all.add(Path.of(System.getProperty("user.home", "")));
    return all;
  }

  private static Loaded loadFrom(List<Path> candidates) {
    String reason = "";
    boolean hasZstd = false;
    boolean hasSnappy = false;
    for (Path directory : candidates) {
      // One library may be missing while the other is available.
      String withoutZstd = hasZstd ? "" : failure(() -> loadZstd(directory.toFile()));
      String withoutSnappy = hasSnappy ? "" : failure(() -> loadSnappy(directory));
      hasZstd = withoutZstd.isEmpty();
      hasSnappy = withoutSnappy.isEmpty();
      if (hasZstd && hasSnappy) {
        break;
      }
      reason = reason.isEmpty() ? withoutZstd + withoutSnappy : reason;
    }
    if (hasZstd && hasSnappy) {
      return new Loaded(true, true, null);
    }
    String refused = hasZstd ? "written as snappy" : "compressed with zstd";
    return new Loaded(
        hasZstd,
        hasSnappy,
        "Records cannot be "
            + refused
            + ": the native library does not load from any of "
            + candidates
            + " ("
            + reason
            + "). Set a directory that allows execution with"
            + " MILLRACE_JAVA_OPTS=-Djava.io.tmpdir=DIRECTORY");
  }

  private interface Loading {
    void run() throws IOException;
  }

  /// Returns why a library fails to load, or an empty string if it loads.
  private static String failure(Loading loading) {
    try {
      loading.run();
      return "";
    } catch (IOException | RuntimeException | LinkageError e) {
      String reason = firstLine(e);
      return reason.isEmpty() ? e.toString() : reason;
    }
  }

  private static void loadZstd(File directory) {
    Native.load(directory);
  }

  /// Snappy's loader tries only one place, so it gets a file that this JVM has already loaded.
  @SuppressWarnings("restricted") // the launcher enables native libraries
  private static void loadSnappy(Path directory) throws IOException {
    String name = System.mapLibraryName("snappyjava");
    String resource = "/org/xerial/snappy/native/" + OSInfo.getNativeLibFolderPathForCurrentOS();
    Path copy = Files.createTempFile(directory, "millrace-", "-" + name);
    try (InputStream library = Snappy.class.getResourceAsStream(resource + "/" + name)) {
      if (library == null) {
        throw new IOException("snappy has no library for this machine: " + resource);
      }
      Files.write(copy, library.readAllBytes());
      System.load(copy.toAbsolutePath().toString());
      System.setProperty("org.xerial.snappy.lib.path", directory.toAbsolutePath().toString());
      System.setProperty("org.xerial.snappy.lib.name", copy.getFileName().toString());
      Snappy.maxCompressedLength(1);
    } finally {
      Files.deleteIfExists(copy);
    }
  }

  private static String firstLine(Throwable failure) {
    return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
  }
}

package io.millrace.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The data of one node: either an ext4 image, which can lose power and be filled up, or a plain
/// directory, which cannot.
public final class Disk implements AutoCloseable {
  private static final int UNMOUNT_ATTEMPTS = 100;

  private final Path mountPoint;
  private final Path image;
  private final boolean mounted;
  private volatile boolean isFrozen;

  private Disk(Path mountPoint, Path image, boolean mounted) {
    this.mountPoint = mountPoint;
    this.image = image;
    this.mounted = mounted;
  }

  /// Whether images can be mounted on this machine.
  static boolean imagesArePossible(Path directory) throws IOException, InterruptedException {
    Path image = Files.createTempFile(directory, "probe", ".img");
    Path mountPoint = Files.createTempDirectory(directory, "probe");
    Disk probe = new Disk(mountPoint, image, true);
    try {
      probe.format("16M");
      probe.mount();
      probe.close();
      return true;
    } catch (IOException e) {
      return false;
    } finally {
      Files.deleteIfExists(image);
      Files.deleteIfExists(mountPoint);
    }
  }

  static Path folder(Path directory, int node) {
    return directory.resolve("node-" + node);
  }

  static Disk image(Path directory, int node) throws IOException, InterruptedException {
    Path mountPoint = folder(directory, node);
    Files.createDirectories(mountPoint);
    Disk disk = new Disk(mountPoint, directory.resolve("node-" + node + ".img"), true);
    disk.format("8G");
    disk.mount();
    return disk;
  }

  static Disk plain(Path directory, int node) throws IOException {
    Path path = folder(directory, node);
    Files.createDirectories(path);
    return new Disk(path, path, false);
  }

  private void format(String size) throws IOException, InterruptedException {
    Shell.run("truncate", "-s", size, image.toString());
    Shell.run("mkfs.ext4", "-q", "-F", image.toString());
  }

  /// Uses a new device each time. A process in another mount namespace may still hold the file
  /// system that has lost power, and the old device would bring that back.
  private void mount() throws IOException, InterruptedException {
    String device = Shell.run("losetup", "--find", "--show", image.toString()).strip();
    try {
      Shell.run("mount", device, mountPoint.toString());
    } finally {
      Shell.run("losetup", "--detach", device); // takes effect after the unmount
    }
  }

  boolean hasFaults() {
    return mounted;
  }

  public Path data() {
    return mountPoint.resolve("data");
  }

  /// Cuts the power: nothing more is written, and what was not flushed is lost.
  public void cutPower() throws IOException {
    Ext4Shutdown.cutPower(mountPoint);
  }

  /// Mounts the file system again. No process may have a file open on it.
  public void mountAgain() throws IOException, InterruptedException {
    unmount();
    mount();
  }

  /// Fills the disk, leaving a few kilobytes free.
  public void fill(long leftKib) throws IOException, InterruptedException {
    String[] lines =
        Shell.run("df", "--output=avail", "-k", mountPoint.toString()).strip().split("\n", -1);
    long available = Long.parseLong(lines[lines.length - 1].strip());
    long take = Math.max(1, available - leftKib);
    Shell.run("fallocate", "-l", take + "KiB", ballast().toString());
  }

  /// Makes every write to the file system wait until [#thaw].
  public void freeze() throws IOException, InterruptedException {
    Shell.run("fsfreeze", "--freeze", mountPoint.toString());
    isFrozen = true;
  }

  public void thaw() throws IOException, InterruptedException {
    if (isFrozen) {
      isFrozen = false;
      Shell.run("fsfreeze", "--unfreeze", mountPoint.toString());
    }
  }

  public void free() throws IOException {
    Files.deleteIfExists(ballast());
  }

  private Path ballast() {
    return mountPoint.resolve("ballast");
  }

  private void unmount() throws IOException, InterruptedException {
    for (int i = 0; i < UNMOUNT_ATTEMPTS; i++) {
      if (Shell.succeeds("umount", mountPoint.toString())) {
        return;
      }
      Thread.sleep(50);
    }
    throw new IOException(
        mountPoint + " cannot be unmounted: " + Shell.attempt("fuser", "-vm", "" + mountPoint));
  }

  @Override
  public void close() throws IOException {
    try {
      if (mounted) {
        unmount();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

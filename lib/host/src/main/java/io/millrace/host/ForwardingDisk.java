package io.millrace.host;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// A disk that delegates every call to another disk. Subclasses override the calls that they
/// extend.
public class ForwardingDisk implements Disk {
  private final Disk target;

  public ForwardingDisk(Disk target) {
    this.target = target;
  }

  @Override
  public File open(Path path, OpenMode mode) throws IOException {
    return target.open(path, mode);
  }

  @Override
  public File openReadOnly(Path path) throws IOException {
    return target.openReadOnly(path);
  }

  @Override
  public File openUncached(Path path) throws IOException {
    return target.openUncached(path);
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return target.exists(path);
  }

  @Override
  public boolean isDirectory(Path path) throws IOException {
    return target.isDirectory(path);
  }

  @Override
  public long size(Path path) throws IOException {
    return target.size(path);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return target.list(directory);
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    target.createDirectories(directory);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    target.rename(from, to);
  }

  @Override
  public boolean link(Path existing, Path second) throws IOException {
    return target.link(existing, second);
  }

  @Override
  public void delete(Path path) throws IOException {
    target.delete(path);
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    target.forceDirectory(directory);
  }

  @Override
  public Space space(Path path) throws IOException {
    return target.space(path);
  }

  @Override
  public String fileSystemOf(Path path) throws IOException {
    return target.fileSystemOf(path);
  }

  @Override
  public Optional<Lock> tryLock(Path path) throws IOException {
    return target.tryLock(path);
  }
}

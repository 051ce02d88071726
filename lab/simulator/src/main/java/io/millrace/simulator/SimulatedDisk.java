package io.millrace.simulator;

import io.millrace.host.Disk;
import io.millrace.host.ShortageException;
import io.millrace.simulator.DiskFaults.Operation;
import io.millrace.simulator.Inode.DirectoryInode;
import io.millrace.simulator.Inode.FileInode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// The file system of a node, in memory. A relative path starts at its root.
///
/// For every file and directory it knows what is durable and what a crash would lose. A crash loses
/// everything that was not forced, which is the strictest behaviour of a real disk. Forces take
/// simulated time. Only direct writes to an existing file survive without a force.
public final class SimulatedDisk implements Disk {
  /// How often a hung force checks whether the disk has healed.
  private static final long HANG_STEP_NANOS = 100_000_000;

  private final Node node;
  private final Scheduler scheduler;
  private final Trace trace;
  private final SplittableRandom random;
  private final DiskFaults faults;
  private final DiskBudget budget = new DiskBudget();
  private final DirectoryInode root = new DirectoryInode();
  private final Set<FileInode> locked = new LinkedHashSet<>();

  /// Counts the processes that have used the disk. Files that an earlier process has opened are
  /// closed.
  private int generation;

  private int openFiles;

  SimulatedDisk(Node node, Scheduler scheduler, Trace trace, Seed seed) {
    this.node = node;
    this.scheduler = scheduler;
    this.trace = trace;
    this.random = seed.random("disk of " + node.name());
    this.faults = new DiskFaults(seed.random("disk faults of " + node.name()));
  }

  /// Sets the capacity of the disk, which is 1 TiB by default. It may be less than what is used.
  public void setCapacity(long bytes) {
    budget.setCapacity(bytes);
  }

  /// The number of bytes in use.
  public long usedBytes() {
    return budget.used();
  }

  /// The faults of the disk.
  public DiskFaults faults() {
    return faults;
  }

  /// Copies a directory as it is now. Takes no simulated time, and may be called by any task.
  public DiskBackup backUp(Path directory) {
    try {
      return new DiskBackup(directory(directory));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The files in a directory and below it. Takes no simulated time.
  public List<Path> files(Path directory) {
    if (!(find(directory) instanceof DirectoryInode found)) {
      return List.of();
    }
    List<Path> files = new ArrayList<>();
    found
        .names()
        .forEach(
            (name, inode) -> {
              Path path = directory.resolve(name);
              files.addAll(inode instanceof FileInode ? List.of(path) : files(path));
            });
    return files;
  }

  /// The content of a file; empty if there is none. Takes no simulated time.
  public Optional<byte[]> content(Path path) {
    if (!(find(path) instanceof FileInode file)) {
      return Optional.empty();
    }
    ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.bytes().size()));
    file.bytes().read(bytes, 0);
    return Optional.of(bytes.array());
  }

  /// Durably replaces the content of a file, or removes it, even while the node has it open. Takes
  /// no simulated time. The disk needs enough space.
  public void tamper(Path path, Optional<byte[]> content) {
    try {
      trace("tamper", path, content.map(bytes -> bytes.length).orElse(-1));
      DirectoryInode parent = directory(Objects.requireNonNull(path.getParent()));
      String name = String.valueOf(path.getFileName());
      FileInode file = file(path, parent.names().computeIfAbsent(name, _ -> new FileInode(budget)));
      if (content.isPresent()) {
        file.bytes().truncate(content.get().length);
        file.bytes().write(ByteBuffer.wrap(content.get()), 0);
        file.bytes().force();
      } else {
        parent.names().remove(name);
        file.unnamed();
      }
      parent.force();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Makes reads of the 4 KB around a position fail, and writes of a part of them, until all are
  /// written.
  public void breakSector(Path path, long position) {
    trace("bad sector", path, position);
    bytesOf(path).breakSector(position);
  }

  /// Empties the page cache, so that reads show what a failed force has lost.
  public void evict() {
    files(Path.of("/")).forEach(path -> bytesOf(path).evict());
  }

  /// Lets a random subset of the blocks that were not forced survive the next crash.
  public void writeBackSome() {
    files(Path.of("/")).forEach(path -> bytesOf(path).writeBackSome(random));
  }

  /// Durably moves a directory, as an operator does. Takes no simulated time.
  public void move(Path from, Path to) {
    try {
      trace("move", from, 0);
      parent(to).names().put(name(to), directory(from));
      parent(from).names().remove(name(from));
      parent(from).force();
      parent(to).force();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private PagedBytes bytesOf(Path path) {
    try {
      return file(path, find(path)).bytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Replaces a directory with a backup. The node must be down, and the disk needs enough space.
  public void restore(Path directory, DiskBackup backup) {
    if (node.isUp()) {
      throw new IllegalStateException(node.name() + " is up");
    }
    try {
      trace("restore", directory, 0);
      backup.restoreTo(directory(directory), budget);
      processDied();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public File open(Path path, OpenMode mode) throws IOException {
    mayYield();
    takeDescriptor(path);
    Inode found = find(path);
    if (found != null && mode.creates() && mode != OpenMode.CREATE_IF_MISSING) {
      throw new FileAlreadyExistsException(path.toString());
    }
    FileInode file = found == null && mode.creates() ? create(path) : file(path, found);
    trace("open", path, 0);
    var access =
        mode == OpenMode.EXISTING_DIRECT ? SimulatedFile.Access.DIRECT : SimulatedFile.Access.WRITE;
    return new SimulatedFile(this, file, path.toString(), access, generation);
  }

  @Override
  public File openReadOnly(Path path) throws IOException {
    return openToRead(path, SimulatedFile.Access.READ);
  }

  @Override
  public File openUncached(Path path) throws IOException {
    return openToRead(
        path,
        faults.refusesDirectReads()
            ? SimulatedFile.Access.CACHED_INSTEAD
            : SimulatedFile.Access.UNCACHED);
  }

  private File openToRead(Path path, SimulatedFile.Access access) throws IOException {
    mayYield();
    takeDescriptor(path);
    FileInode file = file(path, find(path));
    trace("open", path, 1);
    return new SimulatedFile(this, file, path.toString(), access, generation);
  }

  @Override
  public boolean exists(Path path) throws IOException {
    checkFault(Operation.READ, path.toString());
    return find(path) != null;
  }

  @Override
  public boolean isDirectory(Path path) throws IOException {
    checkFault(Operation.READ, path.toString());
    return find(path) instanceof DirectoryInode;
  }

  @Override
  public long size(Path path) throws IOException {
    checkFault(Operation.READ, path.toString());
    return file(path, find(path)).bytes().size();
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    mayYield();
    checkFault(Operation.READ, directory.toString());
    takeDescriptor(directory);
    List<String> names = new ArrayList<>(directory(directory).names().keySet());
    trace("list", directory, names.size());
    return names;
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    mayYield();
    checkFault(Operation.WRITE, directory.toString());
    trace("mkdirs", directory, 0);
    DirectoryInode at = root;
    for (Path name : absolute(directory)) {
      Inode next = at.names().get(name.toString());
      if (next == null) {
        next = new DirectoryInode();
        at.names().put(name.toString(), next);
      }
      if (!(next instanceof DirectoryInode nextDirectory)) {
        throw new FileAlreadyExistsException(directory.toString());
      }
      at = nextDirectory;
    }
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    mayYield();
    Inode moved = find(from);
    if (moved == null) {
      throw new NoSuchFileException(from.toString());
    }
    checkFault(Operation.WRITE, from.toString());
    DirectoryInode source = parent(from);
    DirectoryInode target = parent(to);
    Inode replaced = find(to);
    if (replaced == moved) {
      return;
    }
    if (replaced instanceof DirectoryInode occupied
        && (moved instanceof FileInode || !occupied.names().isEmpty())) {
      throw new DirectoryNotEmptyException(to.toString());
    }
    if (replaced instanceof FileInode && moved instanceof DirectoryInode) {
      throw new FileSystemException(from.toString(), to.toString(), "Not a directory");
    }
    if (absolute(to).startsWith(absolute(from))) {
      throw new FileSystemException(from.toString(), to.toString(), "Invalid argument");
    }
    trace("rename", from, to.toString().hashCode());
    if (replaced instanceof FileInode file) {
      file.unnamed();
    }
    source.names().remove(name(from));
    target.names().put(name(to), moved);
    source.movedTo(target);
  }

  @Override
  public void delete(Path path) throws IOException {
    mayYield();
    Inode found = find(path);
    if (found == null) {
      return;
    }
    if (found instanceof DirectoryInode directory && !directory.names().isEmpty()) {
      throw new DirectoryNotEmptyException(path.toString());
    }
    checkFault(Operation.WRITE, path.toString());
    trace("delete", path, 0);
    parent(path).names().remove(name(path));
    if (found instanceof FileInode file) {
      file.unnamed();
    }
  }

  @Override
  public void forceDirectory(Path directory) throws IOException {
    takeDescriptor(directory);
    DirectoryInode forced = directory(directory);
    force(directory.toString(), forced::force, () -> {});
  }

  @Override
  public Space space(Path path) throws IOException {
    if (find(path) == null) {
      throw new NoSuchFileException(path.toString());
    }
    return new Space(budget.usable(), budget.capacity());
  }

  /// All paths share the capacity.
  @Override
  public String fileSystemOf(Path path) {
    return "/";
  }

  @Override
  public Optional<Lock> tryLock(Path path) throws IOException {
    mayYield();
    Inode found = find(path);
    FileInode file = found == null ? create(path) : file(path, found);
    boolean taken = locked.add(file);
    trace("lock", path, taken ? 1 : 0);
    return taken ? Optional.of(new HeldLock(file, generation)) : Optional.empty();
  }

  private final class HeldLock implements Lock {
    private final FileInode file;
    private final int process;
    private boolean released;

    HeldLock(FileInode file, int process) {
      this.file = file;
      this.process = process;
    }

    @Override
    public void close() {
      if (!released && isAlive(process)) {
        released = true;
        locked.remove(file);
      }
    }
  }

  /// Runs `action` to make data durable, randomly before or after the simulated fsync delay, so
  /// concurrent writes may or may not be included. A cancelled task still completes it. If a fault
  /// applies, runs `loss` instead.
  void force(String name, Runnable action, Runnable loss) throws IOException {
    int process = generation;
    while (faults.hangs(name)) {
      scheduler.sleepUninterruptibly(node, HANG_STEP_NANOS);
      checkAlive(process);
    }
    boolean first = random.nextBoolean();
    if (faults.fails(Operation.FORCE, Path.of(name))) {
      loss.run();
      throw fault(Operation.FORCE, name);
    }
    if (first) {
      action.run();
    }
    scheduler.sleepUninterruptibly(node, forceNanos() + faults.forceDelayNanos());
    checkAlive(process);
    if (!first) {
      action.run();
    }
    trace("force", name, first ? 1 : 0);
  }

  /// Usually 0.1 to 0.4 ms, but sometimes the disk is busy.
  private long forceNanos() {
    return random.nextInt(50) == 0
        ? random.nextLong(1_000_000, 20_000_000)
        : random.nextLong(100_000, 400_000);
  }

  private void takeDescriptor(Path path) throws ShortageException {
    if (openFiles >= faults.descriptorLimit()) {
      trace("shortage", path, 0);
      throw new ShortageException(path + ": Too many open files");
    }
  }

  /// The number of files that the process has open.
  public int openFiles() {
    return openFiles;
  }

  void noteOpenFiles(int change) {
    openFiles += change;
  }

  /// Waits while the file system of `name` is frozen.
  void awaitThaw(String name) throws IOException {
    int process = generation;
    while (faults.isFrozen(name)) {
      scheduler.sleepUninterruptibly(node, HANG_STEP_NANOS);
      checkAlive(process);
    }
  }

  void writeDelay() {
    long delay = faults.writeDelayNanos();
    if (delay > 0) {
      scheduler.sleepUninterruptibly(node, delay);
    }
  }

  void checkFault(Operation operation, String name) throws IOException {
    if (operation == Operation.WRITE) {
      awaitThaw(name);
    }
    if (faults.fails(operation, Path.of(name))) {
      throw fault(operation, name);
    }
  }

  IOException fault(Operation operation, String name) {
    trace("fault " + operation, name, 0);
    return DiskFaults.error(name);
  }

  void mayYield() {
    scheduler.mayYield();
  }

  boolean isAlive(int process) {
    return process == generation;
  }

  void checkAlive(int process) throws IOException {
    if (!isAlive(process)) {
      throw new ClosedChannelException();
    }
  }

  void trace(String operation, String name, long value) {
    trace.add(scheduler.nanos(), operation, name, value);
  }

  private void trace(String operation, Path path, long value) {
    trace(operation, path.toString(), value);
  }

  void processDied() {
    generation++;
    openFiles = 0;
    locked.clear();
    budget.reset();
    processDied(root);
  }

  private static void processDied(DirectoryInode directory) {
    for (Inode inode : directory.names().values()) {
      switch (inode) {
        case FileInode file -> file.processDied();
        case DirectoryInode inner -> processDied(inner);
      }
    }
  }

  void crash() {
    generation++;
    openFiles = 0;
    locked.clear();
    budget.reset();
    root.crash();
  }

  private @Nullable Inode find(Path path) {
    Inode at = root;
    for (Path name : absolute(path)) {
      if (!(at instanceof DirectoryInode directory)) {
        return null;
      }
      at = directory.names().get(name.toString());
      if (at == null) {
        return null;
      }
    }
    return at;
  }

  private FileInode file(Path path, @Nullable Inode found) throws IOException {
    return switch (found) {
      case null -> throw new NoSuchFileException(path.toString());
      case DirectoryInode _ ->
          throw new FileSystemException(path.toString(), null, "Is a directory");
      case FileInode file -> file;
    };
  }

  private DirectoryInode directory(Path path) throws IOException {
    return switch (find(path)) {
      case null -> throw new NoSuchFileException(path.toString());
      case DirectoryInode directory -> directory;
      case FileInode _ -> throw new NotDirectoryException(path.toString());
    };
  }

  private FileInode create(Path path) throws IOException {
    checkFault(Operation.WRITE, path.toString());
    DirectoryInode parent = parent(path);
    FileInode file = new FileInode(budget);
    parent.names().put(name(path), file);
    trace("create", path, 0);
    return file;
  }

  private DirectoryInode parent(Path path) throws IOException {
    Path parent = absolute(path).getParent();
    if (parent != null && find(parent) instanceof DirectoryInode directory) {
      return directory;
    }
    throw new NoSuchFileException(path.toString());
  }

  private static String name(Path path) throws IOException {
    Path name = absolute(path).getFileName();
    if (name == null) {
      throw new FileSystemException(path.toString(), null, "is the root directory");
    }
    return name.toString();
  }

  static Path absolute(Path path) {
    return Path.of("/").resolve(path).normalize();
  }
}

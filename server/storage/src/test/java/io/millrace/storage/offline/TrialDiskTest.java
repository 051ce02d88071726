package io.millrace.storage.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Disk;
import io.millrace.storage.Fixture;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A [TrialDisk] behaves like the real one, and leaves the underlying files unchanged.
final class TrialDiskTest {
  private static final int FILES = 4;
  private static final int MAX_BYTES = 200_000;
  private static final int OPERATIONS = 400;

  @TempDir private Path temporary;

  @Test
  void doesWhatTheRealDiskDoes() throws IOException {
    for (long seed = 0; seed < 6 * Integer.getInteger("millrace.rounds", 1); seed++) {
      Path below = temporary.resolve("below" + seed);
      Path model = temporary.resolve("model" + seed);
      SplittableRandom random = new SplittableRandom(seed);
      Files.createDirectories(below.resolve("d"));
      for (int i = 0; i < FILES - 1; i++) {
        Files.write(below.resolve("d/" + i), bytes(random));
      }
      Fixture.copy(below, model);
      Path untouched = temporary.resolve("untouched" + seed);
      Fixture.copy(below, untouched);
      Disk real = Fixture.host().disk();
      TrialDisk trial = new TrialDisk(real);
      for (int i = 0; i < OPERATIONS; i++) {
        long operation = random.nextLong();
        assertThat(run(trial, below.resolve("d"), new SplittableRandom(operation)))
            .as("seed %d, operation %d", seed, i)
            .isEqualTo(run(real, model.resolve("d"), new SplittableRandom(operation)));
      }
      trial.close();
      assertSame(below, untouched);
    }
  }

  private static byte[] bytes(SplittableRandom random) {
    byte[] bytes = new byte[random.nextInt(MAX_BYTES)];
    random.nextBytes(bytes);
    return bytes;
  }

  /// Runs a random operation, and returns its outcome.
  private static String run(Disk disk, Path directory, SplittableRandom random) throws IOException {
    Path file = directory.resolve("" + random.nextInt(FILES));
    Path other = directory.resolve("" + random.nextInt(FILES));
    try {
      switch (random.nextInt(8)) {
        case 0 -> disk.delete(file);
        case 1 -> disk.rename(file, other);
        case 2 -> {
          return disk.list(directory) + " " + disk.size(file) + " " + disk.exists(other);
        }
        case 3 -> copy(disk, file, other, random);
        case 4 -> {
          try (Disk.File opened = disk.open(file, Disk.OpenMode.EXISTING)) {
            opened.truncate(random.nextInt(MAX_BYTES));
          }
        }
        case 5 -> {
          try (Disk.File opened = disk.open(file, Disk.OpenMode.CREATE_IF_MISSING)) {
            opened.write(ByteBuffer.wrap(bytes(random)), random.nextInt(MAX_BYTES));
          }
        }
        default -> {
          try (Disk.File opened = disk.openReadOnly(file)) {
            ByteBuffer read = ByteBuffer.allocate(random.nextInt(1, MAX_BYTES));
            int count = opened.read(read, random.nextInt(MAX_BYTES));
            return count + " bytes " + read.flip().hashCode() + " of " + opened.size();
          }
        }
      }
      return "";
    } catch (NoSuchFileException e) {
      return "no such file";
    }
  }

  /// As the recovery of a damaged segment does it.
  private static void copy(Disk disk, Path from, Path to, SplittableRandom random)
      throws IOException {
    try (Disk.File source = disk.openReadOnly(from);
        Disk.File target = disk.open(to, Disk.OpenMode.CREATE_IF_MISSING)) {
      ByteBuffer piece = ByteBuffer.allocate(random.nextInt(1, MAX_BYTES));
      source.read(piece, random.nextInt(MAX_BYTES));
      target.write(piece.flip(), random.nextInt(MAX_BYTES));
    }
  }

  /// Whether two directories have the same files with the same bytes.
  static void assertSame(Path directory, Path other) throws IOException {
    List<Path> files;
    try (var all = Files.walk(other)) {
      files = all.filter(Files::isRegularFile).map(other::relativize).sorted().toList();
    }
    try (var all = Files.walk(directory)) {
      assertThat(all.filter(Files::isRegularFile).map(directory::relativize).sorted())
          .filteredOn(file -> !file.endsWith(".lock"))
          .isEqualTo(files);
    }
    for (Path file : files) {
      assertThat(Files.mismatch(directory.resolve(file), other.resolve(file)))
          .as("%s", file)
          .isEqualTo(-1);
    }
  }

  @Test
  void directoriesAreRenamedWithWhatIsInThem() throws IOException {
    Files.createDirectories(temporary.resolve("a"));
    Files.writeString(temporary.resolve("a/f"), "text");
    TrialDisk trial = new TrialDisk(Fixture.host().disk());
    trial.rename(temporary.resolve("a"), temporary.resolve("b"));
    assertThat(trial.list(temporary)).containsExactly("b");
    assertThat(trial.size(temporary.resolve("b/f"))).isEqualTo(4);
    assertThatThrownBy(() -> trial.list(temporary.resolve("a")))
        .isInstanceOf(NoSuchFileException.class);
    assertThat(temporary.resolve("a/f")).hasContent("text");
  }
}

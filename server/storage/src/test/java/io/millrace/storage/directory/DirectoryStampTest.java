package io.millrace.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Disk;
import io.millrace.storage.Fixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DirectoryStampTest {
  private final Disk disk = Fixture.host().disk();

  @TempDir Path directory;

  @Test
  void theFileHasTheseBytes() throws IOException {
    DirectoryStamp stamp = DirectoryStamp.read(disk, directory);
    assertThat(stamp.get()).isEqualTo(DirectoryStamp.NONE);
    stamp.write(_ -> 0x1234, _ -> 0x56);

    byte[] bytes = Files.readAllBytes(directory.resolve(DirectoryStamp.FILE));
    assertThat(HexFormat.of().formatHex(bytes, 4096, bytes.length))
        .isEqualTo(
            "4d525354" + "0000000000000001" + "0000000000001234" + "0000000000000056" + "205287b4");
  }

  @Test
  void aTornWriteLeavesTheStampBeforeIt() throws IOException {
    DirectoryStamp stamp = DirectoryStamp.read(disk, directory);
    for (long value : List.of(50L, 70L, 60L)) {
      stamp.write(_ -> value, old -> old);
    }
    assertThat(DirectoryStamp.read(disk, directory).get()).isEqualTo(60);

    Path file = directory.resolve(DirectoryStamp.FILE);
    byte[] whole = Files.readAllBytes(file);
    for (int at = 4096; at < whole.length; at++) {
      byte[] torn = whole.clone();
      torn[at] ^= 1;
      Files.write(file, torn);
      assertThat(DirectoryStamp.read(disk, directory).get()).isEqualTo(70);
    }
  }
}

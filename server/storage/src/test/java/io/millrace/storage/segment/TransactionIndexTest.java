package io.millrace.storage.segment;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.Disk;
import io.millrace.storage.Fixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TransactionIndexTest {
  private final Disk disk = Fixture.host().disk();

  @Test
  void everyDamagedByteIsNoticedInUseAndAfterARestart(@TempDir Path directory) throws IOException {
    TransactionIndex index = new TransactionIndex(disk, directory, 0, 0);
    index.append(new EndedTransaction(7, 100, 200, true, 201));
    index.append(new EndedTransaction(8, 300, 400, true, 401));
    index.file().writePending();
    byte[] intact = Files.readAllBytes(index.file().path());
    new TransactionIndex(disk, directory, 0, 2, index.checksum()).check(0, 1000);
    for (int at = 0; at < intact.length; at++) {
      byte[] damaged = intact.clone();
      damaged[at] ^= 4;
      Files.write(index.file().path(), damaged);
      index.file().dropCache();
      for (TransactionIndex each :
          List.of(index, new TransactionIndex(disk, directory, 0, 2, index.checksum()))) {
        assertThatThrownBy(() -> each.collect(0, 1000, new ArrayList<>()))
            .isInstanceOf(CorruptIndexException.class);
      }
    }
  }
}

package io.millrace.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.storage.FaultyDisk;
import io.millrace.storage.Fixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TruncatedRecordsTest {
  @TempDir private Path root;

  @Test
  void theKeptSegmentsOfAllLogsShareTheFreeSpace() throws IOException {
    FaultyDisk disk = new FaultyDisk(Fixture.host().disk());
    disk.mostUsableBytes = 1_000;
    var records = new TruncatedRecords(Fixture.withDisk(Fixture.host(), disk), root);

    assertThat(records.tryReserve(Fixture.PARTITION, 300)).isTrue();
    assertThat(records.tryReserve(Fixture.PARTITION, 300)).isFalse();
    assertThat(records.tryReserve(Fixture.PARTITION, 200)).isTrue();
  }

  @Test
  void aFileThatWasNotRestoredOutlastsItsLog() throws IOException {
    String name = "00000000000000000000.log.restored";
    Path log = Files.createDirectory(root.resolve("log"));
    Files.writeString(log.resolve(name), "the last copy");
    var records = new TruncatedRecords(Fixture.host(), root);

    records.keepQuarantined(Fixture.PARTITION, log);

    assertThat(records.paths().getFirst().resolve(name)).hasContent("the last copy");
  }
}

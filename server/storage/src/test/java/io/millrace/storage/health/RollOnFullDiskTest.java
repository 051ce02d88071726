package io.millrace.storage.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.host.Host;
import io.millrace.protocol.record.RecordBatchBuilder;
import io.millrace.storage.ConfigBuilder;
import io.millrace.storage.FaultyDisk;
import io.millrace.storage.Fixture;
import io.millrace.storage.directory.LogDirectory;
import io.millrace.storage.file.LogConfig;
import io.millrace.storage.log.PartitionLog;
import io.millrace.storage.log.RemoteLog;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// In the last sixteenth of the reserve, a segment is only rolled if that may free space.
final class RollOnFullDiskTest {
  private static final long RESERVE_BYTES = 1L << 30;

  @TempDir Path path;

  enum Purpose {
    COMPACTION,
    UPLOAD,
    AGE,
    AGE_OF_COMPACTED,
    AGE_OF_TIERED
  }

  @ParameterizedTest
  @CsvSource({
    "COMPACTION, 1500, 9, 2",
    "COMPACTION, 1500, 7, 1",
    "COMPACTION, 500, 9, 1",
    "UPLOAD, 1500, 9, 2",
    "UPLOAD, 1500, 7, 1",
    "UPLOAD, 500, 9, 1",
    "AGE, 1500, 9, 1",
    "AGE_OF_COMPACTED, 1500, 9, 2",
    "AGE_OF_TIERED, 1500, 9, 2"
  })
  void aLargeSegmentIsRolledToShrinkIt(Purpose purpose, int kilobytes, int freeMb, int segments)
      throws IOException {
    Host host = Fixture.host();
    FaultyDisk disk = new FaultyDisk(host.disk());
    var options = Fixture.OPTIONS.withReserveBytes(Optional.of(RESERVE_BYTES));
    try (LogDirectory directory = LogDirectory.open(Fixture.withDisk(host, disk), path, options)) {
      boolean isCompacted = purpose == Purpose.COMPACTION || purpose == Purpose.AGE_OF_COMPACTED;
      LogConfig config =
          ConfigBuilder.from(Fixture.CONFIG).cleanupPolicy(!isCompacted, isCompacted).build();
      PartitionLog log = Fixture.openLog(directory, config);
      long nowMs = host.clock().wallMs();
      for (int i = 0; i < kilobytes / 100; i++) {
        Fixture.append(
            log, new RecordBatchBuilder().append(nowMs, new byte[1], new byte[100 << 10]).build());
      }
      if (purpose == Purpose.AGE_OF_TIERED) {
        log.attach(RollOnFullDiskTest::emptyStore);
      }
      disk.mostUsableBytes = (long) freeMb << 20;
      log.home().reserve().review();

      long laterMs = nowMs + 2 * Fixture.CONFIG.segments().ms();
      LogConfig.Retention local =
          ConfigBuilder.from(Fixture.CONFIG).retentionMs(1).build().retention();
      switch (purpose) {
        case COMPACTION -> log.reshaping().roll(laterMs);
        case UPLOAD -> log.reshaping().deleteUploaded(local, 0, laterMs);
        case AGE, AGE_OF_COMPACTED, AGE_OF_TIERED ->
            assertThat(log.reshaping().deleteExpired(laterMs)).isZero();
      }

      assertThat(log.view().segments().count()).isEqualTo(segments);
    }
  }

  /// Has only offsets, which are all 0.
  private static RemoteLog emptyStore() {
    Class<?>[] types = {RemoteLog.class};
    return (RemoteLog)
        Proxy.newProxyInstance(RemoteLog.class.getClassLoader(), types, (_, _, _) -> 0L);
  }
}

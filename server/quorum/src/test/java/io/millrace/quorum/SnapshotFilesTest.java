package io.millrace.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.host.DiskFullException;
import io.millrace.metadata.log.MetadataLog.Snapshot;
import io.millrace.metadata.record.MetadataRecord;
import io.millrace.simulator.SimulatedHost;
import io.millrace.simulator.Simulation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class SnapshotFilesTest {
  private static final Path DIRECTORY = Path.of("/quorum/sm");
  private static final long PLENTY = 1 << 30;

  private final Simulation simulation = new Simulation(1);
  private final SimulatedHost host = simulation.host("node");

  @AfterEach
  void close() {
    simulation.close();
  }

  /// More than one batch, so that a part of it fits.
  private static Snapshot large() {
    List<MetadataRecord> records = new ArrayList<>();
    for (int i = 0; i < 20_000; i++) {
      records.add(Recorder.record("topic " + i + "x".repeat(100)));
    }
    return new Snapshot(records.size() - 1, 1, records);
  }

  @Test
  void aSnapshotWithoutRoomLeavesNothingAndIsNotTriedAgainWithEveryEntry() throws Exception {
    Snapshot snapshot = large();
    simulation.run(host, "snapshots", () -> writeWithoutRoom(snapshot));
  }

  private void writeWithoutRoom(Snapshot snapshot) throws IOException {
    SnapshotFiles files = new SnapshotFiles(host);
    files.init(DIRECTORY, DIRECTORY.resolveSibling("tmp"));
    TermIndex last = TermIndex.valueOf(1, 10_000);
    assertThat(files.isDue(last)).isTrue();
    host.disk().setCapacity(1 << 20);
    assertThatThrownBy(() -> files.write(snapshot, last, 0)).isInstanceOf(DiskFullException.class);
    assertThat(host.disk().list(DIRECTORY)).isEmpty();
    assertThat(files.isDue(TermIndex.valueOf(1, 10_001))).isFalse();

    host.disk().setCapacity(PLENTY);
    TermIndex later = TermIndex.valueOf(1, 11_000);
    assertThat(files.isDue(later)).isTrue();
    files.write(snapshot, later, 0);
    assertThat(host.disk().list(DIRECTORY)).hasSize(1);
    assertThat(files.isDue(TermIndex.valueOf(1, 11_001))).isTrue();
  }
}

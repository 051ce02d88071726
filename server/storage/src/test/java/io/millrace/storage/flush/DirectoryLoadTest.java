package io.millrace.storage.flush;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DirectoryLoadTest {
  private long nanos;

  /// Appends to each log once a millisecond, for half a second.
  private void append(List<DirectoryLoad.Share> logs, int... bytes) {
    for (int i = 0; i < 500; i++) {
      nanos += 1_000_000;
      for (int log = 0; log < logs.size(); log++) {
        logs.get(log).noteAppended(bytes[log % bytes.length], nanos);
      }
    }
  }

  private static List<DirectoryLoad.Share> logs(int count, long busyBytesPerSecond) {
    DirectoryLoad load = new DirectoryLoad(new DirectoryLoad.Options(busyBytesPerSecond, true), 0);
    return Stream.generate(() -> load.new Share()).limit(count).toList();
  }

  @Test
  void onlyBusyLogsOfABusyDirectoryBypassTheJournal() {
    List<DirectoryLoad.Share> logs = logs(2, 10_000_000);
    append(logs, 5_000, 10);
    assertThat(logs).noneMatch(log -> log.bypassesJournal() || log.prefersDirectIo());
    append(logs, 50_000, 10);
    assertThat(logs).map(DirectoryLoad.Share::bypassesJournal).containsExactly(true, false);
    for (int i = 0; i < 3; i++) {
      append(logs, 5_000, 10);
    }
    assertThat(logs).noneMatch(log -> log.bypassesJournal() || log.prefersDirectIo());
  }

  @Test
  void aLoadOnManyLogsStaysInTheJournal() {
    List<DirectoryLoad.Share> logs = logs(100, 10_000_000);
    append(logs, 1_000);
    assertThat(logs).noneMatch(DirectoryLoad.Share::bypassesJournal);
  }

  @Test
  void aNegativeLimitIsNeverReached() {
    List<DirectoryLoad.Share> logs = logs(1, -1);
    append(logs, 1_000_000);
    assertThat(logs).noneMatch(log -> log.bypassesJournal() || log.prefersDirectIo());
  }
}

package io.millrace.queue.window;

import io.millrace.coordinator.Now;
import io.millrace.coordinator.share.StateEpochs;
import io.millrace.coordinator.share.StateMarks;
import io.millrace.coordinator.share.StateRange;
import io.millrace.coordinator.share.StateResult;
import io.millrace.host.Entropy;
import io.millrace.metadata.config.Config;
import io.millrace.metadata.config.GroupConfigs;
import io.millrace.protocol.message.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

/// A window over a log of single-record batches, with a clock and a store that the test drives.
final class TestWindow {
  /// Without jitter.
  private static final Entropy NO_ENTROPY =
      new Entropy() {
        @Override
        public long nextLong() {
          return 0;
        }

        @Override
        public int nextInt(int bound) {
          return 0;
        }

        @Override
        public boolean rarely(String site) {
          return false;
        }
      };

  static final int RECORD_BYTES = 10;

  final QueuePolicy policy;
  final List<Found> log = new ArrayList<>();
  Window window;
  Losses losses = new Losses(0, new QueueCounters(), (_, _) -> 0);
  long nowMs = 1_000;
  private StateMarks marks = StateMarks.NONE;

  /// The stored state of each offset that has one.
  private final TreeMap<Long, StateRange> stored = new TreeMap<>();

  TestWindow(String... settings) {
    Map<String, String> given = new TreeMap<>();
    for (int i = 0; i < settings.length; i += 2) {
      given.put(settings[i], settings[i + 1]);
    }
    policy = QueuePolicy.of(Config.of(GroupConfigs.table(), given));
    window = load();
  }

  /// Returns the window of a new leader.
  Window load() {
    QueueCounters counters = new QueueCounters();
    losses = new Losses(marks.lostCount(), counters, (_, _) -> 0);
    StateResult state =
        new StateResult(
            ErrorCode.NONE, null, StateEpochs.NONE, 0, 0, List.copyOf(stored.values()), marks);
    return new Window(policy, state, NO_ENTROPY, counters, losses);
  }

  Now now() {
    return new Now(nowMs, nowMs * 1_000_000);
  }

  /// Appends a batch. Only records without key and delivery time can share one.
  void append(int count, long key, long dueMs) {
    long first = end();
    log.add(new Found(first, first + count - 1, key, dueMs));
  }

  long end() {
    return log.isEmpty() ? 0 : log.getLast().last() + 1;
  }

  /// Reads as much of the log as the window takes.
  void read() {
    window.advance(now());
    for (Found batch : log) {
      if (batch.last() >= window.nextUnread() && window.hasRoom()) {
        window.admit(List.of(batch), batch.last() + 1, RECORD_BYTES, now());
      }
    }
  }

  /// Returns the delivery count of each acquired offset.
  Map<Long, Integer> fetch(String member, int maxRecords) {
    read();
    Acquisition acquisition =
        window.acquire(member, new Acquisition.Limits(maxRecords, true, 0, true), now());
    log.forEach(batch -> acquisition.take(batch.first(), batch.last()));
    Map<Long, Integer> counts = new TreeMap<>();
    for (Acquired range : acquisition.finish(now())) {
      LongStream.rangeClosed(range.first(), range.last())
          .forEach(offset -> counts.put(offset, (int) range.deliveryCount()));
    }
    return counts;
  }

  /// Returns whether the acknowledgement is accepted.
  boolean acknowledge(String member, long first, long last, Acknowledgement.Type type) {
    window.advance(now());
    return window.acknowledge(member, List.of(new Acknowledgement(first, last, type)), now())
        == null;
  }

  void store() {
    Changes changes = window.takeChanges();
    for (StateRange range : changes.ranges()) {
      LongStream.rangeClosed(range.first(), range.last())
          .forEach(offset -> stored.put(offset, range.over(offset, offset)));
    }
    marks = changes.marks();
    window.onStored(changes);
  }

  void reopen(long offset) {
    stored.remove(offset);
    window.prepareReopening(offset);
    window.reopen(offset, offset);
  }

  WindowStatus status() {
    return window.status(end(), true, now());
  }
}

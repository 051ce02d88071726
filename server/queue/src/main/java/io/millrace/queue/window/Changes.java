package io.millrace.queue.window;

import io.millrace.coordinator.share.StateMarks;
import io.millrace.coordinator.share.StateRange;
import java.util.ArrayList;
import java.util.List;

/// Changes of a window that the share coordinator has yet to store.
public final class Changes {
  private final List<StateRange> ranges = new ArrayList<>();

  /// The runs whose outcomes take effect once they are stored.
  final List<Run> runs = new ArrayList<>();

  StateMarks marks = StateMarks.NONE;

  void add(StateRange range) {
    if (!ranges.isEmpty() && ranges.getLast().isContinuedBy(range)) {
      ranges.set(ranges.size() - 1, range.over(ranges.getLast().first(), range.last()));
    } else {
      ranges.add(range);
    }
  }

  public List<StateRange> ranges() {
    return ranges;
  }

  public StateMarks marks() {
    return marks;
  }

  public boolean isEmpty() {
    return ranges.isEmpty();
  }
}

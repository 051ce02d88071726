package io.millrace.storage.segment;

import io.millrace.host.Disk;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The leader epochs of a log and the offsets at which they began (KIP-101), ascending. An
/// immutable value: each change returns another one.
public record LeaderEpochs(List<Entry> entries) {
  public static final LeaderEpochs NONE = new LeaderEpochs(List.of());

  /// An epoch and the offset of its first record.
  public record Entry(int epoch, long startOffset) {}

  public LeaderEpochs {
    entries = List.copyOf(entries);
  }

  /// The latest epoch, -1 if there is none.
  public int latestEpoch() {
    return entries.isEmpty() ? -1 : entries.getLast().epoch();
  }

  /// Adds records of `epoch` from `startOffset` on. Removes entries with later epochs or offsets,
  /// which contradict that.
  public LeaderEpochs with(int epoch, long startOffset) {
    if (epoch < 0 || (latestEpoch() == epoch && entries.getLast().startOffset() <= startOffset)) {
      return this;
    }
    List<Entry> changed = new ArrayList<>(entries);
    while (!changed.isEmpty()
        && (changed.getLast().epoch() >= epoch || changed.getLast().startOffset() >= startOffset)) {
      changed.removeLast();
    }
    changed.add(new Entry(epoch, startOffset));
    return new LeaderEpochs(changed);
  }

  /// The largest epoch at or below `epoch` and the offset after its last record, as
  /// OffsetForLeaderEpoch returns it.
  public EpochEndOffset endOffset(int epoch, long logEndOffset) {
    if (epoch < 0 || epoch > latestEpoch()) {
      return EpochEndOffset.UNKNOWN;
    }
    if (epoch == latestEpoch()) {
      return new EpochEndOffset(epoch, logEndOffset);
    }
    int higher = 0;
    while (entries.get(higher).epoch() <= epoch) {
      higher++;
    }
    int found = higher == 0 ? epoch : entries.get(higher - 1).epoch();
    return new EpochEndOffset(found, entries.get(higher).startOffset());
  }

  /// The epoch of the record at `offset`, -1 if unknown.
  public int epochAt(long offset) {
    int epoch = -1;
    for (Entry entry : entries) {
      if (entry.startOffset() > offset) {
        break;
      }
      epoch = entry.epoch();
    }
    return epoch;
  }

  /// Returns a copy without the epochs after `epoch`.
  public LeaderEpochs upToEpoch(int epoch) {
    return new LeaderEpochs(entries.stream().filter(entry -> entry.epoch() <= epoch).toList());
  }

  /// Returns a copy without the epochs that begin at or after `endOffset`.
  public LeaderEpochs upTo(long endOffset) {
    return entries.isEmpty() || entries.getLast().startOffset() < endOffset
        ? this
        : new LeaderEpochs(
            entries.stream().filter(entry -> entry.startOffset() < endOffset).toList());
  }

  /// Returns a copy without the epochs that end at or before `startOffset`; the one that spans it
  /// begins there.
  public LeaderEpochs from(long startOffset) {
    int keep = 0;
    while (keep + 1 < entries.size() && entries.get(keep + 1).startOffset() <= startOffset) {
      keep++;
    }
    if (entries.isEmpty() || (keep == 0 && entries.getFirst().startOffset() >= startOffset)) {
      return this;
    }
    List<Entry> changed = new ArrayList<>(entries.subList(keep, entries.size()));
    changed.set(0, new Entry(changed.getFirst().epoch(), startOffset));
    return new LeaderEpochs(changed);
  }

  /// The offset at which the last epoch began, according to the file in a log's directory; 0 if
  /// unknown.
  public static long lastStart(Disk disk, Path directory) throws IOException {
    String text =
        SmallFile.readDispensable(disk, directory.resolve(LogNames.LEADER_EPOCHS)).orElse("");
    String last = text.strip().substring(text.strip().lastIndexOf('\n') + 1);
    try {
      return last.contains(" ") ? Long.parseLong(last.substring(last.indexOf(' ') + 1)) : 0;
    } catch (NumberFormatException damaged) {
      return 0;
    }
  }

  /// The content of Kafka's `leader-epoch-checkpoint`: version, number of entries, entries.
  public String toText() {
    StringBuilder text = new StringBuilder("0\n").append(entries.size()).append('\n');
    for (Entry entry : entries) {
      text.append(entry.epoch()).append(' ').append(entry.startOffset()).append('\n');
    }
    return text.toString();
  }
}

package io.millrace.storage.recovery;

import io.millrace.host.Disk;
import io.millrace.storage.checkpoint.DamageMark;
import io.millrace.storage.checkpoint.JournalLoss;
import io.millrace.storage.checkpoint.LostOffsets;
import io.millrace.storage.file.LogNames;
import io.millrace.storage.file.OffsetRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;

/// Collects the defects and the missing offsets of a log that is being opened. Damage is noted in
/// the directory of the log before anything is changed there. Used by one task.
final class RecoveryFindings {
  private final Disk disk;
  private final Path directory;
  private final EnumSet<RecoveryCase> cases = EnumSet.noneOf(RecoveryCase.class);
  private final JournalLoss journalLoss;
  private DamageMark damage;
  private DamageMark provisional = DamageMark.NONE;

  /// Whether the last records are lost, so that their offsets are unknown.
  private boolean isEndLost;

  /// Whether records just before the next segment are known to be missing.
  private boolean isAfterLoss;

  /// The missing offsets, as far as they are known.
  private final List<OffsetRange> lost = new ArrayList<>();

  private RecoveryFindings(Disk disk, Path directory, DamageMark damage, JournalLoss journalLoss) {
    this.journalLoss = journalLoss;
    this.disk = disk;
    this.directory = directory;
    this.damage = damage;
  }

  /// Starts with the unresolved findings of earlier starts.
  static RecoveryFindings begin(Disk disk, Path directory) throws IOException {
    Optional<DamageMark> mark = DamageMark.read(disk, directory);
    RecoveryFindings findings =
        new RecoveryFindings(
            disk, directory, mark.orElse(DamageMark.NONE), JournalLoss.read(disk, directory));
    findings.note(mark.isPresent(), RecoveryCase.STILL_DAMAGED);
    findings.note(
        disk.exists(directory.resolve(LogNames.BEGINNING_LOST)), RecoveryCase.BEGINNING_MISSING);
    return findings;
  }

  /// What the replay of the journal could not restore.
  JournalLoss journalLoss() {
    return journalLoss;
  }

  /// Notes the records that the journal has lost after `endOffset`, the end of the log.
  void addJournalLoss(long endOffset) throws IOException {
    if (journalLoss.reachedOffset() > endOffset) {
      boolean isUnknown = journalLoss.isEndUnknown();
      addDamage(
          RecoveryCase.JOURNAL_DAMAGED, endOffset, isUnknown ? 0 : journalLoss.reachedOffset());
      noteEndLost(isUnknown);
      beginLoss();
    }
  }

  void add(RecoveryCase found) {
    cases.add(found);
  }

  void note(boolean applies, RecoveryCase found) {
    if (applies) {
      cases.add(found);
    }
  }

  /// Writes a damage mark before anything is changed. Without it the log would look complete after
  /// another crash.
  void addDamage(RecoveryCase found, long lostFrom, long nextOffset) throws IOException {
    cases.add(found);
    DamageMark marked = damage.with(new DamageMark(lostFrom, nextOffset));
    if (!marked.with(provisional).equals(damage)
        || !disk.exists(directory.resolve(LogNames.DAMAGED))) {
      damage = marked;
      marked.with(provisional).write(disk, directory);
    }
    if (found == RecoveryCase.BEGINNING_MISSING) {
      mark(LogNames.BEGINNING_LOST);
    }
  }

  private void mark(String name) throws IOException {
    Path mark = directory.resolve(name);
    if (!disk.exists(mark)) {
      disk.open(mark, Disk.OpenMode.CREATE_IF_MISSING).close();
      disk.forceDirectory(directory);
    }
  }

  /// Notes that the log has damage from `lostFrom` on, at the latest.
  void widenDamage(long lostFrom) throws IOException {
    damage = damage.with(new DamageMark(lostFrom, 0));
    damage.with(provisional).write(disk, directory);
  }

  /// The lowest offset that no lost record had, according to earlier starts.
  long nextOffset() {
    return damage.nextOffset();
  }

  /// Notes that offsets from the end of the log up to `nextOffset` may have been assigned.
  void reserve(long endOffset, long nextOffset) throws IOException {
    if (isEndLost || isAfterLoss) {
      lost.add(new OffsetRange(endOffset, nextOffset));
    }
    damage = damage.with(new DamageMark(Long.MAX_VALUE, nextOffset));
    if (damage.lostFrom() != Long.MAX_VALUE) {
      damage.write(disk, directory);
    }
  }

  /// Adds an offset to the next marks, for a start that follows a crash before [#reserve].
  void reserveUntilFinished(long nextOffset) {
    provisional = new DamageMark(Long.MAX_VALUE, nextOffset);
  }

  boolean isEndLost() {
    return isEndLost;
  }

  void noteEndLost(boolean isLost) {
    isEndLost |= isLost;
  }

  boolean isAfterLoss() {
    return isAfterLoss;
  }

  /// Notes that records before the next segment are missing.
  void beginLoss() {
    isAfterLoss = true;
  }

  /// Notes the offsets that are missing before a segment, if there are any.
  void endLoss(long endOffset, long nextBase) {
    if (isAfterLoss) {
      lost.add(new OffsetRange(endOffset, nextBase));
    }
    isAfterLoss = false;
  }

  void addLost(List<OffsetRange> ranges) {
    lost.addAll(ranges);
  }

  /// Completes the findings, and records the lost offsets for the operator.
  ///
  /// @param setAside the files that were renamed because they could not be read completely
  LogRecovery.Findings finish(List<String> setAside) throws IOException {
    if (!lost.isEmpty() || !setAside.isEmpty()) {
      LostOffsets.add(disk, directory, lost);
    }
    if (!journalLoss.equals(JournalLoss.NONE)) {
      JournalLoss.remove(disk, directory);
    }
    note(cases.isEmpty(), RecoveryCase.ENDS_AT_FLUSHED);
    return new LogRecovery.Findings(cases, damage, setAside, LostOffsets.merged(lost));
  }
}

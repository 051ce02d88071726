package io.millrace.storage.health;

/// Whether a log directory that has not failed can accept records. The states are in order of
/// severity, and each clears when its cause does.
public enum DirectoryState {
  HEALTHY(""),
  LOW_ON_SPACE("is low on space, and refuses the records of producers"),
  NEARLY_FULL("is nearly full, and copies no records from other brokers"),
  FULL("is full, and nothing is written to it"),
  FSYNC_HANGS("is on a disk whose fsync hangs"),
  IO_HANGS("is on a disk whose reads or writes hang");

  private final String description;

  DirectoryState(String description) {
    this.description = description;
  }

  /// The text that follows the directory's path in a message for the operator.
  public String description() {
    return description;
  }

  public boolean hangs() {
    return this == FSYNC_HANGS || this == IO_HANGS;
  }
}

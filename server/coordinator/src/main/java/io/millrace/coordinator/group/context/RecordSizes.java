package io.millrace.coordinator.group.context;

/// Computes upper bounds for the size of records in the log, without encoding them.
public final class RecordSizes {
  /// The maximum size of a record without its strings and lists.
  public static final int OVERHEAD = 96;

  private RecordSizes() {}

  /// The size of a string in UTF-8.
  public static long ofText(String text) {
    long size = text.length();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      size += c < 0x80 ? 0 : c < 0x800 ? 1 : 2;
    }
    return size;
  }
}

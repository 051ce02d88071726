package io.millrace.storage.segment;

/// The state of a segment at one moment, from which it can be opened without being read.
///
/// @param maxTimestamp the maximum timestamp of all records; -1 if none has one
/// @param offsetOfMaxTimestamp the last offset of the batch with that timestamp; -1 if there is
///   none
/// @param firstTimestamp the maximum timestamp of the first batch; -1 if there is none
/// @param createdMs when the segment was created
/// @param indexEntries the numbers of entries in its indexes, those in memory included
public record SegmentState(
    long baseOffset,
    int sizeInBytes,
    long maxTimestamp,
    long offsetOfMaxTimestamp,
    long firstTimestamp,
    long createdMs,
    IndexEntries indexEntries) {

  /// Numbers of entries.
  ///
  /// @param transactionChecksum see [EntryChecksums]
  public record IndexEntries(int offsets, int times, int transactions, int transactionChecksum) {
    public IndexEntries(int offsets, int times, int transactions) {
      this(offsets, times, transactions, EntryChecksums.UNKNOWN);
    }
  }

  /// A segment of which only the number of entries in its transaction index is known.
  public static SegmentState unread(long baseOffset, long createdMs, int abortedTransactions) {
    return new SegmentState(
        baseOffset, 0, -1, -1, -1, createdMs, new IndexEntries(0, 0, abortedTransactions));
  }

  public SegmentState withTransactionChecksum(int checksum) {
    return new SegmentState(
        baseOffset,
        sizeInBytes,
        maxTimestamp,
        offsetOfMaxTimestamp,
        firstTimestamp,
        createdMs,
        new IndexEntries(
            indexEntries.offsets, indexEntries.times, indexEntries.transactions, checksum));
  }
}

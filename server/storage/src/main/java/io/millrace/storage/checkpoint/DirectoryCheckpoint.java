package io.millrace.storage.checkpoint;

import io.millrace.host.Disk;
import io.millrace.host.LaterFormatException;
import io.millrace.protocol.TopicPartition;
import io.millrace.protocol.Uuid;
import io.millrace.storage.file.SmallFile;
import io.millrace.storage.flush.Journal;
import io.millrace.storage.segment.LeaderEpochs;
import io.millrace.storage.segment.SegmentState;
import java.io.IOException;
import java.nio.BufferOverflowException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/// The file `millrace-checkpoint` of a log directory: one [CheckpointedLog] per log, from which the
/// log is opened. The file is replaced every few seconds while logs are written to. After a clean
/// shutdown it marks every log as exact.
///
/// Format: magic "MRCP", version, generation (counts the checkpoints), length of the body, the
/// body, and the CRC32C of all preceding bytes. The body holds the number of logs, the logs, and a
/// byte of flags, which data format 1 lacks: 1 says that the writer supports the [Journal], and 2
/// that deletions may have left no trace. The checksums of all transaction indexes with entries may
/// follow, where data formats 2 and 3 ignore them. If the checksum is wrong, the whole file is
/// ignored and the logs are scanned in full.
public final class DirectoryCheckpoint {
  public static final String FILE = "millrace-checkpoint";

  private static final int MAGIC = 0x4d524350;

  /// Has no transaction data.
  private static final short FIRST_VERSION = 1;

  /// Has no high watermarks, which were not needed while every log had a single replica.
  private static final short SECOND_VERSION = 2;

  private static final short VERSION = 3;
  private static final int HEADER_BYTES = 4 + 2 + 8 + 4;
  private static final int KNOWS_JOURNAL = 1;
  private static final int UNTRACED_DELETIONS = 2;
  private static final int FIRST_CAPACITY = 64 << 10;

  private DirectoryCheckpoint() {}

  /// The content of the file. The next checkpoint has to exceed its generation.
  ///
  /// @param knowsJournal whether the version that wrote it replays the [Journal]
  /// @param hasUntracedDeletions whether first segments of its logs may have been deleted without
  ///   leaving `.deleted` files
  public record Content(
      long generation,
      List<CheckpointedLog> logs,
      boolean knowsJournal,
      boolean hasUntracedDeletions) {
    /// Stands for a missing checkpoint.
    public static final Content NONE = new Content(0, List.of(), true, false);

    /// Returns the generation if the writer does not replay the journal, otherwise 0.
    public long generationWithoutJournal() {
      return knowsJournal ? 0 : generation;
    }
  }

  public static void write(
      Disk disk, Path directory, long generation, Collection<CheckpointedLog> logs)
      throws IOException {
    write(disk, directory, new Content(generation, List.copyOf(logs), true, false));
  }

  static void write(Disk disk, Path directory, Content content) throws IOException {
    SmallFile.replace(disk, directory.resolve(FILE), encode(content));
  }

  /// Sets [Content#hasUntracedDeletions] in the existing file, durably. That needs no space.
  static void markUntracedDeletions(Disk disk, Path directory) throws IOException {
    ByteBuffer bytes = SmallFile.readChecksummed(disk, directory.resolve(FILE)).orElse(null);
    Content content = bytes == null ? null : decode(bytes).orElse(null);
    if (bytes == null || content == null || !content.knowsJournal()) {
      return;
    }
    int size = bytes.limit() - Integer.BYTES;
    int flags = size - Integer.BYTES * indexChecksums(content).length - 1;
    bytes.put(flags, (byte) (bytes.get(flags) | UNTRACED_DELETIONS));
    bytes.putInt(size, checksum(bytes, size));
    try (Disk.File file = disk.open(directory.resolve(FILE), Disk.OpenMode.EXISTING)) {
      file.write(bytes.position(flags), flags);
      file.force();
    }
  }

  /// Writes the checkpoint of a single log, without an fsync.
  public static void writeLazily(Disk disk, Path directory, CheckpointedLog log)
      throws IOException {
    SmallFile.replaceLazily(
        disk, directory.resolve(FILE), encode(new Content(0, List.of(log), true, false)));
  }

  /// Overwrites the previous checkpoint, which has the same size, in place because there is no
  /// space for a second file. An interruption leaves the file damaged, and then all logs are
  /// scanned.
  static void overwrite(Disk disk, Path directory, Content next) throws IOException {
    try (Disk.File file = disk.open(directory.resolve(FILE), Disk.OpenMode.EXISTING)) {
      ByteBuffer content = encode(next);
      int size = content.remaining();
      file.write(content, 0);
      file.truncate(size);
      file.force();
    }
  }

  /// Empty if the file is missing or damaged. [Disk#exists] tells which.
  public static Optional<Content> read(Disk disk, Path directory) throws IOException {
    Optional<ByteBuffer> bytes = SmallFile.readChecksummed(disk, directory.resolve(FILE));
    if (bytes.isPresent() && isIntact(bytes.get())) {
      LaterFormatException.check(directory.resolve(FILE), bytes.get().getShort(4), VERSION);
    }
    return bytes.flatMap(DirectoryCheckpoint::decode);
  }

  private static boolean isIntact(ByteBuffer in) {
    int size = in.limit() - 4;
    return size >= HEADER_BYTES && in.getInt(0) == MAGIC && in.getInt(size) == checksum(in, size);
  }

  private static ByteBuffer encode(Content content) {
    int capacity = FIRST_CAPACITY;
    while (true) {
      try {
        return encode(content, ByteBuffer.allocate(capacity));
      } catch (BufferOverflowException tooSmall) {
        capacity = Math.multiplyExact(capacity, 4);
      }
    }
  }

  private static ByteBuffer encode(Content content, ByteBuffer out) {
    out.putInt(MAGIC).putShort(VERSION).putLong(content.generation()).putInt(0);
    out.putInt(content.logs().size());
    for (CheckpointedLog log : content.logs()) {
      encode(log, out);
    }
    out.put((byte) (KNOWS_JOURNAL | (content.hasUntracedDeletions() ? UNTRACED_DELETIONS : 0)));
    Arrays.stream(indexChecksums(content)).forEach(out::putInt);
    out.putInt(HEADER_BYTES - 4, out.position() - HEADER_BYTES);
    return out.putInt(checksum(out, out.position())).flip();
  }

  /// Empty if none is known, so that the checkpoint of an earlier version keeps its size.
  private static int[] indexChecksums(Content content) {
    int[] all =
        content.logs().stream()
            .flatMap(log -> log.segments().stream())
            .map(SegmentState::indexEntries)
            .filter(entries -> entries.transactions() > 0)
            .mapToInt(SegmentState.IndexEntries::transactionChecksum)
            .toArray();
    return Arrays.stream(all).anyMatch(each -> each != 0) ? all : new int[0];
  }

  private static int checksum(ByteBuffer bytes, int size) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(0, size));
    return (int) crc.getValue();
  }

  private static void encode(CheckpointedLog log, ByteBuffer out) {
    byte[] topic = log.partition().topic().getBytes(StandardCharsets.UTF_8);
    out.putShort((short) topic.length).put(topic).putInt(log.partition().partition());
    out.putLong(log.topicId().mostSignificantBits());
    out.putLong(log.topicId().leastSignificantBits());
    out.put((byte) ((log.isExact() ? 1 : 0) | (log.hasProducers() ? 2 : 0)));
    CheckpointedLog.Offsets offsets = log.offsets();
    out.putLong(offsets.start()).putLong(offsets.end()).putLong(log.snapshotOffset());
    out.putLong(offsets.highWatermark());
    out.putInt(log.segments().size());
    for (SegmentState segment : log.segments()) {
      out.putLong(segment.baseOffset())
          .putInt(segment.sizeInBytes())
          .putLong(segment.maxTimestamp())
          .putLong(segment.offsetOfMaxTimestamp())
          .putLong(segment.firstTimestamp())
          .putLong(segment.createdMs())
          .putInt(segment.indexEntries().offsets())
          .putInt(segment.indexEntries().times())
          .putInt(segment.indexEntries().transactions());
    }
    out.putInt(log.epochs().entries().size());
    for (LeaderEpochs.Entry epoch : log.epochs().entries()) {
      out.putInt(epoch.epoch()).putLong(epoch.startOffset());
    }
  }

  static Optional<Content> decode(ByteBuffer in) {
    int size = in.limit() - 4;
    if (!isIntact(in)
        || in.getShort(4) < FIRST_VERSION
        || in.getShort(4) > VERSION
        || in.getInt(HEADER_BYTES - 4) != size - HEADER_BYTES) {
      return Optional.empty();
    }
    try {
      long generation = in.getLong(6);
      List<CheckpointedLog> logs = decodeLogs(in, ByteBuffer.allocate(0));
      int flags = in.position() < size ? in.get() : 0;
      if (in.position() < size) {
        logs = decodeLogs(in, in.slice(in.position(), size - in.position()));
      }
      return Optional.of(
          new Content(generation, logs, flags != 0, (flags & UNTRACED_DELETIONS) != 0));
    } catch (BufferUnderflowException writtenWrong) {
      return Optional.empty();
    }
  }

  private static List<CheckpointedLog> decodeLogs(ByteBuffer in, ByteBuffer indexChecksums) {
    int count = in.position(HEADER_BYTES).getInt();
    List<CheckpointedLog> logs = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      logs.add(decodeLog(in, in.getShort(4), indexChecksums));
    }
    return logs;
  }

  private static SegmentState.IndexEntries decodeEntries(
      ByteBuffer in, short version, ByteBuffer checksums) {
    int offsets = in.getInt();
    int times = in.getInt();
    int transactions = version > FIRST_VERSION ? in.getInt() : 0;
    return new SegmentState.IndexEntries(
        offsets,
        times,
        transactions,
        transactions > 0 && checksums.hasRemaining() ? checksums.getInt() : 0);
  }

  private static CheckpointedLog decodeLog(
      ByteBuffer in, short version, ByteBuffer indexChecksums) {
    byte[] topic = new byte[in.getShort()];
    in.get(topic);
    TopicPartition partition =
        new TopicPartition(new String(topic, StandardCharsets.UTF_8), in.getInt());
    Uuid topicId = new Uuid(in.getLong(), in.getLong());
    byte flags = in.get();
    long logStartOffset = in.getLong();
    long endOffset = in.getLong();
    long snapshotOffset = in.getLong();
    long highWatermark = version > SECOND_VERSION ? in.getLong() : endOffset;
    int segmentCount = in.getInt();
    List<SegmentState> segments = new ArrayList<>();
    for (int i = 0; i < segmentCount; i++) {
      segments.add(
          new SegmentState(
              in.getLong(),
              in.getInt(),
              in.getLong(),
              in.getLong(),
              in.getLong(),
              in.getLong(),
              decodeEntries(in, version, indexChecksums)));
    }
    int epochCount = in.getInt();
    List<LeaderEpochs.Entry> epochs = new ArrayList<>();
    for (int i = 0; i < epochCount; i++) {
      epochs.add(new LeaderEpochs.Entry(in.getInt(), in.getLong()));
    }
    return new CheckpointedLog(
        partition,
        topicId,
        (flags & 1) != 0,
        new CheckpointedLog.Offsets(logStartOffset, endOffset, highWatermark),
        (flags & 2) != 0,
        snapshotOffset,
        segments,
        new LeaderEpochs(epochs));
  }
}
